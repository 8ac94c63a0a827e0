/** Names that schedulers and agents share for the sandboxes of containers. */

import type { Sandbox } from "../gen/godwit/v1/spec.ts";

/** Entries of NodeInfo.features. They say what a host's kernel, programs or configuration allow. */
export const Feature = {
  system: "system-containers",
  isolated: "isolated",
  lxcfs: "lxcfs",
  volumes: "volumes",
  /** The host has volumes, also with XFS. */
  xfsVolumes: "xfs-volumes",
  /** The host has WireGuard. */
  encryption: "encryption",
  /** The host has IPv6. */
  lan6: "lan-ipv6",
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

export const featuresOfSandbox = (sandbox: Sandbox | undefined): string[] => [
  ...(sandbox?.system ? [Feature.system] : []),
  ...(sandbox?.isolated ? [Feature.isolated] : []),
  ...(sandbox?.lxcfs ? [Feature.lxcfs] : []),
  ...(hasRelay(sandbox) ? [Feature.relay] : []),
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
