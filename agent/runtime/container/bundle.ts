/** Generates the config.json of a container's OCI bundle from its spec and image. Pure. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { hasRelay, RELAY_PROGRAM } from "../../../proto/contract/sandbox.ts";
import type { ContainerSpec, ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { signalNumber } from "../../../shared/linux/signals.ts";
import { isGuest, SHUTDOWN_SIGNALS } from "../../model/guest.ts";
import { SHARES } from "../../model/shares.ts";
import { hasUserNamespace, idRangeOf, rootIdOf } from "../../model/user-ids.ts";
import { capabilitiesOf, devicesOf, seccompProfile } from "./confinement.ts";

/** Where a container sees its own cgroups. */
export const CGROUP_MOUNT = "/sys/fs/cgroup";
/** Where a container reads its boot id; see boot-id.ts. */
export const BOOT_ID = "/proc/sys/kernel/random/boot_id";
/** Path of the init program in containers that ask for one. */
export const INIT_PROGRAM = "/dev/init";

/** A folder of the host that is bound into a container; see provided-mounts.ts. */
export interface ProvidedMount {
  readonly destination: string;
  readonly source: string;
  readonly options: readonly string[];
}

/** Everything on which a bundle's config.json depends. The caller chooses paths and ids. */
export interface BundleInputs {
  readonly spec: ContainerSpec;
  /** Whether the container has never run. Only then does a relay wait for its client. */
  readonly isFirstStart?: boolean;
  readonly image: ImageConfig;
  readonly rootfs: string;
  readonly provided: readonly ProvidedMount[];
  readonly netnsPath: string;
  /** Path of the user namespace; only system containers use it. */
  readonly usernsPath: string;
  /** Cgroup path as CgroupTree.runcPath returns it. */
  readonly cgroupsPath: string;
  /** The agent's own hard limit of open files. It cannot give a higher one to other processes. */
  readonly mostOpenFiles: number;
  readonly user: { readonly uid: number; readonly gid: number; readonly additionalGids: readonly number[] };
  /** The user's home folder; see home.ts. */
  readonly home?: string;
}

export interface Rlimit {
  readonly type: string;
  readonly hard: number;
  readonly soft: number;
}

const SIGTERM = 15;
/** This tells an init that it runs in a container. */
const GUEST_ENVIRONMENT = ["container=godwit"];
const DEFAULT_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Returns the command line that a container runs: the spec's, or else the image's. */
export function commandOf(spec: ContainerSpec, image: ImageConfig): string[] {
  if (spec.command.length > 0) return [...spec.command];
  return [...image.entrypoint, ...image.cmd];
}

/**
 * Sets environment variables that keep programs from using features with which a container cannot be moved.
 * Variables that the user or the image has set are not changed.
 */
function applyCures(environment: Map<string, string>): void {
  // Go programs listen with multipath TCP, whose sockets cannot be dumped. Turning it off costs
  // nothing, because peers fall back to plain TCP anyway. GODEBUG may hold several settings.
  const debug = environment.get("GODEBUG");
  if (debug === undefined) environment.set("GODEBUG", "multipathtcp=0");
  else if (debug !== "" && !/(^|,)multipathtcp=/.test(debug))
    environment.set("GODEBUG", `${debug},multipathtcp=0`);
  // Node.js (libuv) would otherwise try io_uring, which the seccomp profile refuses anyway.
  if (!environment.has("UV_USE_IO_URING")) environment.set("UV_USE_IO_URING", "0");
}

/** Returns the host name that the container's programs see. */
export const hostNameOf = (spec: ContainerSpec): string => spec.hostname || shortName(spec.name);

