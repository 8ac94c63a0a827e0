/** Reads the state of processes and threads for a verification. */

import { hash } from "node:crypto";
import { closeSync, openSync, readSync, statSync } from "node:fs";

import { FIRST_ISOLATED_ID } from "../../../../proto/contract/isolation.ts";
import { fieldsOfStat, innerId, readLink, readText } from "../../../../shared/linux/proc.ts";
import { Listing } from "../../../native/listing.ts";
import { ioPriorityOf } from "../../../native/scheduling.ts";
import { isCompared } from "./exceptions.ts";
import { type Facts, pairsIn } from "./facts.ts";

/** The fields of /proc/PID/stat after the name (proc_pid_stat(5)). */
const STAT =
  `state ppid pgrp session tty tpgid flags minflt cminflt majflt cmajflt utime stime cutime cstime priority nice threads
  itrealvalue starttime vsize rss rsslim startcode endcode startstack kstkesp kstkeip signal blocked sigignore sigcatch wchan nswap
  cnswap exit_signal processor rt_priority policy blkio guest cguest start_data end_data start_brk arg_start arg_end env_start
  env_end exit_code`.split(/\s+/);

/** From outside, only the kernel's own structures show these fields. */
const WORDS = {
  id: "pid",
  "robust list": "robust_list|futex.robust_list",
  "running alarm": "signal.real_timer.state|signal.real_timer.is_queued|",
  "saved signal mask": "saved_sigmask",
  "has saved signal mask": "restore_sigmask",
  "signal stack": "sas_ss_sp",
  "size of the signal stack": "sas_ss_size",
  "signal for its parent's death": "pdeath_signal",
  "address that its end clears": "clear_child_tid",
  "rseq area": "rseq.usrptr|rseq",
  "secure bits": "cred.securebits",
  "register fs": "thread.fsbase",
  "register gs": "thread.gsbase",
  personality: "personality",
  "timer slack": "timer_slack_ns",
  "reset of scheduling at a fork": "sched_reset_on_fork",
  "role as a subreaper": "signal.is_child_subreaper",
  "interval of its alarm": "signal.it_real_incr",
  "interval of its virtual timer": "signal.it@24",
  "interval of its profiling timer": "signal.it@8",
  "end of the heap": "mm.brk",
  "protection keys": "mm.context.pkey_allocation_map|",
  "registration for memory barriers": "mm.membarrier_state|",
};
const NAMES = Object.keys(WORDS);
/** The entries of WORDS before this index need decoding; the rest are compared as they are. */
const FIRST_PLAIN = NAMES.indexOf("signal stack");

/** A stopped thread's registers are at the end of its kernel stack of 16 KiB, on some kernels with two words after them. */
const REGISTERS = "r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi call rip cs flags rsp ss".split(
  " ",
);
const STACK_WORDS = REGISTERS.length + 2;
const span = (path: string, from: number, words: number): string[] =>
  Array.from({ length: words }, (_, at) => `${path}@${from + 8 * at}`);
const THREADS = new Listing("threads", [
  ...Object.values(WORDS),
  ...span("stack:list_head.next", 16_384 - 8 * STACK_WORDS, STACK_WORDS),
  ...span("sighand.action", 0, 64 * 4),
]);

/** The map is empty on a kernel without BPF. */
export const kernelRowsOf = (pid: number): Map<number, BigUint64Array> =>
  new Map(THREADS.rows(pid).map((row) => [Number(row[0]), row]));

const hex = (word = 0n): string => word.toString(16);
const inside = (pid: string): number => (Number(pid) > 0 ? innerId(Number(pid), Number(pid)) : 0);
const wordOf = (row: BigUint64Array, name: keyof typeof WORDS): bigint => row[NAMES.indexOf(name)] ?? 0n;
/** Carry, parity, adjust, zero, sign, direction and overflow. */
const PROGRAMS_FLAGS = 0xcd5n;

function addRegisters(facts: Facts, row: BigUint64Array): void {
  const at = [2, 0]
    .map((padding) => NAMES.length + padding)
    .find((first) => BigInt.asUintN(16, row[first + REGISTERS.indexOf("cs")] ?? 0n) === 0x33n);
  if (at === undefined) return;
  const {
    call,
    cs: _cs,
    flags = 0n,
    ss: _ss,
    ...others
  } = Object.fromEntries(REGISTERS.map((name, index) => [name, row[at + index]]));
  const code = -BigInt.asIntN(64, others["rax"] ?? 0n);
  facts.add("interrupted system call", code >= 512n && code <= 516n ? BigInt.asIntN(64, call ?? 0n) : -1);
  facts.add("register flags", hex(flags & PROGRAMS_FLAGS));
  for (const [name, value] of Object.entries(others)) facts.add(`register ${name}`, hex(value));
}

function addStatus(facts: Facts, status: ReadonlyMap<string, string>): void {
  for (const [name, value] of status)
    facts.add(
      `status.${name}`,
      name.startsWith("NS") ? value.split("\t").at(-1) : name === "PPid" ? inside(value) : value,
    );
}

