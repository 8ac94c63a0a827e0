/** Notices that a container is held up for too long, and ends a step that keeps it from being stopped. */

import { GodwitError } from "../../../shared/error.ts";
import type { DesiredAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import { isKilled } from "../../model/next-step.ts";
import { holdupOf, type Situation, stopPatienceMs } from "../../model/overdue.ts";
import { sleepOf } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";
import type { CurrentStep } from "./current-step.ts";

/** An aborted step has this long to undo its work, after which the container can still get its stop signal. */
const UNDO_MS = 5_000;

export class Watchdog {
  /** Why the last step has failed; undefined if it has not. */
  failure: string | undefined;
  /** Says what has lasted too long, and why. It completes a sentence that begins with the container's name. */
  overdue: string | undefined;
  readonly #container: RecordedContainer;
  readonly #currentStep: CurrentStep;
  readonly #heldUp = new Stopwatch();
  readonly #stopWaits = new Stopwatch();
  #isEnding = false;

  constructor(container: RecordedContainer, currentStep: CurrentStep) {
    this.#container = container;
    this.#currentStep = currentStep;
  }

  /** Call this regularly, once a leader has sent orders. */
  look(desired: DesiredAllocation | undefined): void {
    const situation = this.#situation(desired);
    const holdup = situation && holdupOf(situation);
    // The timeout restarts when a queued wake begins.
    const isWaking = situation?.record.status.kind === "waking";
    const heldUpMs = this.#heldUp.read(holdup && `${holdup.condition} ${isWaking}`);
    const overdue =
      holdup && heldUpMs >= holdup.patienceMs
        ? `has been ${holdup.condition} for too long: ${holdup.reason}`
        : undefined;
    if (overdue !== undefined && overdue !== this.overdue)
      this.#container.logger.warn(`the container ${overdue}`);
    this.overdue = overdue;

    const patienceMs = situation && stopPatienceMs(situation);
    const waitedMs = this.#stopWaits.read(patienceMs === undefined ? undefined : isWaking);
    if (situation === undefined || patienceMs === undefined || waitedMs < patienceMs) return;
    // The restore of a move is not aborted: it must count as failed, so that the source gets the container back.
    if (!["receive", "resume"].includes(situation.step.kind))
      this.#currentStep.abort(
        new GodwitError("deadline", "it took too long, and the container is being stopped"),
      );
    if (waitedMs >= patienceMs + UNDO_MS && !this.#isEnding) void this.#end(situation);
  }

  #situation(desired: DesiredAllocation | undefined): Situation | undefined {
    const { host, record, runtime } = this.#container;
    // A closed fence freezes everything on purpose, and has a warning of its own.
    if (record === undefined || host.fence.isClosed) return undefined;
    return {
      record,
      desired,
      step: this.#currentStep.step,
      isFrozen: record.status.kind === "running" && runtime.cgroup.isFreezingOrFrozen(),
      failure: this.failure,
      startStage: runtime.startStage,
      memoryBytes: () => sleepOf(record.status)?.memoryBytes ?? runtime.cgroup.ownMemoryBytes() ?? 0,
    };
  }

  async #end({ desired, record, step }: Situation): Promise<void> {
    const { logger, runtime } = this.#container;
    logger.warn({ step: step.kind }, "a step holds up the stop; ending the container's processes");
    this.#isEnding = true;
    this.#container.endedBecause = `stopped by force: its step "${step.kind}" did not end`;
    try {
      if (record.status.kind === "running" && desired !== undefined && !isKilled(desired))
        await runtime.askToEnd(record, record.status.init, new AbortController().signal);
      // The step may have ended during the grace period, and the container may have been started again.
      if (this.#currentStep.step === step) await runtime.kill();
    } catch (error) {
      this.failure = GodwitError.from(error).message;
    } finally {
      this.#isEnding = false;
    }
  }
}

class Stopwatch {
  #state: unknown;
  #sinceMs = 0;

  /** Returns for how many milliseconds this has been called with the same state. */
  read(state: unknown): number {
    if (state !== this.#state) [this.#state, this.#sinceMs] = [state, performance.now()];
    return performance.now() - this.#sinceMs;
  }
}