/** Returns the environment as K=V. The spec's variables override the image's. */
export function environmentOf(spec: ContainerSpec, image: ImageConfig): string[] {
  const merged = new Map<string, string>();
  if (spec.sandbox?.tty === true) merged.set("TERM", "xterm");
  for (const entry of [DEFAULT_PATH, ...(isGuest(spec) ? GUEST_ENVIRONMENT : []), ...image.env]) {
    const at = entry.indexOf("=");
    if (at > 0) merged.set(entry.slice(0, at), entry.slice(at + 1));
  }
  merged.set("HOSTNAME", hostNameOf(spec));
  for (const [key, value] of Object.entries(spec.env)) merged.set(key, value);
  if (!spec.noCures) applyCures(merged);
  return [...merged].map(([key, value]) => `${key}=${value}`);
}

/** Adds HOME to an environment in which it is missing or empty. */
export const withHome = (environment: readonly string[], home = "/"): readonly string[] =>
  environment.some((entry) => /^HOME=./s.test(entry))
    ? environment
    : [...environment.filter((entry) => entry !== "HOME="), `HOME=${home}`];

/**
 * Returns the number of the signal that asks the container to end: the spec's, or else the image's, or else
 * the one that its init expects, or else SIGTERM.
 *
 * @param program Name of the program that its first process runs.
 */
export function stopSignalOf(spec: ContainerSpec, image: ImageConfig | undefined, program = ""): number {
  const ofInit = isGuest(spec) ? SHUTDOWN_SIGNALS.get(program) : undefined;
  return signalNumber(spec.stopSignal || image?.stopSignal || ofInit || "") ?? SIGTERM;
}

/**
 * OOM score of processes in containers. If they inherited the agent's, the kernel would kill other services
 * of the host before a container that leaks memory.
 */
export const ORDINARY_OOM_SCORE = 0;

/** Returns the arguments that precede the container's command. The relay also acts as an init. */
function launcherOf({ isFirstStart, spec: { sandbox } }: BundleInputs): string[] {
  if (!hasRelay(sandbox)) return sandbox?.init === true ? [INIT_PROGRAM, "--"] : [];
  const modes = [sandbox?.tty && "t", sandbox?.interactive && "i", sandbox?.attached && isFirstStart && "a"];
  return [RELAY_PROGRAM, "serve", `-${modes.filter(Boolean).join("")}`];
}

export function ociConfig(inputs: BundleInputs): object {
  const { spec, image } = inputs;
  const { limits, sandbox } = spec;
  const capabilities = capabilitiesOf(spec);
  const ids = [{ containerID: 0, hostID: rootIdOf(spec), size: idRangeOf(spec).count }];
  return {
    ociVersion: "1.0.2",
    process: {
      terminal: false,
      user: { uid: inputs.user.uid, gid: inputs.user.gid, additionalGids: inputs.user.additionalGids },
      args: [...launcherOf(inputs), ...commandOf(spec, image)],
      env: withHome(environmentOf(spec, image), inputs.home),
      cwd: spec.workingDir || image.workingDir || "/",
      ...restrictionsOf(spec, inputs.mostOpenFiles),
      capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
      oomScoreAdj: ORDINARY_OOM_SCORE,
    },
    root: { path: inputs.rootfs, readonly: sandbox?.readOnly ?? false },
    hostname: hostNameOf(spec),
    mounts: mountsOf(inputs),
    linux: {
      // systemd makes all mounts of the host shared. If a container's mount were a slave of one of them, the
      // dump would refer to that host mount, and no other host could restore it.
      rootfsPropagation: "rprivate",
      resources: {
        devices: [
          { allow: false, access: "rwm" },
          ...devicesOf(spec).map(({ major, minor }) => ({
            allow: true,
            type: "c",
            major,
            minor,
            access: "rw",
          })),
        ],
        ...(limits === undefined
          ? {}
          : {
              ...(limits.memoryBytes > 0 ? { memory: { limit: limits.memoryBytes } } : {}),
              ...(limits.cpuMillis > 0 ? { cpu: { quota: limits.cpuMillis * 100, period: 100_000 } } : {}),
              ...(limits.pids > 0 ? { pids: { limit: limits.pids } } : {}),
            }),
      },
      cgroupsPath: inputs.cgroupsPath,
      namespaces: [
        { type: "pid" },
        { type: "ipc" },
        { type: "uts" },
        { type: "mount" },
        { type: "network", path: inputs.netnsPath },
        ...(sandbox === undefined ? [] : [{ type: "cgroup" }]),
        ...(hasUserNamespace(spec) ? [{ type: "user", path: inputs.usernsPath }] : []),
      ],
      ...(hasUserNamespace(spec) ? { uidMappings: ids, gidMappings: ids } : {}),
      sysctl: Object.fromEntries((sandbox?.sysctls ?? []).map(({ name, value }) => [name, value])),
      ...(sandbox?.seccompUnconfined === true ? {} : { seccomp: seccompProfile(spec) }),
      maskedPaths: MASKED_PATHS,
      readonlyPaths: READONLY_PATHS,
    },
  };
}

