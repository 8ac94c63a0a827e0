/**
 * Freezes a container briefly while its volumes are snapshotted. Unlike an errand, this is not a step: it happens every
 * few seconds, also during a move. The record is not changed either: after a crash, the next agent thaws a container
 * that is frozen although its record says "running".
 */

import { GodwitError } from "../../../shared/error.ts";
import { withDeadline } from "../../../shared/async/deadline.ts";
import type { RecordedContainer } from "./container.ts";
import { LONGEST_FREEZE_MS } from "./errands.ts";

export class BriefFreeze {
  readonly #container: RecordedContainer;
  readonly #isOurs: () => boolean;
  /** Resolves when the present freeze is over; undefined if there is none. No step begins until then. */
  over: Promise<unknown> | undefined;

  constructor(container: RecordedContainer, isOurs: () => boolean) {
    this.#container = container;
    this.#isOurs = isOurs;
  }

  /** Throws if the container was thawed while `work` ran. `work` has always ended when this returns or throws. */
  async around(work: () => Promise<void>): Promise<void> {
    while (this.over !== undefined) await this.over;
    const done = this.#run(work).finally(() => (this.over = undefined));
    this.over = done.catch(() => undefined);
    await done;
  }

  async #run(work: () => Promise<void>): Promise<void> {
    const { host, record, runtime, status } = this.#container;
    if (status?.kind !== "running" && runtime.cgroup.processes().length === 0) return await work();
    const isLeftAlone = (): boolean => this.#container.status?.kind === "running" && !host.fence.isClosed;
    if (!isLeftAlone()) throw new GodwitError("unavailable", "its container is frozen for something else");
    const limitMs = record?.spec.blackoutBudgetMs || LONGEST_FREEZE_MS;
    let working: Promise<void> | undefined;
    let wasStill = false;
    try {
      await runtime.cgroup.freeze(AbortSignal.timeout(limitMs));
      const isDone = await withDeadline(
        (working = work()).then(() => true),
        limitMs,
      );
      if (isDone === undefined)
        throw new GodwitError("deadline", `its container would be frozen for more than ${limitMs} ms`);
      wasStill = isLeftAlone() && runtime.cgroup.isFrozen();
    } finally {
      // Otherwise a move or the fence has taken the container over, and decides whether it runs again.
      if (isLeftAlone() && this.#isOurs()) this.#container.thaw();
      await working?.catch(() => undefined);
    }
    if (!wasStill) throw new GodwitError("unavailable", "its container ran while the snapshots were taken");
  }
}
