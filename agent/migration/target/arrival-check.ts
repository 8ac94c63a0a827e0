/** The target's part in the verification of a copy. */

import type { Digests } from "../../../proto/gen/godwit/v1/stream.ts";
import type { MigrationProgress } from "../progress.ts";
import { untilAborted } from "../until-aborted.ts";
import { type Verified, verifyFiles, verifyMemory } from "../verify/verification.ts";

export interface ArrivalToCheck extends Verified {
  readonly digests: Digests;
  readonly progress: MigrationProgress;
  /** Puts the memory in place that would otherwise follow while the container runs. */
  readonly fill: () => Promise<void>;
}

/** Both checks throw GodwitError `corrupt` when they find a difference. */
export class ArrivalCheck {
  /** Milliseconds by which it has lengthened the blackout. */
  tookMs = 0;
  readonly #arrival: ArrivalToCheck;

  constructor(arrival: ArrivalToCheck) {
    this.#arrival = arrival;
  }

  async files(): Promise<void> {
    await this.#step("verify the files", () => verifyFiles(this.#arrival, this.#arrival.digests));
  }

  async memory(pids: readonly number[]): Promise<void> {
    const { digests, fill, progress, signal } = this.#arrival;
    await this.#step("put all memory in place for the verification", () => untilAborted(fill(), signal));
    await this.#step("verify the memory", () => verifyMemory(this.#arrival, digests, pids));
    progress.figures({ verified: true, verifyMs: this.tookMs });
  }

  async #step(name: string, work: () => Promise<void>): Promise<void> {
    const beganAt = performance.now();
    await work();
    this.tookMs += performance.now() - beganAt;
    this.#arrival.progress.stepDone(name);
  }
}
