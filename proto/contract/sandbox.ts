/** Names that schedulers and agents share for the sandboxes of containers. */

import type { Sandbox } from "../gen/godwit/v1/spec.ts";

/** Entries of NodeInfo.features. */
export const Feature = {
  /** The agent follows ContainerSpec.sandbox. Earlier ones would ignore it. */
  sandbox: "sandbox",
  system: "system-containers",
  isolated: "isolated",
  lxcfs: "lxcfs",
  nameServers: "name-servers",
  volumes: "volumes",
  /** The agent lists kept volumes, and replicates volumes in groups and during moves. */
  keptVolumes: "kept-volumes",
  /** The host has volumes, and the agent keeps a container's writable layer in one that is mounted at "/". */
  rootVolumes: "root-volumes",
  /** The host has volumes, also with XFS. */
  xfsVolumes: "xfs-volumes",
  /** The agent mounts a volume in several containers, and follows MigrationOrder.group. */
  sharedVolumes: "shared-volumes",
  /** The agent follows VolumeMount.subpath. */
  subpaths: "volume-subpaths",
  /** The agent follows Sandbox.seccompUnconfined. */
  unconfined: "seccomp-unconfined",
  /** The agent nests mounts, follows the settings of `hasNewerSettings`, and answers the questions of source.proto. */
  compose: "compose",
  secrets: "secrets",
  /** The agent follows SecretMount.bound, with the mode and the owner. */
  secretFiles: "secret-files",
  /** The agent resolves project-qualified names; see full-names.ts. */
  ownNames: "project-names",
  /** The agent follows ContainerSpec.networking, and can hold the entry address. */
  networks: "networks",
  /** The host has WireGuard, and the agent follows Connectivity.encryption. */
  encryption: "encryption",
  /** The host has IPv6, and the agent follows LanAddress.address6. */
  lan6: "lan-ipv6",
  /** The agent follows MigrationOrder.verify and CheckpointOrder.verify. */
  verify: "verified-moves",
  /** The agent follows ContainerSpec.keepUnhealthy. */
  keepUnhealthy: "keep-unhealthy",
  /** The agent forwards ports that are published at 127.0.0.1. */
  loopbackPorts: "loopback-ports",
  /** The agent restores containers that have their own boot id. */
  bootId: "boot-id",
  /** As the source of a move, the agent sends only files until the target is prepared. */
  filesFirst: "files-first",
  /** The agent restores dumps that an older release of CRIU than its own has made. */
  olderDumps: "older-dumps",
  /** The agent follows MigrationOrder.stoppedWith. */
  stoppedMoves: "stopped-moves",
  /** The agent pauses and kills containers, and sends them signals. */
  signals: "signals",
  /** The agent puts containers to sleep and wakes them, and follows MigrationOrder.asleep. */
  sleep: "sleep",
  /** The agent wakes a sleeper before others disturb it through a shared volume. */
  sharedSleep: "shared-sleep",
  /** The agent saves or stops its containers before its host goes down; see LeavingTerms. */
  leaving: "leaving",
  /** The host keeps a lease of a few seconds through a restart of its agent and the loss of its nats-server. */
  shortLease: "short-lease",
  /** The agent runs commands below a relay; see `hasRelay`. */
  relay: "attach",
  /** Limits that the host can enforce; see rates.ts. */
  diskQuota: "disk-quota",
  ioRates: "io-rates",
  ioWeight: "io-weight",
  netRate: "net-rate",
  cpuShares: "cpu-shares",
  swap: "swap-limit",
  /** The agent restores checkpoints whose shared memory was copied while the container ran. */
  segments: "segments",
  /** The version of cgroups in which containers find their limits. */
  cgroupV1: "cgroup-v1",
  cgroupV2: "cgroup-v2",
} as const;

/** A container has the program of agent/c/relay at this path. */
export const RELAY_PROGRAM = "/dev/relay";

/** Whether the container's command runs below a relay, to which clients can attach. */
export const hasRelay = (sandbox: Pick<Sandbox, "attached" | "interactive" | "tty"> | undefined): boolean =>
  sandbox?.tty === true || sandbox?.interactive === true || sandbox?.attached === true;

/** Whether the sandbox has settings that came with version 0.4. */
export const hasNewerSettings = ({ extraHosts, groupAdd, tmpfs }: Sandbox): boolean =>
  extraHosts.length + groupAdd.length > 0 ||
  tmpfs.some(({ gid, mode, noExec, uid }) => (mode ?? uid ?? gid ?? noExec) !== undefined);

export const featuresOfSandbox = (sandbox: Sandbox | undefined): string[] =>
  sandbox === undefined
    ? []
    : [
        Feature.sandbox,
        ...(sandbox.system ? [Feature.system] : []),
        ...(sandbox.isolated === true ? [Feature.isolated] : []),
        ...(sandbox.lxcfs ? [Feature.lxcfs] : []),
        ...(sandbox.nameServers.length > 0 ? [Feature.nameServers] : []),
        ...(hasRelay(sandbox) ? [Feature.relay] : []),
        ...(sandbox.seccompUnconfined === true ? [Feature.unconfined] : []),
        ...(hasNewerSettings(sandbox) ? [Feature.compose] : []),
      ];

/** The devices that a container may ask for. They have the same numbers on every host, and no hardware behind them. */
export const OPTIONAL_DEVICES = [
  { path: "/dev/net/tun", major: 10, minor: 200 },
  { path: "/dev/fuse", major: 10, minor: 229 },
] as const;

/** With one of these capabilities, only the seccomp filter keeps a container from taking over its host. */
export const CAPABILITIES_NEEDING_FILTER: readonly string[] =
  "BPF DAC_READ_SEARCH PERFMON SYS_ADMIN SYS_BOOT SYS_MODULE SYS_PACCT SYS_RAWIO SYS_TIME".split(" ");

/** Stands for every capability in Sandbox.capDrop. */
export const ALL_CAPABILITIES = "ALL";

/** Names of capabilities in the order of their numbers (linux/capability.h). */
export const CAPABILITIES = [
  "CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP",
  "LINUX_IMMUTABLE", "NET_BIND_SERVICE", "NET_BROADCAST", "NET_ADMIN", "NET_RAW", "IPC_LOCK", "IPC_OWNER",
  "SYS_MODULE", "SYS_RAWIO", "SYS_CHROOT", "SYS_PTRACE", "SYS_PACCT", "SYS_ADMIN", "SYS_BOOT", "SYS_NICE",
  "SYS_RESOURCE", "SYS_TIME", "SYS_TTY_CONFIG", "MKNOD", "LEASE", "AUDIT_WRITE", "AUDIT_CONTROL", "SETFCAP",
  "MAC_OVERRIDE", "MAC_ADMIN", "SYSLOG", "WAKE_ALARM", "BLOCK_SUSPEND", "AUDIT_READ", "PERFMON", "BPF",
  "CHECKPOINT_RESTORE",
]; // prettier-ignore
