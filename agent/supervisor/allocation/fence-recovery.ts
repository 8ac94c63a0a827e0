/** Decides what becomes of a container when the host's fence is lifted. */

import { GodwitError } from "../../../shared/error.ts";
import { mayResumeAlone } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";
import type { CurrentStep } from "./current-step.ts";

export interface Verdicts {
  /** Whether the container belongs to this host, by the present orders. */
  readonly isOurs: () => boolean;
  /** Whether the next step will remove the copy on this host. */
  readonly isToGo: () => boolean;
}

/** Links a container's allocation to the host's fence, which freezes all containers when the lease ends. */
export class FenceRecovery {
  readonly #container: RecordedContainer;
  readonly #currentStep: CurrentStep;
  readonly #verdicts: Verdicts;

  constructor(container: RecordedContainer, currentStep: CurrentStep, verdicts: Verdicts) {
    this.#container = container;
    this.#currentStep = currentStep;
    this.#verdicts = verdicts;
  }

  /**
   * Call this before the fence is lifted. Takes the container off the network if it belongs to another
   * host by now.
   */
  async unplugUnlessOurs(): Promise<void> {
    const { record, runtime } = this.#container;
    if (this.#verdicts.isOurs() || record === undefined || record.status.kind === "stopped") return;
    try {
      (await runtime.plug(record)).unplug();
    } catch (error) {
      this.#container.logger.info({ err: error }, "the container had no network link to remove");
    }
  }

  /** Call this when the fence has been lifted. Returns whether the container runs again. */
  resume(): boolean {
    const { status } = this.#container;
    const isOurs = this.#verdicts.isOurs();
    const isUnsent = status?.kind === "running" || (status?.kind === "frozen" && mayResumeAlone(status));
    // The processes that a sleep has left must never run again. The two steps kill them before they need the cgroup.
    if (status?.kind === "asleep" && !["prepare-wake", "wake"].includes(this.#currentStep.step.kind))
      return false;
    if (this.#currentStep.freezes && isUnsent) this.#endCopy();
    // A container that is frozen for a move may be thawed only by the step that froze it.
    else if (isOurs && !this.#currentStep.freezes && status?.kind !== "frozen") this.#container.thaw();
    return isOurs && status?.kind === "running";
  }

  /** Thaws a container that stayed frozen because an agent died while it was lifting the fence or thawing. */
  thawIfHeld(): void {
    const { host, runtime, status } = this.#container;
    if (host.fence.isClosed || status?.kind !== "running") return;
    if (this.#verdicts.isOurs() && runtime.cgroup.isFreezingOrFrozen()) this.#container.thaw();
  }

  /**
   * Aborts a copy during which the lease expired. CRIU may have thawed the tasks to stop them one by one, and is then
   * stuck waiting for frozen tasks, because each container's own cgroup was frozen before the host's fence was lifted.
   * The copy is aborted, so nobody receives this dump.
   */
  #endCopy(): void {
    const { cgroup } = this.#container.runtime;
    this.#currentStep.abort(new GodwitError("unavailable", "the host's lease ended during the move"));
    if (this.#verdicts.isOurs()) this.#container.thaw();
    else if (this.#verdicts.isToGo())
      cgroup.killAll().catch((error: unknown) => {
        this.#container.logger.error(
          { err: error },
          "could not kill the copy of a container that now belongs to another host",
        );
      });
  }
}
