/** Tracks the writes of a container's processes while its memory is copied. */

import type { Logger } from "pino";

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import type { ProcessMemory } from "../process-memory.ts";
import type { WriteMarks } from "./marks.ts";
import { SoftDirtyBits } from "./soft-dirty.ts";
import type { WriteTracking } from "./support.ts";
import { TrackedProcess } from "./tracked-process.ts";
import { Tracer } from "./tracer.ts";
import { WriteProtection } from "./write-protection.ts";

/** The tracked processes of one container. */
export class WriteTracker implements Disposable {
  readonly #tracking: WriteTracking;
  readonly #logger: Logger;
  /** Undefined if the kernel has no write protection. */
  readonly tracer: Tracer | undefined;
  readonly #processes = new Map<number, TrackedProcess>();

  constructor(tracking: WriteTracking, logger: Logger) {
    this.#tracking = tracking;
    this.#logger = logger;
    this.tracer = tracking.kind === "write-protect" ? new Tracer() : undefined;
  }

  /** Starts tracking a process, unless it is tracked already. */
  async track(memory: ProcessMemory): Promise<TrackedProcess> {
    const known = this.find(memory);
    if (known !== undefined) return known;
    this.#processes.get(memory.pid)?.[Symbol.dispose]();
    const process = new TrackedProcess(memory, await this.#marksOf(memory.pid));
    this.#processes.set(memory.pid, process);
    return process;
  }

  async #marksOf(pid: number): Promise<WriteMarks | undefined> {
    if (this.#tracking.kind === "soft-dirty") return new SoftDirtyBits();
    try {
      return this.tracer && new WriteProtection((await this.tracer.userfaultfdOf(pid)).descriptor);
    } catch (error) {
      this.#logger.warn(
        { pid, reason: (error as Error).message },
        "cannot track a process's writes; comparing all of its memory instead",
      );
      return undefined;
    }
  }

  /** Returns undefined for a process that is not tracked, for example because it has just started. */
  find(memory: ProcessMemory): TrackedProcess | undefined {
    const process = this.#processes.get(memory.pid);
    return process?.startTicks === memory.startTicks ? process : undefined;
  }

  [Symbol.dispose](): void {
    const parts = [...this.#processes.values(), this.tracer];
    this.#processes.clear();
    attemptAllSync(parts.map((part) => () => part?.[Symbol.dispose]()));
  }
}
