/**
 * Assembles the seccomp filters that let a container use only known system calls. Pure.
 *
 * runc is started under such a filter, and adds the one of confinement.ts. So the list has calls that runc needs and that the
 * other filter denies. It is no part of runc's profile for two reasons. libseccomp compares one number after the other, which
 * takes 1,000 instructions to compile for each start and to load for each restored process. And it leaves out the calls
 * that are newer than itself.
 */

import { BPF_INSTRUCTION_BYTES } from "../../../shared/linux/kernel-constants.ts";

/** AUDIT_ARCH_… from linux/audit.h. x32 calls have X86_64 and numbers from 2³⁰ on, so none of them is on the list. */
export const X86_64 = 0xc000_003e;
export const I386 = 0x4000_0003;

type Ranges = readonly (readonly [first: number, last: number])[];

/**
 * These are the calls of Linux 6.18; test/churn/state/system-calls.ts says what a move makes of each. They lack syslog (103),
 * open_tree_attr (467), and on i386 clock_settime64 and clock_adjtime64 (404 and 405).
 */
const CALLS_64: Ranges = [[0, 102], [104, 336], [424, 466], [468, 469]]; // prettier-ignore
const CALLS_32: Ranges = [[0, 102], [104, 386], [393, 403], [406, 466], [468, 469]]; // prettier-ignore
/** A debugger gives a call this number to skip it. */
const NO_CALL = 0xffff_ffff;
/** These are socket(2) and socketpair(2), on each architecture and as operations of i386's socketcall(2). */
const MAKING_SOCKETS = { x64: [41, 53], i386: [359, 360], socketcall: [1, 8] };
const SOCKETCALL = 102;
/** These are AF_UNIX, AF_INET, AF_INET6, AF_NETLINK and AF_PACKET. The last needs CAP_NET_RAW besides. */
const FAMILIES = [1, 2, 10, 16, 17];

/** These are offsets in struct seccomp_data. The kernel ignores the upper half of an `int`, and so does the filter. */
const Data = { number: 0, architecture: 4, firstArgument: 16 } as const;
const Code = { load: 0x20, equal: 0x15, greater: 0x25, atLeast: 0x35, answer: 0x06 } as const;
const [ALLOW, ERRNO, ENOSYS, EAFNOSUPPORT] = [0x7fff_0000, 0x5_0000, 38, 97];

type Label = "i386" | "socketcall" | "family" | "allow" | "unknown";
/** A jump without a label goes to the next instruction. */
interface Instruction {
  readonly label?: Label;
  readonly code: number;
  readonly constant: number;
  readonly ifTrue?: Label;
  readonly ifFalse?: Label;
}

const load = (constant: number): Instruction => ({ code: Code.load, constant });
const answer = (constant: number): Instruction => ({ code: Code.answer, constant });
const ifAmong = (numbers: readonly number[], ifTrue: Label): Instruction[] =>
  numbers.map((constant) => ({ code: Code.equal, constant, ifTrue }));
const allowOnly = (ranges: Ranges): Instruction[] => [
  ...ranges.flatMap(([first, last]): Instruction[] => [
    { code: Code.atLeast, constant: first, ifFalse: "unknown" },
    { code: Code.greater, constant: last, ifFalse: "allow" },
  ]),
  { code: Code.equal, constant: NO_CALL, ifTrue: "allow", ifFalse: "unknown" },
];

function assemble(program: readonly Instruction[]): Buffer {
  const bytes = Buffer.alloc(program.length * BPF_INSTRUCTION_BYTES);
  for (const [at, { code, constant, ifFalse, ifTrue }] of program.entries()) {
    let offset = bytes.writeUInt16LE(code, at * BPF_INSTRUCTION_BYTES);
    for (const goal of [ifTrue, ifFalse])
      offset = bytes.writeUInt8(goal ? program.findIndex(({ label }) => label === goal) - at - 1 : 0, offset);
    bytes.writeUInt32LE(constant, offset);
  }
  return bytes;
}

/**
 * The filter of isolated containers, which also limits the families of sockets.
 * Admission demands exactly these bytes, and containers keep the filter with which they were started. So a changed list
 * must be admitted beside this one, by all hosts, before a container gets it.
 */
export const ALLOW_LIST = assemble([
  load(Data.architecture),
  { code: Code.equal, constant: X86_64, ifFalse: "i386" },
  load(Data.number),
  ...ifAmong(MAKING_SOCKETS.x64, "family"),
  ...allowOnly(CALLS_64),

  { label: "i386", code: Code.equal, constant: I386, ifFalse: "unknown" },
  load(Data.number),
  ...ifAmong(MAKING_SOCKETS.i386, "family"),
  ...ifAmong([SOCKETCALL], "socketcall"),
  ...allowOnly(CALLS_32),

  { label: "family", ...load(Data.firstArgument) },
  ...ifAmong(FAMILIES, "allow"),
  answer(ERRNO | EAFNOSUPPORT),

  // socketcall(2) passes the address family in memory, which a seccomp filter cannot read.
  { label: "socketcall", ...load(Data.firstArgument) },
  ...ifAmong(MAKING_SOCKETS.socketcall, "unknown"),
  { label: "allow", ...answer(ALLOW) },
  { label: "unknown", ...answer(ERRNO | ENOSYS) },
]);

const SYSLOG = 103;
const withSyslog = (ranges: Ranges): Ranges =>
  [...ranges, [SYSLOG, SYSLOG] as const].toSorted(([a], [b]) => a - b);

/**
 * The filter of containers with a capability that reaches the host. Kernels add new ways to do what confinement.ts denies
 * by name: open_tree_attr, for one, can make a read-only mount writable.
 */
export const KNOWN_CALLS = assemble([
  load(Data.architecture),
  { code: Code.equal, constant: X86_64, ifFalse: "i386" },
  load(Data.number),
  ...allowOnly(withSyslog(CALLS_64)),

  { label: "i386", code: Code.equal, constant: I386, ifFalse: "unknown" },
  load(Data.number),
  ...allowOnly(withSyslog(CALLS_32)),

  { label: "allow", ...answer(ALLOW) },
  { label: "unknown", ...answer(ERRNO | ENOSYS) },
]);
