/**
 * Marks written pages by their soft-dirty bits, on kernels before 6.7.
 *
 * The bits cannot be read and cleared atomically, so every round reads all memory. They save work only in the freeze,
 * and not all of it: one write marks a whole huge page, and a mapping that grows is marked as a whole.
 */

import { closeSync, openSync, readSync, writeFileSync, writeSync } from "node:fs";

import { listFolder, readLink, readText } from "../../../shared/linux/proc.ts";
import { type Pages, pagesOf } from "../page-runs.ts";
import { checkReserved, isSoftDirty, readSteps } from "../pagemap-read.ts";
import { ProcessMemory } from "../process-memory.ts";
import { vdsoIn } from "./inject.ts";
import { changeablePages, collectPages, type FoundMapping, lookAtMappings, type Turn } from "./look.ts";
import { isMarkable, type WriteMarks } from "./marks.ts";

const ELF_MAGIC = Buffer.from("\x7fELF", "latin1");

export class SoftDirtyBits implements WriteMarks {
  #isCleared = false;

  async reset(memory: ProcessMemory, turn: Turn): Promise<readonly Pages[]> {
    checkReserved(memory.pid, await memory.mappingsInTurns(turn));
    this.#isCleared = clearBits(memory.pid) && markWitness(memory.pid);
    return changeablePages(await lookAtMappings(memory, turn));
  }

  look(memory: ProcessMemory, turn: Turn): Promise<FoundMapping[]> {
    return this.areRight(memory) ? readBits(memory, turn) : lookAtMappings(memory, turn);
  }

  areRight(memory: ProcessMemory): boolean {
    return this.#isCleared && hasWitness(memory) && !isMerged(memory.pid);
  }

  [Symbol.dispose](): void {
    // There is nothing to release: soft-dirty bits cost the process nothing once they are set.
  }
}

const readBits = (memory: ProcessMemory, turn: Turn): Promise<FoundMapping[]> =>
  lookAtMappings(memory, turn, (mapping) =>
    isMarkable(mapping) ? collectPages((tell) => readSteps(memory.pagemap, mapping, tell), turn) : undefined,
  );

/** Counts the pages marked since `clearBits`: what a freeze would have to read that long after a round. */
export async function markedPages(pids: readonly number[], turn: Turn): Promise<number> {
  let pages = 0;
  for (const pid of pids) {
    using memory = ProcessMemory.open(pid);
    if (memory !== undefined)
      pages += pagesOf(changeablePages(await (isMerged(pid) ? lookAtMappings : readBits)(memory, turn)));
  }
  return pages;
}

/**
 * Clears the soft-dirty bits of a process, and returns whether it did. Skips a process that keeps its clear_refs open,
 * as garbage collectors do that use the bits themselves.
 */
export function clearBits(pid: number): boolean {
  const folder = `/proc/${pid}/fd`;
  if (listFolder(folder).some((name) => readLink(`${folder}/${name}`).endsWith("/clear_refs"))) return false;
  try {
    writeFileSync(`/proc/${pid}/clear_refs`, "4");
    return true;
  } catch {
    return false; // the process has ended
  }
}

const witnessOf = (pid: number): number | undefined => vdsoIn(readText(`/proc/${pid}/maps`))?.start;

/**
 * Sets a canary: dirties a page that nobody else writes, the first of the vDSO, by rewriting its content. If its bit is
 * clear later, somebody else has cleared the bits. Returns whether the page could be written.
 */
function markWitness(pid: number): boolean {
  using opened = new DisposableStack();
  const [address, head] = [witnessOf(pid), Buffer.alloc(ELF_MAGIC.length)];
  if (address === undefined) return false;
  try {
    const memory = opened.adopt(openSync(`/proc/${pid}/mem`, "r+"), closeSync);
    readSync(memory, head, 0, head.length, address);
    return head.equals(ELF_MAGIC) && writeSync(memory, head, 0, head.length, address) === head.length;
  } catch {
    return false; // the process has ended, or the kernel forbids such writes
  }
}

function hasWitness({ pagemap, pid }: ProcessMemory): boolean {
  const address = witnessOf(pid);
  return address !== undefined && isSoftDirty(pagemap, address);
}

/** Tells whether KSM may be at work in a process. A page loses its bit when it is merged with an equal one. */
const isMerged = (pid: number): boolean =>
  !/^0?$/.test(readText("/sys/kernel/mm/ksm/run").trim()) &&
  !/^ksm_rmap_items 0$/m.test(readText(`/proc/${pid}/ksm_stat`));
