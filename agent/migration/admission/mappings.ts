/** Checks the memory layout of the processes in a dump. Pure. */

import { PAGE_BYTES } from "../../model/page-size.ts";
import type { Mapping, Memory } from "./criu-messages.ts";
import type { Image } from "./image.ts";
import { refuse } from "../refusal.ts";

/** End of user space on x86_64, and CRIU's flag for the only mapping beyond it, which every process has. */
const END = 0x7fff_ffff_f000;
const VSYSCALL = 1 << 2;
/** CRIU lists guard pages (MADV_GUARD_INSTALL) after the mappings that contain them, with only this flag. */
const GUARD = 1 << 16;
/**
 * CRIU's kinds of mappings (criu/include/image.h) up to guard pages, without those of packet sockets, probes
 * and plugins. The last bit says that the kernel does not account for a mapping.
 */
const KNOWN_STATUS = (0x1_ffff & ~(1 << 11)) | (1 << 18);
/** Highest value of a process's "dumpable" attribute: PR_SET_DUMPABLE sets up to 1, the kernel itself also 2. */
const HIGHEST_DUMPABLE = 2;

export function checkMemory(image: Image, alive: ReadonlySet<number>): void {
  for (const pid of alive) {
    const memory = image.mm.get(String(pid))?.[0] ?? refuse(`the memory layout of process ${pid} is missing`);
    checkProcess(memory, pid);
  }
}

function checkProcess({ dumpable = 0, mappings }: Memory, pid: number): void {
  if (dumpable > HIGHEST_DUMPABLE) refuse(`process ${pid} has an unknown value for PR_SET_DUMPABLE`);
  const firstGuard = mappings.findIndex(({ status = 0 }) => (status & GUARD) !== 0);
  const own = firstGuard < 0 ? mappings : mappings.slice(0, firstGuard);
  checkGuards(mappings.slice(own.length), own, pid);
  let end = 0;
  for (const mapping of own) {
    if (((mapping.status ?? 0) & ~KNOWN_STATUS) !== 0)
      refuse(`process ${pid} has a mapping of an unknown kind`);
    if (((mapping.status ?? 0) & VSYSCALL) !== 0 && (mapping.start ?? 0) > END) continue;
    // CRIU puts its own code into gaps between the mappings, and relies on their order.
    if (!isOrderly(mapping, end)) refuse(`the mappings of process ${pid} overlap or are out of order`);
    end = mapping.end ?? 0;
  }
}

/** A guard outside of the process's own mappings would discard CRIU's code. */
function checkGuards(guards: readonly Mapping[], mappings: readonly Mapping[], pid: number): void {
  let [reached, at] = [0, 0];
  for (const guard of guards) {
    if (guard.status !== GUARD || !isOrderly(guard, reached))
      refuse(`the guard pages of process ${pid} overlap or are out of order`);
    for (reached = guard.start ?? 0; reached < (guard.end ?? 0);) {
      const { start = Infinity, end = Infinity } = mappings[at] ?? {};
      if (start > reached) refuse(`process ${pid} has a guard page outside of its mappings`);
      reached = Math.max(reached, Math.min(end, guard.end ?? 0));
      if (end <= reached) at += 1;
    }
  }
}

const isOrderly = ({ end = 0, start = 0 }: Mapping, before: number): boolean =>
  start >= before && end > start && end <= END && start % PAGE_BYTES === 0 && end % PAGE_BYTES === 0;
