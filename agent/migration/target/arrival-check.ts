/** The target's part in the verification of a copy. */

import type { Digests } from "../../../proto/gen/godwit/v1/stream.ts";
import type { MigrationProgress } from "../progress.ts";
import { untilAborted } from "../until-aborted.ts";
import { type Verified, verifyFiles, verifyMemory } from "../verify/verification.ts";

export interface ArrivalToCheck extends Verified {
  readonly digests: Digests;
  readonly verifiesFiles: boolean;
  readonly progress: MigrationProgress;
  /** Puts the memory in place that would otherwise follow while the container runs. */
  readonly fill: () => Promise<void>;
}

/** The checks throw GodwitError `corrupt` when they find a difference. */
export class ArrivalCheck {
  /** Milliseconds by which it has lengthened the blackout. */
  tookMs = 0;
  readonly #arrival: ArrivalToCheck;

  constructor(arrival: ArrivalToCheck) {
    this.#arrival = arrival;
  }

  async files(): Promise<void> {
    if (this.#arrival.verifiesFiles)
      await this.#timed(() => verifyFiles(this.#arrival, this.#arrival.digests));
  }

  fill(): Promise<void> {
    return this.#timed(() => untilAborted(this.#arrival.fill(), this.#arrival.signal));
  }

  async memory(pids: readonly number[]): Promise<void> {
    await this.#timed(() => verifyMemory(this.#arrival, this.#arrival.digests, pids));
    this.#arrival.progress.figures({ verified: true, verifyMs: this.tookMs });
  }

  async #timed(work: () => Promise<void>): Promise<void> {
    const beganAt = performance.now();
    await work();
    this.tookMs += performance.now() - beganAt;
  }
}
