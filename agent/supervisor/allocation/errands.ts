/** Runs errands as steps of a container, when it has nothing else to do. */

import { GodwitError } from "../../../shared/error.ts";
import type { Errand } from "../../model/errand.ts";
import type { RecordedContainer } from "./container.ts";

/** Longest freeze of a container that has no blackout budget. */
export const LONGEST_FREEZE_MS = 10_000;
/** Placeholder for the migration id in the record of a container that is frozen for an errand. */
const ERRAND = "errand";

interface Asked {
  readonly errand: Errand;
  readonly signal: AbortSignal;
  readonly done: PromiseWithResolvers<number>;
}

export class Errands {
  readonly #container: RecordedContainer;
  readonly #waiting: Asked[] = [];

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  get isAsked(): boolean {
    return this.#waiting.length > 0;
  }

  /** Resolves with the milliseconds for which the container was frozen. */
  ask(errand: Errand, signal: AbortSignal): Promise<number> {
    const done = Promise.withResolvers<number>();
    this.#waiting.push({ errand, signal, done });
    return done.promise;
  }

  refuseAll(why: string): void {
    for (const { done } of this.#waiting.splice(0)) done.reject(new GodwitError("refused", why));
  }

  async take(step: AbortSignal): Promise<void> {
    const asked = this.#waiting.shift();
    if (asked !== undefined) await this.#run(asked, step).then(asked.done.resolve, asked.done.reject);
  }

  async #run(asked: Asked, step: AbortSignal): Promise<number> {
    const { host, record, runtime } = this.#container;
    const running = record?.status.kind === "running" ? record.status : undefined;
    const limitMs = record?.spec.blackoutBudgetMs || LONGEST_FREEZE_MS;
    const late = new AbortController();
    const signal = AbortSignal.any([step, asked.signal, late.signal]);
    using undo = new DisposableStack();
    let frozenAtMs: number | undefined;
    const freeze = async (): Promise<void> => {
      if (running === undefined) return;
      signal.throwIfAborted();
      const { init, startedAtMs } = running;
      this.#container.setStatus({ kind: "frozen", init, startedAtMs, migrationId: ERRAND, sent: "no" });
      undo.defer(() => {
        // After other orders or a lost lease, the next step decides whether this copy may run again.
        if (step.aborted || host.fence.isClosed) return;
        this.#container.thaw();
        this.#container.found(running);
      });
      const why = `it would be frozen for more than ${limitMs} ms; stop it first, or raise its blackout budget`;
      const timer = setTimeout(() => late.abort(new GodwitError("refused", why)), limitMs);
      undo.defer(() => clearTimeout(timer));
      frozenAtMs = performance.now();
      await runtime.cgroup.freeze(signal);
    };
    await asked.errand({ signal, freeze, processes: () => (running ? runtime.cgroup.processes() : []) });
    step.throwIfAborted();
    return frozenAtMs === undefined ? 0 : performance.now() - frozenAtMs;
  }
}
