/** The steps of a copy during which the container runs. Files go first, because memory changes faster. */

import { type MigrationFigures, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { MAX_ROUNDS, WORTH_A_PASS_BYTES } from "../../model/freeze-rule.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { carriesVolumes } from "../../volumes/moving-volumes.ts";
import { PART_NAMES, type Parts } from "../parts/all.ts";
import type { Part } from "../parts/part.ts";
import type { Copy } from "../copy/copy-job.ts";

/** Limits the extra rounds for processes that were forked during a round: some programs fork all the time. */
const LATE_ROUNDS = 2;
/** The extra round after a wait is skipped if the wait was shorter than this: it would cost more than it saves. */
const WORTH_A_ROUND_MS = 20;
const LONG_COPY_BYTES = 64 * 1024 * 1024;

export class RunningCopy {
  readonly #copy: Copy;
  readonly #parts: Parts;
  /**
   * Number of extra rounds so far. They copy processes that began after a round had listed the others.
   * Otherwise all memory of these processes would be sent while the container is frozen.
   */
  #late = 0;
  #memoryCopiedAt = 0;
  #filesCopiedAt: number | undefined;
  /** The rate at which files and volumes changed between their last two copies. */
  #fileBytesPerMs = 0;
  /** Files and volumes were large, and have been copied only once. */
  #hasLongFirstCopy = false;

  constructor(copy: Copy, parts: Parts) {
    this.#copy = copy;
    this.#parts = parts;
  }

  async copyFiles(): Promise<void> {
    const { files, output, volumes } = this.#parts;
    const [bytesBefore, beganAt] = [files.trees.bytes + volumes.bytes, performance.now()];
    for (const part of [volumes, files, output]) await part.copy();
    await this.#copy.sender.drain();
    const [bytes, nowMs] = [files.trees.bytes + volumes.bytes - bytesBefore, performance.now()];
    if (this.#filesCopiedAt === undefined) this.#copy.pilot.copiedFiles?.(bytes, nowMs - beganAt);
    else this.#fileBytesPerMs = bytes / (nowMs - this.#filesCopiedAt);
    this.#hasLongFirstCopy = this.#filesCopiedAt === undefined && bytes > LONG_COPY_BYTES;
    this.#filesCopiedAt = nowMs;
    this.#copy.progress.figures(this.figures());
    // Memory that is copied while the target fetches its image would be out of date by the end of that.
    await this.#copy.sender.untilPrepared?.();
  }

  /** Copies rounds of memory until another one would gain little. */
  async copyMemory(): Promise<void> {
    while (this.#copy.pilot.wantsAnotherRound() || this.#hasMissed()) await this.#round();
    await this.#sharedMemoryOfPostcopy();
  }

  /** Files and volumes catch up with what was written while the memory was copied, and the memory then does the same. */
  async catchUp(): Promise<void> {
    await this.#parts.processes.awaitMovable();
    await this.#parts.volumes.meet("copied");
    await this.copyFiles();
    await this.#roundIfDue();
  }

  /** A host freezes one container at a time, or one group of containers that share volumes. */
  async takeTurn(): Promise<Disposable> {
    const { host, order, signal } = this.#copy;
    using taken = new DisposableStack();
    const beganAt = performance.now();
    await this.#parts.volumes.meet("caught up");
    if (carriesVolumes(order)) taken.use(await host.limits.freezes.take(signal));
    await this.#parts.volumes.meet("has its turn");
    const waitedMs = performance.now() - beganAt;
    if (waitedMs > WORTH_A_ROUND_MS) {
      host.logger.info({ migration: order.id, waitedMs }, "waited while other containers were frozen");
      await this.#roundIfDue();
      await this.copyMemory();
    }
    return taken.move();
  }

  async settle(): Promise<void> {
    const { order, signal } = this.#copy;
    for (const name of PART_NAMES) await (this.#parts[name] as Part).settle?.();
    await this.#roundIfDue();
    // The last rounds may have measured a higher write rate, so check the budget again.
    if (order.blackoutBudgetMs > 0) await this.copyMemory();
    this.#parts["private memory"].rounds.prepareLast();
    await this.#parts.processes.lookAhead();
    signal.throwIfAborted();
  }

  figures(): Partial<MigrationFigures> {
    const { files, "private memory": memory, volumes } = this.#parts;
    return {
      filesystemBytes: files.trees.bytes + volumes.bytes,
      sentBytes: this.#copy.sender.sentBytes + memory.offerBytes,
      reusedBytes: memory.rounds.heldPages * PAGE_BYTES,
    };
  }

  async #roundIfDue(): Promise<void> {
    if (performance.now() - this.#memoryCopiedAt <= WORTH_A_ROUND_MS) return;
    await (this.#parts["private memory"].rounds.rounds > 0 ? this.#round() : this.#sharedMemoryOfPostcopy());
  }

  async #round(): Promise<void> {
    const { pilot, progress, sender } = this.#copy;
    const memory = this.#parts["private memory"];
    // After a long first copy, files catch up early. Otherwise memory would converge, and be dirtied again while they do.
    const isBehind = memory.rounds.rounds === 1 && this.#hasLongFirstCopy;
    if (isBehind || this.#unsentFileBytes() > WORTH_A_PASS_BYTES) await this.copyFiles();
    const beganAt = performance.now();
    const shared = await this.#parts["shared memory"].copy();
    const round = await memory.copy();
    // Anything still queued here would delay what is sent during the freeze.
    await sender.drain();
    this.#memoryCopiedAt = performance.now();
    pilot.add({
      ...round,
      pages: round.pages + shared.pages,
      changedPages: round.changedPages + shared.changedPages,
      hashedPages: shared.hashedPages,
      unsentFileBytes: this.#unsentFileBytes(),
      tookMs: this.#memoryCopiedAt - beganAt,
    });
    progress.figures({ rounds: memory.rounds.rounds, ...this.figures() });
  }

  /** A post-copy has no rounds, but the pager cannot fill shared memory. This copies it until that gains little. */
  async #sharedMemoryOfPostcopy(): Promise<void> {
    if (this.#copy.order.mode !== MigrationMode.POSTCOPY) return;
    for (let round = 0, before = Infinity; round < MAX_ROUNDS; round += 1) {
      const { changedPages } = await this.#parts["shared memory"].copy();
      await this.#copy.sender.drain();
      this.#memoryCopiedAt = performance.now();
      if (changedPages === 0 || changedPages > before / 2) return;
      before = changedPages;
    }
  }

  #unsentFileBytes(): number {
    return this.#fileBytesPerMs * (performance.now() - (this.#filesCopiedAt ?? 0));
  }

  #hasMissed(): boolean {
    if (!this.#parts["private memory"].rounds.hasMissed(this.#copy.runtime.cgroup.processes())) return false;
    this.#late += 1;
    return this.#late <= LATE_ROUNDS;
  }
}