const kernelMountsOf = (spec: ContainerSpec) => [
  { destination: "/proc", type: "proc", source: "proc" },
  {
    destination: "/dev/pts",
    type: "devpts",
    source: "devpts",
    options: [
      "nosuid",
      "noexec",
      "newinstance",
      "ptmxmode=0666",
      "mode=0620",
      "gid=5",
      ...(isIsolated(spec) ? [`max=${SHARES.terminals}`] : []),
    ],
  },
  { destination: "/dev/mqueue", type: "mqueue", source: "mqueue", options: ["nosuid", "noexec", "nodev"] },
  { destination: "/sys", type: "sysfs", source: "sysfs", options: ["nosuid", "noexec", "nodev", "ro"] },
];

/** Returns all mounts, parents first. */
const mountsOf = ({ provided, spec }: BundleInputs): object[] =>
  [
    ...kernelMountsOf(spec),
    ...provided.map((mount) => ({ ...mount, type: "bind", options: ["bind", ...mount.options] })),
  ].sort((a, b) => (a.destination < b.destination ? -1 : 1));

/** The settings of an OCI process that the container's command shares with those started by `exec`. */
export interface Restrictions {
  readonly noNewPrivileges: boolean;
  /** Limits that are absent are inherited from the agent. */
  readonly rlimits?: readonly Rlimit[];
}

/** @param mostOpenFiles The agent's own hard limit, which cannot be raised without CAP_SYS_RESOURCE. */
export function restrictionsOf({ limits, sandbox }: ContainerSpec, mostOpenFiles: number): Restrictions {
  const rlimits = (sandbox?.ulimits ?? []).map(({ hard = Infinity, name, soft = Infinity }) => ({
    type: `RLIMIT_${name.toUpperCase()}`,
    hard,
    soft,
  }));
  const files = limits?.openFiles ?? 0;
  if (files > 0 && files < mostOpenFiles && !rlimits.some(({ type }) => type === "RLIMIT_NOFILE"))
    rlimits.push({ type: "RLIMIT_NOFILE", hard: files, soft: files });
  return { noNewPrivileges: sandbox?.noNewPrivileges ?? true, ...(rlimits.length === 0 ? {} : { rlimits }) };
}

/** Writes a configuration for runc. An infinite limit becomes RLIM_INFINITY, which no JavaScript number holds. */
export const ociJson = (config: object): string =>
  JSON.stringify(config).replace(/"(hard|soft)":null/g, `"$1":${2n ** 64n - 1n}`);

/**
 * Only files are masked. Masking a folder needs a tmpfs, and each tmpfs costs CRIU some 7 ms at dump and at
 * restore.
 */
export const MASKED_PATHS = [
  "/proc/kcore",
  "/proc/keys",
  "/proc/latency_stats",
  "/proc/timer_list",
  "/proc/timer_stats",
  "/proc/sched_debug",
];
export const READONLY_PATHS = [
  "/proc/acpi",
  "/proc/scsi",
  "/proc/bus",
  "/proc/fs",
  "/proc/irq",
  "/proc/sys",
  "/proc/sysrq-trigger",
];
