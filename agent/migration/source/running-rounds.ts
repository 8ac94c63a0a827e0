/** Copies a container's private and shared memory round by round while it runs. */

import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { MAX_ROUNDS } from "../../model/freeze-rule.ts";
import type { MemoryRounds } from "../pages/memory-rounds.ts";
import type { OutgoingSegments } from "../segments/outgoing-segments.ts";
import type { CopyJob, OutgoingMove } from "./copy-job.ts";

/** Limits the extra rounds for processes that were forked during a round: some programs fork all the time. */
const LATE_ROUNDS = 2;
/** The extra round after a wait is skipped if the wait was shorter than this: it would cost more than it saves. */
export const WORTH_A_ROUND_MS = 20;

export class RunningRounds {
  readonly #memory: MemoryRounds;
  readonly #segments: OutgoingSegments | undefined;
  readonly #job: CopyJob;
  readonly #inputs: Pick<OutgoingMove, "host" | "order" | "progress" | "runtime">;
  readonly #sentSoFar: () => { sentBytes: number; reusedBytes: number };
  /**
   * Number of extra rounds so far. They copy processes that began after a round had listed the others.
   * Otherwise all memory of these processes would be sent while the container is frozen.
   */
  #late = 0;

  constructor(
    { memory, segments }: { readonly memory: MemoryRounds; readonly segments: OutgoingSegments | undefined },
    job: CopyJob,
    inputs: Pick<OutgoingMove, "host" | "order" | "progress" | "runtime">,
    sentSoFar: () => { sentBytes: number; reusedBytes: number },
  ) {
    this.#memory = memory;
    this.#segments = segments;
    this.#job = job;
    this.#inputs = inputs;
    this.#sentSoFar = sentSoFar;
  }

  /** Copies rounds until another one would gain little. */
  async copy(): Promise<void> {
    while (this.#job.pilot.wantsAnotherRound() || this.#hasMissed()) await this.#round();
    await this.#segmentsOfPostcopy();
    await this.#job.sender.drain();
  }

  /** Copies what the container has written while this copy waited for other containers that were frozen. */
  async catchUp(waitedMs: number): Promise<void> {
    const { host, order } = this.#inputs;
    host.logger.info({ migration: order.id, waitedMs }, "waited while other containers were frozen");
    if (this.#memory.rounds === 0) return await this.#segmentsOfPostcopy();
    await this.#round();
    await this.copy();
  }

  /** Copies one more round if the last one is long enough ago. */
  async once(sinceMs: number): Promise<void> {
    if (sinceMs > WORTH_A_ROUND_MS)
      await (this.#memory.rounds > 0 ? this.#round() : this.#segmentsOfPostcopy());
  }

  /** A post-copy has no rounds, but the pager cannot fill shared memory. This copies it until that gains little. */
  async #segmentsOfPostcopy(): Promise<void> {
    const { order, runtime } = this.#inputs;
    if (this.#segments === undefined || order.mode !== MigrationMode.POSTCOPY) return;
    for (let round = 0, before = Infinity; round < MAX_ROUNDS; round += 1) {
      const pages = await this.#segments.copyRunning(runtime.cgroup.processes());
      await this.#job.sender.drain();
      if (pages === 0 || pages > before / 2) return;
      before = pages;
    }
  }

  async #round(): Promise<void> {
    const { pilot, sender } = this.#job;
    const { progress, runtime } = this.#inputs;
    const beganAt = performance.now();
    const changedPages = (await this.#segments?.copyRunning(runtime.cgroup.processes())) ?? 0;
    const sharedPages = this.#segments?.pages ?? 0;
    const round = await this.#memory.copyRunning(runtime.cgroup.processes(), pilot.signal);
    // Anything still queued here would delay what is sent during the freeze.
    await sender.drain();
    pilot.add({
      ...round,
      pages: round.pages + sharedPages,
      changedPages: round.changedPages + changedPages,
      tookMs: performance.now() - beganAt,
    });
    progress.figures({ rounds: this.#memory.rounds, ...this.#sentSoFar() });
  }

  #hasMissed(): boolean {
    if (!this.#memory.hasMissed([...this.#inputs.runtime.cgroup.processes()])) return false;
    this.#late += 1;
    return this.#late <= LATE_ROUNDS;
  }
}
