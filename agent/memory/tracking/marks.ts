/** The contract of the two ways in which a kernel marks written pages. */

import type { Mapping } from "../mappings.ts";
import type { Pages } from "../page-runs.ts";
import type { ProcessMemory } from "../process-memory.ts";
import type { FoundMapping, Turn } from "./look.ts";

/**
 * The marks of one process. The caller opens the process's memory anew each time, because a process that
 * starts another program (execve) leaves its old memory behind. All of the new memory counts as written.
 */
export interface WriteMarks extends Disposable {
  /** Resets the marks, and returns the pages that a round has to read after that, sorted by address. */
  reset(memory: ProcessMemory, turn: Turn): Promise<readonly Pages[]>;
  /** Finds the pages that exist, and those that were written since the last reset. Changes no mark. */
  look(memory: ProcessMemory, turn: Turn): Promise<FoundMapping[]>;
  /** Tells whether the marks are still reliable, in the mappings that use them (see isMarkable). */
  areRight(memory: ProcessMemory): boolean;
}

/**
 * Tells whether write marks are used for a mapping. The pages of other mappings are compared by their hashes. Private
 * file mappings have few pages of their own, and those may revert to the file's. CRIU puts its own code into executable
 * mappings during a dump.
 */
export const isMarkable = ({ anonymous, executable }: Mapping): boolean => anonymous && !executable;
