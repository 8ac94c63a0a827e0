/**
 * Reads what CRIU loses of System V's objects: which segments were removed, and what the kernel will add to semaphores when a
 * process ends (SEM_UNDO). No system call tells the latter.
 */

import { innerId, readText } from "../../shared/linux/proc.ts";
import { KernelTypes } from "../native/btf.ts";
import { KernelMemory } from "../native/kernel-memory.ts";
import { Listing } from "../native/listing.ts";
import { withinIpc } from "../native/within-namespace.ts";
import { lineOf } from "./plan.ts";
import { DumpRefused } from "./dump-refused.ts";

/** Reading an adjustment takes two system calls that block the agent, and a container can have a billion. */
const MAX_ADJUSTMENTS = 65_536;

const LIST = "sysvsem.undo_list";
const THREADS = new Listing("threads", [
  "pid",
  LIST,
  `${LIST}.list_proc.next`,
  `${LIST}.list_proc.next.next`,
]);

function openKernel() {
  using types = new KernelTypes();
  const [link, set, values] = ["list_proc", "semid", "semadj"].map((name) =>
    types.offsetOf("sem_undo", name),
  ) as [bigint, bigint, bigint];
  return {
    memory: new KernelMemory(types),
    head: types.offsetOf("sem_undo_list", "list_proc"),
    link,
    set,
    values,
  };
}
let kernel: ReturnType<typeof openKernel> | undefined;

const tableOf = (initPid: number, kind: "sem" | "shm"): string =>
  withinIpc(`/proc/${initPid}/ns/ipc`, () => readText(`/proc/sysvipc/${kind}`));

/** Returns the number of semaphores in each of the container's sets. */
function setsOf(initPid: number): Map<number, number> {
  const table = tableOf(initPid, "sem");
  return new Map(
    Array.from(table.matchAll(/^ *-?\d+ +(\d+) +\d+ +(\d+)/gm), ([, id, count]) => [
      Number(id),
      Number(count),
    ]),
  );
}

/** Returns the address of each non-empty SEM_UNDO list, with a process that has it. An empty list points to itself. */
function listsOf(pids: readonly number[]): Map<bigint, number> {
  const lists = new Map<bigint, number>();
  for (const pid of pids)
    for (const [, list = 0n, first, second] of THREADS.rows(pid)) if (first !== second) lists.set(list, pid);
  return lists;
}

/** The first reading of adjustments has a slow setup. Call this before the freeze to get that done. */
export function prepareAdjustments(initPid: number, pids: readonly number[]): void {
  if (kernel === undefined && setsOf(initPid).size > 0 && listsOf(pids).size > 0) kernel = openKernel();
}

/** Returns notes for the plan of the restore. The processes must be stopped. */
export const noteSystemV = (initPid: number, pids: readonly number[]): string[] => [
  ...noteRemoved(initPid),
  ...noteAdjustments(initPid, pids),
];

/** The fourth octal digit from the right of a segment's mode is odd if it was removed. */
function noteRemoved(initPid: number): string[] {
  const table = tableOf(initPid, "shm");
  return Array.from(table.matchAll(/^ *0 +(\d+) +[13]\d{3} /gm), ([, id]) =>
    lineOf({ kind: "removed", segment: Number(id) }),
  );
}

function noteAdjustments(initPid: number, pids: readonly number[]): string[] {
  const sets = setsOf(initPid);
  const notes: string[] = [];
  let count = 0;
  for (const [list, pid] of sets.size === 0 ? [] : listsOf(pids)) {
    const { memory, ...at } = (kernel ??= openKernel());
    const task = innerId(pid, pid);
    for (let link = memory.word(list + at.head); link !== list + at.head; link = memory.word(link)) {
      const set = Number(BigInt.asIntN(32, memory.word(link - at.link + at.set)));
      if ((count += sets.get(set) ?? 1) > MAX_ADJUSTMENTS)
        throw new DumpRefused(
          `its processes use SEM_UNDO on sets of more than ${MAX_ADJUSTMENTS} semaphores in all; move it cold`,
        );
      // Since Linux 6.6 the values follow the id, instead of a pointer to them.
      const place = link - at.link + at.values;
      const values = at.values - at.set === 4n ? place : memory.word(place);
      for (let number = 0; number < (sets.get(set) ?? 0); number += 1) {
        const address = values + 2n * BigInt(number);
        const adjustment = BigInt.asIntN(16, memory.word(address & ~7n) >> (8n * (address & 7n)));
        if (adjustment !== 0n) notes.push(lineOf({ kind: "undo", task, set, number, adjustment }));
      }
    }
  }
  return notes;
}
