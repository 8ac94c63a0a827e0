/** Defines what a container's processes may do: their capabilities and system calls. */

import { ALL_CAPABILITIES, OPTIONAL_DEVICES } from "../../../proto/contract/sandbox.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { isGuest, MOUNT_CALLS } from "../../model/guest.ts";

/** The capabilities that container engines customarily grant, without CAP_SYS_RESOURCE and raw sockets. */
const DEFAULT_CAPABILITIES = [
  "CAP_CHOWN",
  "CAP_DAC_OVERRIDE",
  "CAP_FSETID",
  "CAP_FOWNER",
  "CAP_MKNOD",
  "CAP_SETGID",
  "CAP_SETUID",
  "CAP_SETFCAP",
  "CAP_SETPCAP",
  "CAP_NET_BIND_SERVICE",
  "CAP_SYS_CHROOT",
  "CAP_KILL",
  "CAP_AUDIT_WRITE",
];

/**
 * Extra capabilities of a system container, which apply only inside its user namespace. It lacks CAP_SYS_ADMIN, because
 * its init would then give services namespaces of their own, which slow down moves. It lacks CAP_NET_ADMIN and
 * CAP_NET_RAW, with which it could spoof its neighbours' addresses.
 */
const GUEST_CAPABILITIES = [
  "CAP_DAC_READ_SEARCH",
  "CAP_IPC_LOCK",
  "CAP_IPC_OWNER",
  "CAP_LEASE",
  "CAP_SYS_BOOT",
  "CAP_SYS_NICE",
  "CAP_SYS_PTRACE",
  "CAP_SYS_RESOURCE",
  "CAP_SYS_TTY_CONFIG",
];

export function capabilitiesOf(spec: ContainerSpec): string[] {
  const { capAdd = [], capDrop = [] } = spec.sandbox ?? {};
  const named = (names: readonly string[]): Set<string> => new Set(names.map((name) => `CAP_${name}`));
  const usual = [...DEFAULT_CAPABILITIES, ...(isGuest(spec) ? GUEST_CAPABILITIES : [])];
  const kept = new Set(capDrop.includes(ALL_CAPABILITIES) ? [] : usual).difference(named(capDrop));
  return [...kept.union(named(capAdd))];
}

export const devicesOf = ({ sandbox }: ContainerSpec): (typeof OPTIONAL_DEVICES)[number][] =>
  OPTIONAL_DEVICES.filter(({ path }) => sandbox?.devices.includes(path));

/** Whether setuid programs and file capabilities take effect. */
export const allowsSetuid = (spec: ContainerSpec): boolean => spec.sandbox?.noNewPrivileges === false;

/** System calls that fail with EPERM: administration of the host, and ways around the namespaces. */
const FORBIDDEN = [
  "acct", "add_key", "bpf", "clock_adjtime", "clock_settime", "create_module", "delete_module", "finit_module",
  "fsconfig", "fsmount", "fsopen", "fspick", "get_kernel_syms", "init_module", "ioperm", "iopl", "kcmp",
  "kexec_file_load", "kexec_load", "keyctl", "lookup_dcookie", "mount", "mount_setattr", "move_mount",
  "move_pages", "name_to_handle_at", "nfsservctl", "open_by_handle_at", "open_tree", "perf_event_open",
  "pivot_root", "process_vm_readv", "process_vm_writev", "query_module", "quotactl",
  "quotactl_fd", "reboot", "request_key", "setns", "settimeofday", "stime", "swapoff", "swapon", "sysfs",
  "_sysctl", "umount", "umount2", "unshare", "uselib", "userfaultfd", "ustat", "vm86", "vm86old",
]; // prettier-ignore
/** These set the host's clock with CAP_SYS_TIME, and only read it otherwise. */
const CLOCK_CALLS = ["adjtimex"];
/**
 * System calls that fail with ENOSYS ("this kernel has no such call"), so that programs fall back to older
 * ones. A filter cannot inspect the flags of clone3, and CRIU cannot dump io_uring rings.
 */
const ABSENT = ["clone3"];
const IO_URING = ["io_uring_setup", "io_uring_enter", "io_uring_register"];
export const DENIED_CALLS = [...FORBIDDEN, ...ABSENT, ...IO_URING];
/**
 * System containers are also denied pidfds. systemd would identify processes by their pidfds' inode numbers, which
 * change in a move. It would then ignore its services' messages, and kill those that have a watchdog.
 */
const PIDFDS = ["pidfd_open"];
/**
 * System containers may make these calls: reboot(2) ends only their own pid namespace, and systemd uses file handles to
 * learn the ids of cgroups and mounts. open_by_handle_at(2) stays forbidden for all.
 */
const GUEST_CALLS = ["reboot", "name_to_handle_at"];
export const mayMount = (spec: ContainerSpec): boolean =>
  isGuest(spec) && capabilitiesOf(spec).includes("CAP_SYS_ADMIN");
/** In a nested user namespace, a container would regain the capabilities that it was denied. */
const CLONE_NEWUSER = 0x10000000;
const EPERM = 1;
const ENOSYS = 38;
/** CLONE_NEWNS, NEWCGROUP, NEWUTS, NEWIPC, NEWUSER, NEWPID, NEWNET (linux/sched.h). */
const CLONE_NAMESPACE_FLAGS = [
  0x00020000, 0x02000000, 0x04000000, 0x08000000, 0x10000000, 0x20000000, 0x40000000,
];

/** Returns the flags of clone(2) that the container may not use. */
export function deniedNamespaces(spec: ContainerSpec): readonly number[] {
  if (!mayMount(spec)) return CLONE_NAMESPACE_FLAGS;
  // CRIU restores nested mount namespaces, but no other kinds. systemd runs its units without the denied ones.
  return spec.noCures ? [CLONE_NEWUSER] : CLONE_NAMESPACE_FLAGS.slice(1);
}

/**
 * Returns the seccomp profile of a container. With `noCures`, its programs may use io_uring, and the container
 * then cannot be moved.
 */
export const seccompProfile = (spec: ContainerSpec): object => ({
  defaultAction: "SCMP_ACT_ALLOW",
  architectures: ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"],
  syscalls: [
    {
      names: [...FORBIDDEN, ...(capabilitiesOf(spec).includes("CAP_SYS_TIME") ? CLOCK_CALLS : [])].filter(
        (name) =>
          !(isGuest(spec) && GUEST_CALLS.includes(name)) && !(MOUNT_CALLS.includes(name) && mayMount(spec)),
      ),
      action: "SCMP_ACT_ERRNO",
      errnoRet: EPERM,
    },
    {
      names: spec.noCures ? ABSENT : [...ABSENT, ...IO_URING, ...(isGuest(spec) ? PIDFDS : [])],
      action: "SCMP_ACT_ERRNO",
      errnoRet: ENOSYS,
    },
    ...deniedNamespaces(spec).map((flag) => ({
      names: mayMount(spec) ? ["clone", "unshare"] : ["clone"],
      action: "SCMP_ACT_ERRNO",
      errnoRet: EPERM,
      args: [{ index: 0, value: flag, valueTwo: flag, op: "SCMP_CMP_MASKED_EQ" }],
    })),
  ],
});
