/** Derives what a container of this host is allowed from the configuration that the host's own runc gets. Pure. */

import { CAPABILITIES } from "../../../proto/contract/sandbox.ts";

/** The parts of an OCI configuration that are compared with a dump. */
export interface RuntimeConfig {
  readonly process: {
    readonly capabilities: { readonly bounding: readonly string[] };
    readonly noNewPrivileges: boolean;
  };
  readonly root: { readonly readonly: boolean };
  readonly mounts: readonly {
    readonly destination: string;
    readonly type: string;
    readonly source: string;
    readonly options?: readonly string[];
  }[];
  readonly linux: {
    readonly namespaces: readonly { readonly type: string }[];
    readonly seccomp?: object;
    readonly maskedPaths: readonly string[];
    readonly readonlyPaths: readonly string[];
  };
}

export interface MountRule {
  /** CRIU's number for the type of file system. Undefined means that this host mounts something of its own there. */
  readonly type: number | undefined;
  /** The folder of that file system that is mounted. */
  readonly root: string;
  /** The host's folder, if one is bound there. */
  readonly source?: string;
  /** Flags of mount(2), all of which must be set. */
  readonly flags: number;
}

export interface HostRules {
  /** The bounding set, by the kernel's numbers for capabilities. */
  readonly capabilities: ReadonlySet<number>;
  readonly noNewPrivileges: boolean;
  /** Whether the container needs a user namespace, outside of which its capabilities would do harm. */
  readonly hasUserNamespace: boolean;
  /** Whether it is a system container, which may make a few more system calls. */
  readonly isGuest: boolean;
  /** Whether each of its threads needs the allow-list besides the usual seccomp filter. */
  readonly isIsolated: boolean;
  /** Whether it may make mounts and mount namespaces of its own. */
  readonly mayMount: boolean;
  /** Mounts by their path in the container. Unless it may mount, it has these and no others. */
  readonly mounts: ReadonlyMap<string, MountRule>;
  /** Paths that must be covered if the kernel has them. */
  readonly covers: readonly string[];
  /** Whether it may run without a seccomp filter. */
  readonly isUnconfined: boolean;
  /** Whether the container may use io_uring. */
  readonly ioUring: boolean;
  /**
   * The security module's label on the container's processes. Undefined means that no such module restricts
   * them.
   */
  readonly label: string | undefined;
  /** The highest resource limits that this host's own processes have, for niceness and realtime priority. */
  readonly limits: { readonly nice: number; readonly realtime: number };
}

export const capabilityName = (number: number): string => `CAP_${CAPABILITIES[number] ?? number}`;

/** CRIU's numbers for types of file systems (images/mnt.proto). */
export const MOUNT_TYPES: Readonly<Record<string, number>> = {
  proc: 1,
  sysfs: 2,
  tmpfs: 5,
  devpts: 6,
  mqueue: 14,
};
/** CRIU's number for the container's root: an overlay of its OCI image and of the files that it has written. */
const OVERLAY = 17;
const READ_ONLY = 1;
const FLAGS: Readonly<Record<string, number>> = { ro: READ_ONLY, nosuid: 2, nodev: 4, noexec: 8 };
const PROC = "/proc";

export const mountRule = ({ options = [], source, type }: RuntimeConfig["mounts"][number]): MountRule => ({
  type: MOUNT_TYPES[type],
  ...(type === "bind" ? { source } : {}),
  root: "/",
  flags: options.reduce((sum, option) => sum | (FLAGS[option] ?? 0), 0),
});

export function hostRules(
  { linux, mounts, process, root }: RuntimeConfig,
  rest: Pick<HostRules, "ioUring" | "isGuest" | "isIsolated" | "label" | "limits">,
): HostRules {
  const { maskedPaths, readonlyPaths } = linux;
  const rules = new Map<string, MountRule>([
    ["/", { type: OVERLAY, root: "/", flags: root.readonly ? READ_ONLY : 0 }],
  ]);
  for (const mount of mounts) rules.set(mount.destination, mountRule(mount));
  for (const path of readonlyPaths)
    rules.set(path, { type: MOUNT_TYPES["proc"], root: path.slice(PROC.length), flags: READ_ONLY });
  for (const path of maskedPaths) rules.set(path, { type: undefined, root: "/", flags: 0 });
  const hasUserNamespace = linux.namespaces.some(({ type }) => type === "user");
  return {
    capabilities: new Set(process.capabilities.bounding.map((name) => CAPABILITIES.indexOf(name.slice(4)))),
    noNewPrivileges: process.noNewPrivileges,
    hasUserNamespace,
    mayMount: rest.isGuest && hasUserNamespace && process.capabilities.bounding.includes("CAP_SYS_ADMIN"),
    isUnconfined: linux.seccomp === undefined,
    mounts: rules,
    covers: [...readonlyPaths, ...maskedPaths],
    ...rest,
  };
}

/**
 * Returns the label of a process, or undefined if no security module restricts it.
 *
 * @param current what the kernel says in /proc/PID/attr of a process that runc has prepared, such as
 * "docker-default (enforce)"; empty without a security module
 */
export function labelIn(current: string): string | undefined {
  const [, name, mode] = /^([^\s\0]+)(?: \((\w+)\))?\s*\0?$/.exec(current) ?? [];
  return name === "unconfined" || mode === "unconfined" ? undefined : name;
}
