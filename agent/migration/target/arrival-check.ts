/** The target's part in the verification of a copy. */

import type { Logger } from "pino";

import type { Digests } from "../../../proto/gen/godwit/v1/stream.ts";
import type { MigrationProgress } from "../progress.ts";
import { untilAborted } from "../until-aborted.ts";
import { type Verified, verifyFiles, verifyMemory, takePortrait } from "../verify/verification.ts";
import { stateDifferences } from "../verify/state/facts.ts";
import { GodwitError } from "../../../shared/error.ts";
import { VERIFICATION_FAILED } from "../../../proto/contract/verification.ts";

export const STATE_DIFFERS = "the verification has found differences in the kernel's state";
const MAX_LOGGED = 20;

export interface ArrivalToCheck extends Verified {
  readonly digests: Digests;
  readonly logger: Logger;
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
  }

  /** A checkpoint or a sleeper has no source to go back to, and is better off with a difference than without its memory. */
  async state(initPid: number, from: "move" | "checkpoint" | "sleep"): Promise<void> {
    const { digests, logger, progress } = this.#arrival;
    let differences: string[] = [];
    if (Object.keys(digests.state).length > 0)
      await this.#timed(async () => {
        differences = stateDifferences(
          digests.state,
          await takePortrait(this.#arrival, initPid, from === "checkpoint"),
        );
      });
    progress.figures({ verified: differences.length === 0, verifyMs: this.tookMs });
    if (differences.length === 0) return;
    logger.error(
      { name: this.#arrival.spec.name, from, differences: differences.slice(0, MAX_LOGGED) },
      STATE_DIFFERS,
    );
    if (from === "move") throw new GodwitError("corrupt", `${VERIFICATION_FAILED}: ${differences[0]}`);
  }

  async #timed(work: () => Promise<void>): Promise<void> {
    const beganAt = performance.now();
    await work();
    this.tookMs += performance.now() - beganAt;
  }
}
