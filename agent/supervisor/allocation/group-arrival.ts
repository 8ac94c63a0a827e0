/**
 * Keeps containers that share volumes in step if their arrival is interrupted after the switch. A dump fits the volumes
 * only as they were in the freeze, with no lock taken since. So none of them runs before all are restored again.
 */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { type DesiredAllocation, type MigrationOrder, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import type { Step } from "../../model/next-step.ts";
import type { Gathering } from "../../volumes/gathering.ts";
import type { RecordedContainer } from "./container.ts";

/** Timeout of the wait for the group, because a container that was removed meanwhile never arrives. */
const WAITS_MS = 60_000;

export class GroupArrival {
  readonly #container: RecordedContainer;
  #move: { readonly order: MigrationOrder; readonly gathering: Gathering } | undefined;

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** Call this before each step. It tells the others whether they have to wait for this container. */
  follow(desired: DesiredAllocation | undefined, next: Step): void {
    const order = desired?.role === Role.OWNER ? desired.migration : undefined;
    const gathering = order && this.#container.host.volumes.gatheringOf(order);
    this.#move = order && gathering && { order, gathering };
    if (order === undefined || gathering === undefined) return;
    const kind = this.#container.status?.kind;
    const hasRun = kind === "running" || (kind === "stopped" && order.stoppedWith === undefined);
    gathering.hasRun ||= hasRun || order.groupHasRun === true;
    // While the host is fenced, there is no next step, but the container may still have to be restored.
    if (next.kind !== "resume" && !this.#container.host.fence.isClosed) gathering.reach(order.id, "restored");
  }

  /** Whether another container of the group has run, so that this one's dump must not be resumed. */
  get isOvertaken(): boolean {
    return this.#move?.gathering.hasRun === true;
  }

  /** Waits until the others of the group are restored too, or will not be. */
  async awaitOthers(signal: AbortSignal): Promise<void> {
    if (this.#move === undefined || this.isOvertaken) return;
    const { gathering, order } = this.#move;
    const over = new AbortController();
    const waiting = AbortSignal.any([signal, over.signal]);
    await Promise.race([
      gathering.meet(order.id, "restored", waiting),
      delay(WAITS_MS, undefined, { signal: waiting }),
    ]).finally(() => over.abort());
  }

  /** Like `awaitOthers`, for a container that is restored again and about to run. */
  async mayResume(signal: AbortSignal): Promise<void> {
    await this.awaitOthers(signal);
    if (this.isOvertaken) throw new GodwitError("refused", OVERTAKEN);
  }
}

export const OVERTAKEN =
  "its move was interrupted, and a container that shares a volume with it has run since";
