/** The step that an allocation is taking, and how changed orders reach it. */

import { quietResolvers } from "../../../shared/async/quiet-resolvers.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type DesiredAllocation, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { freezes, interruption, type Step } from "../../model/next-step.ts";

/** Aborts a step when it is no longer ordered, and signals the switch to a step that waits for it. */
export class CurrentStep {
  #step: Step = { kind: "none" };
  #abort = new AbortController();
  #commit = quietResolvers();

  get step(): Step {
    return this.#step;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get freezes(): boolean {
    return freezes(this.#step);
  }

  begin(step: Step): void {
    this.#step = step;
    this.#abort = new AbortController();
    this.#commit = quietResolvers();
  }

  end(): void {
    this.#step = { kind: "none" };
  }

  follow(desired: DesiredAllocation | undefined): void {
    const change = interruption(this.#step, desired);
    if (change === "commit") this.#commit.resolve();
    if (change === "abort" && !this.#abort.signal.aborted)
      this.giveUp(new GodwitError("cancelled", "the leader no longer orders this step"));
  }

  /** Aborts the step, but not the wait for the switch, which may still come. */
  abort(reason: GodwitError): void {
    this.#abort.abort(reason);
  }

  giveUp(reason: GodwitError): void {
    this.#abort.abort(reason);
    this.#commit.reject(reason);
  }

  /** Resolves when the log has given the container to this host. */
  switched(desired: DesiredAllocation | undefined): Promise<void> {
    if (desired?.role === Role.OWNER && desired.migration?.switched === true) return Promise.resolve();
    return this.#commit.promise;
  }
}
