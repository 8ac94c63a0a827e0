/**
 * Lists the system calls that the filter of a container from another host must deny. They are calls that
 * Godwit's profile forbids (runtime/container/confinement.ts), with their numbers on x86_64, i386 and x32.
 * Containers keep the filter with which they were started. So a call that the profile forbids from some
 * version on may be added here only when no container from an earlier version can exist any more. Pure.
 */

import { MOUNT_CALLS } from "../../model/guest.ts";
import { I386, X86_64 } from "../../runtime/container/allow-list.ts";
import type { HostRules } from "./host-rules.ts";
import { type Call, SeccompProgram } from "./seccomp-program.ts";

type Exceptions = Pick<HostRules, "isGuest" | "ioUring" | "mayMount">;

const X32_BIT = 0x4000_0000;

type Numbers = readonly [x64: number | undefined, i386: number | undefined, x32: number | undefined];

const FORBIDDEN_CALLS: Readonly<Record<string, Numbers>> = {
  acct: [163, 51, 163],
  add_key: [248, 286, 248],
  bpf: [321, 357, 321],
  clock_adjtime: [305, 343, 305],
  clock_settime: [227, 264, 227],
  clone3: [435, 435, 435],
  create_module: [174, 127, undefined],
  delete_module: [176, 129, 176],
  finit_module: [313, 350, 313],
  fsconfig: [431, 431, 431],
  fsmount: [432, 432, 432],
  fsopen: [430, 430, 430],
  fspick: [433, 433, 433],
  get_kernel_syms: [177, 130, undefined],
  init_module: [175, 128, 175],
  ioperm: [173, 101, 173],
  iopl: [172, 110, 172],
  kcmp: [312, 349, 312],
  kexec_file_load: [320, undefined, 320],
  kexec_load: [246, 283, 528],
  keyctl: [250, 288, 250],
  lookup_dcookie: [212, 253, 212],
  mount: [165, 21, 165],
  mount_setattr: [442, 442, 442],
  move_mount: [429, 429, 429],
  move_pages: [279, 317, 533],
  nfsservctl: [180, 169, undefined],
  open_by_handle_at: [304, 342, 304],
  open_tree: [428, 428, 428],
  perf_event_open: [298, 336, 298],
  pivot_root: [155, 217, 155],
  process_vm_readv: [310, 347, 539],
  process_vm_writev: [311, 348, 540],
  query_module: [178, 167, undefined],
  quotactl: [179, 131, 179],
  quotactl_fd: [443, 443, 443],
  request_key: [249, 287, 249],
  setns: [308, 346, 308],
  settimeofday: [164, 79, 164],
  stime: [undefined, 25, undefined],
  swapoff: [168, 115, 168],
  swapon: [167, 87, 167],
  sysfs: [139, 135, 139],
  _sysctl: [156, 149, undefined],
  umount: [undefined, 22, undefined],
  umount2: [166, 52, 166],
  unshare: [272, 310, 272],
  uselib: [134, 86, undefined],
  userfaultfd: [323, 374, 323],
  ustat: [136, 62, 136],
  vm86: [undefined, 166, undefined],
  vm86old: [undefined, 113, undefined],
};

/**
 * CRIU cannot dump io_uring. Godwit forbids it as one of its "cures", which keep programs from using what
 * cannot be moved. `run --no-cures` turns the cures off, and so permits it.
 */
const CURES = {
  io_uring_setup: [425, 425, 425],
  io_uring_enter: [426, 426, 426],
  io_uring_register: [427, 427, 427],
} as const;

/** Only system containers may make these calls. */
const GUEST_CALLS = { name_to_handle_at: [303, 341, 303], reboot: [169, 88, 169] } as const;

const CLONE: Numbers = [56, 120, 56];
const UNSHARE: Numbers = [272, 310, 272];
/** Flags for new namespaces: CLONE_NEWNS, NEWCGROUP, NEWUTS, NEWIPC, NEWUSER, NEWPID and NEWNET (linux/sched.h). */
const NEW_NAMESPACES = [0x2_0000, 0x200_0000, 0x400_0000, 0x800_0000, 0x1000_0000, 0x2000_0000, 0x4000_0000];

function callsOf([x64, i386, x32]: Numbers): Call[] {
  return [
    ...(x64 === undefined ? [] : [{ architecture: X86_64, number: x64 }]),
    ...(i386 === undefined ? [] : [{ architecture: I386, number: i386 }]),
    ...(x32 === undefined ? [] : [{ architecture: X86_64, number: x32 + X32_BIT }]),
  ];
}

/**
 * Returns the first call that the filter allows and that a container may not make. Undefined means that the
 * filter is strict enough.
 */
function missingIn(filter: Uint8Array, { isGuest, ioUring, mayMount }: Exceptions): string | undefined {
  const program = new SeccompProgram(filter);
  const forbidden = {
    ...FORBIDDEN_CALLS,
    ...(ioUring ? {} : CURES),
    ...(isGuest ? {} : GUEST_CALLS),
  };
  for (const [name, numbers] of Object.entries(forbidden))
    if (!(mayMount && MOUNT_CALLS.includes(name)) && !callsOf(numbers).every((call) => program.denies(call)))
      return name;
  const namespaces = NEW_NAMESPACES.slice(mayMount ? 1 : 0);
  const clones = [CLONE, UNSHARE]
    .flatMap(callsOf)
    .flatMap((call) => namespaces.map((flags) => ({ ...call, flags })));
  return clones.every((call) => program.denies(call)) ? undefined : "clone with new namespaces";
}

/** Results by filter. All processes of a container, and most containers of a cluster, have the same filter. */
const known = new Map<string, boolean>();
const MAX_KNOWN = 64;

export function isStrict(program: Uint8Array, options: Exceptions): boolean {
  const key = `${options.isGuest}${options.ioUring}${options.mayMount}${Buffer.from(program).toString("latin1")}`;
  const before = known.get(key);
  if (before !== undefined) return before;
  const found = missingIn(program, options) === undefined;
  if (known.size >= MAX_KNOWN) known.clear();
  known.set(key, found);
  return found;
}
