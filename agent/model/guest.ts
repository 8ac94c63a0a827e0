/** Rules for system containers ("guests"): whole servers with an init and a user namespace of their own. No I/O. */

import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";

export const isGuest = (spec: ContainerSpec): boolean => spec.sandbox?.system === true;

/**
 * The host's id for root in a guest that is not isolated; the guest's user N is GUEST_ROOT + N. Writable layers and checkpoints
 * store these ids, so the range is the same on every host and must never change.
 */
export const GUEST_ROOT = 1_000_000_000;
export const GUEST_IDS = 1_000_000_000;

/** reboot(2) in a pid namespace ends its init as if by SIGHUP for a reboot, and by SIGINT for a halt. */
export const GuestExit = { reboot: 128 + 1, halt: 128 + 2 } as const;

/** The signals that shut a server down, by the name of its init program. Most inits treat SIGTERM differently. */
export const SHUTDOWN_SIGNALS: ReadonlyMap<string, string> = new Map([
  ["systemd", "SIGRTMIN+4"],
  ["busybox", "SIGUSR2"],
]);

/** These inits have no such signal, and are shut down by a command inside. "init" is sysvinit. */
export const SHUTDOWN_COMMANDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["init", ["telinit", "0"]],
  ["openrc-init", ["openrc-shutdown", "--poweroff", "now"]],
  ["runit", ["init", "0"]],
]);

/** A system container with CAP_SYS_ADMIN may make these system calls, which act only on its own namespaces. */
export const MOUNT_CALLS = [
  "fsconfig", "fsmount", "fsopen", "fspick", "mount", "mount_setattr", "move_mount", "open_tree", "pivot_root",
  "setns", "umount", "umount2", "unshare",
]; // prettier-ignore
/** A guest can move with up to this many mounts in all of its namespaces. A sandboxed systemd unit has about 40. */
export const MAX_MOUNTS = 4_096;

/** /proc/uptime is left out: lxcfs counts from the start of the first process, so each move would look like a reboot. */
export const LXCFS_FILES = ["/proc/cpuinfo", "/proc/meminfo", "/proc/stat"];