export function addThread(facts: Facts, pid: number, tid: number, row: BigUint64Array | undefined): void {
  const status = new Map(pairsIn(readText(`/proc/${pid}/task/${tid}/status`)));
  // A call such as ppoll has replaced the mask, and will do so again when it is repeated.
  if (row === undefined) status.delete("SigBlk");
  else if (wordOf(row, "has saved signal mask") !== 0n)
    status.set("SigBlk", hex(wordOf(row, "saved signal mask")).padStart(16, "0"));
  addStatus(facts, status);
  const isGuestsThread = tid !== pid && parseInt(status.get("Uid") ?? "", 10) >= FIRST_ISOLATED_ID;
  for (const [at, value] of fieldsOfStat(readText(`/proc/${pid}/task/${tid}/stat`).trim()).entries()) {
    const name = STAT[at] ?? `${at}`;
    if (isGuestsThread && ["nice", "priority"].includes(name))
      facts.add(`${name} in a system container`, value);
    else if (name !== "blocked") facts.add(`stat.${name}`, name === "tpgid" ? inside(value) : value);
  }
  facts.add("I/O priority", ioPriorityOf(tid));
  if (row === undefined) return;
  for (let at = FIRST_PLAIN; at < NAMES.length; at += 1) facts.add(NAMES[at] ?? "", hex(row[at]));
  facts.add("robust list", hex(unusedList(tid, wordOf(row, "robust list"))));
  addRegisters(facts, row);
}

/** Returns the head of a thread's robust list, or 0 if it is in use: such a list is restored only after the switch. */
function unusedList(tid: number, head: bigint): bigint {
  using opened = new DisposableStack();
  const words = new BigUint64Array(3);
  try {
    if (head !== 0n)
      readSync(opened.adopt(openSync(`/proc/${tid}/mem`, "r"), closeSync), words, 0, words.byteLength, head);
  } catch {
    return head; // nothing is mapped there
  }
  return words[0] === head && words[2] === 0n ? head : 0n;
}

export function addZombie(facts: Facts, pid: number): void {
  addStatus(
    facts,
    new Map(pairsIn(readText(`/proc/${pid}/status`)).filter(([name]) => /^(Name|PPid|NS)/.test(name))),
  );
  // The highest bit of a signal's number says whether a core was dumped.
  facts.add(
    "exit status",
    Number(fieldsOfStat(readText(`/proc/${pid}/stat`))[STAT.indexOf("exit_code")]) & ~0x80,
  );
}

const SIGALRM_BIT = 1n << 13n;

export function addProcess(facts: Facts, pid: number, row: BigUint64Array | undefined): void {
  const read = (name: string): string => readText(`/proc/${pid}/${name}`).trim();
  for (const name of ["oom_score_adj", "coredump_filter", "uid_map", "gid_map"]) facts.add(name, read(name));
  for (const name of ["cwd", "root", "exe"]) facts.add(name, readLink(`/proc/${pid}/${name}`));
  facts.add("owner in /proc", statSync(`/proc/${pid}/stat`).uid);
  facts.add("auxv", hash("sha1", read("auxv")));
  for (const [, name, soft, hard] of read("limits").matchAll(/^Max (.+?) {2,}(\w+) +(\w+)/gm))
    facts.add(`limit of ${name}`, `${soft} ${hard}`);
  const timers = read("timers").replaceAll(/(?<=[pt]id\.)\d+/g, (id) => String(inside(id)));
  facts.add(
    "timers",
    timers
      .split(/\n(?=ID)/)
      .sort()
      .join(", "),
  );
  addMappings(facts, pid);
  if (row === undefined) return;
  // `row` was read before the pending signals, so an alarm that fires in between shows in at least one of the two.
  const pending = BigInt(`0x${new Map(pairsIn(read("status"))).get("ShdPnd") ?? 0}`);
  facts.add("alarm", wordOf(row, "running alarm") !== 0n || (pending & SIGALRM_BIT) !== 0n);
  const actions = row.subarray(NAMES.length + STACK_WORDS);
  const signals = Array.from(
    { length: 64 },
    (_, at) => `${at + 1}: ${Array.from(actions.subarray(4 * at, 4 * at + 4), hex).join(" ")}`,
  );
  facts.add("signal actions", signals.filter((action) => !action.endsWith(": 0 0 0 0")).join(", "));
}

/** These flags are left out, because the comparison of memory covers them. */
const ACCESS = new Set(["rd", "wr", "ex"]);
/** Nearly all mappings have these flags, so the portrait lists the mappings that lack them. */
const POSSIBLE_ACCESS = ["mr", "mw", "me"];

/** The kernel joins and splits mappings as it likes, so this lists the ranges of addresses that have each flag. */
function addMappings(facts: Facts, pid: number): void {
  const ranges = new Map<string, string[]>();
  const traitsOf = new Map<string, string[]>();
  const ENTRY = /^(\w+)-(\w+) \S+ \S+ \S+ \d+ *(.*)\n[^]*?(?:^ProtectionKey: +(\d+)\n)?^VmFlags: (.*)/gm;
  for (const [, start = "", end = "", name = "", key = "0", flags = ""] of readText(
    `/proc/${pid}/smaps`,
  ).matchAll(ENTRY)) {
    if (/^\[v(dso|var|syscall)/.test(name)) continue;
    const traits = traitsOf.getOrInsertComputed(`${key} ${flags}`, () => [
      ...flags
        .trim()
        .split(" ")
        .filter(
          (flag) => !ACCESS.has(flag) && !POSSIBLE_ACCESS.includes(flag) && isCompared(`mapping.${flag}`),
        ),
      ...POSSIBLE_ACCESS.filter((flag) => !flags.includes(flag)).map((flag) => `no ${flag}`),
      ...(key === "0" ? [] : [`key ${key}`]),
    ]);
    for (const trait of traits) {
      const bounds = ranges.getOrInsert(trait, []);
      if (bounds.at(-1) === start) bounds.splice(-1, 1, end);
      else bounds.push(start, end);
    }
  }
  const all = [...ranges].flatMap(([trait, bounds]) =>
    bounds.flatMap((start, at) => (at % 2 === 0 ? `${trait} ${start}-${bounds[at + 1]}` : [])),
  );
  facts.add("flags of mappings", all.sort().join(", "));
}
