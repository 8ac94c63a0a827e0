/** Accepts calls where this scheduler leads. Where it does not, it refuses them and says where the leader is. */

import { GodwitError } from "../../shared/error.ts";
import type { Scheduler } from "../../scheduler/mod.ts";

/** How long a call waits for the log to say who leads, in milliseconds. */
const CONFIRM_MS = 5_000;

type Asked = Pick<Scheduler, "changes" | "confirm" | "id" | "leads" | "schedulers">;

export class LeaderGate {
  readonly #scheduler: Asked;
  readonly #confirmMs: number;
  /** Aborts when this scheduler no longer leads. */
  #term: AbortController | undefined;
  /** Resolves after `stopping` has aborted. */
  readonly watching: Promise<void>;

  constructor(scheduler: Asked, stopping: AbortSignal, confirmMs = CONFIRM_MS) {
    this.#scheduler = scheduler;
    this.#confirmMs = confirmMs;
    this.watching = this.#watch(stopping);
  }

  /** Aborts when this scheduler no longer leads, with the error that says where to continue. */
  get term(): AbortSignal {
    return (this.#term ??= new AbortController()).signal;
  }

  /**
   * Throws when another scheduler leads, as far as this one knows. That is enough for a change, because the log
   * makes the final decision about it.
   */
  look(): void {
    if (!this.#scheduler.leads) throw this.#refusal();
  }

  /** Resolves when it is certain that this scheduler's knowledge was up to date when the call came. */
  async enter(signal: AbortSignal): Promise<void> {
    this.look();
    const { promise: ended, reject } = Promise.withResolvers<never>();
    const onAbort = (): void => reject(GodwitError.from(signal.reason, "cancelled"));
    const timeout = (): void =>
      reject(
        new GodwitError(
          "unavailable",
          `this scheduler could not confirm within ${this.#confirmMs / 1000} s that it still leads; check nats-server and try again`,
        ),
      );
    const timer = setTimeout(timeout, this.#confirmMs);
    signal.addEventListener("abort", onAbort, { once: true });
    if (signal.aborted) onAbort();
    try {
      await Promise.race([this.#scheduler.confirm(), ended]);
    } catch (error) {
      if (!this.#scheduler.leads) throw this.#refusal();
      throw error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", onAbort);
    }
  }

  async #watch(stopping: AbortSignal): Promise<void> {
    for await (const _ of this.#scheduler.changes(stopping)) {
      if (this.#scheduler.leads || this.#term === undefined) continue;
      this.#term.abort(this.#refusal());
      this.#term = undefined;
    }
  }

  #refusal(): GodwitError {
    const { id } = this.#scheduler;
    const leader = this.#scheduler.schedulers().find((one) => one.role === "leader" && one.id !== id);
    const where =
      leader === undefined || leader.addresses.length === 0 ? "" : ` at ${leader.addresses.join()}`;
    return new GodwitError(
      "unavailable",
      leader === undefined
        ? `scheduler ${id} is a standby, and no leader is known; try again in a moment`
        : `scheduler ${id} is a standby; the leader is ${leader.id}${where}`,
      { elsewhere: leader?.addresses ?? [] },
    );
  }
}
