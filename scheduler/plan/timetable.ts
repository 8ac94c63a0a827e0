/**
 * Divides the time that a node has left after a notice. Containers are booked in order of importance, and one after
 * the other, because they share the host's link. Pure.
 *
 * Each round makes a new timetable, so a container's mode depends on the time that is left when its turn comes.
 */

import { savingReserveMs, cannotBeSaved } from "../../proto/contract/leaving.ts";
import { stopGraceMs } from "../../proto/contract/stop-grace.ts";
import type { Leaving, MoveTimes } from "../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../proto/contract/stop-and-copy.ts";
import { formatSeconds } from "../model/quantity.ts";
import type { Cluster } from "../state/cluster.ts";
import { priorityOf } from "../state/placement-index.ts";
import { sharersOf } from "../state/sharing.ts";
import { isAsleep } from "../state/sleep.ts";
import { observedOn, type ObservedNodes } from "./observed-cluster.ts";

/**
 * Safety factors for forecasts. Post-copy has the largest, because the container is lost if its source goes down
 * before the end. CHECKPOINT means a checkpoint on other nodes.
 */
const MARGINS: Partial<Record<MigrationMode, number>> = {
  [MigrationMode.POSTCOPY]: 2,
  [STOP_AND_COPY]: 1.5,
};
const USUAL_MARGIN = 1.25;
/** Assumed fixed time and copy rate for a container without a forecast. */
const GUESS = { firstMs: 2_000, bytesPerMs: 50_000 };
/** A running move is assumed to need at least this share of its forecast more, even when it is overdue. */
const OVERDUE_SHARE = 0.25;
/** Checkpoints are begun this long before the last moment, because they have to be ordered and recorded. */
const CHECKPOINT_LEAD_MS = 5_000;

/** Sorts by priority. Among equals, those that are awake come first, and then the older ones. */
export const byImportance = (a: Container, b: Container): number =>
  priorityOf(b) - priorityOf(a) ||
  Number(isAsleep(a)) - Number(isAsleep(b)) ||
  a.createdAtMs - b.createdAtMs ||
  (a.id < b.id ? -1 : 1);

export class Timetable {
  readonly #cluster: Cluster;
  readonly #seen: ObservedNodes;
  readonly #forecasts: ReadonlyMap<string, MoveTimes>;
  readonly #leftMs: number;
  readonly #totalMs: number;
  /** The containers that run on the node and are not booked for a move. The host needs time to save them. */
  readonly #staying = new Set<string>();
  readonly #unsavable: Container[] = [];
  #stayingBytes = 0;
  #bookedMs = 0;
  #checkpointsMs = 0;
  /** The time from now until each booked container has moved, by its id. */
  readonly expectedMs = new Map<string, number>();

  constructor(cluster: Cluster, seen: ObservedNodes, node: string, leaving: Leaving, nowMs: number) {
    const { index, state } = cluster;
    this.#cluster = cluster;
    this.#seen = seen;
    this.#forecasts = new Map(leaving.notice?.forecasts.map((one) => [one.containerId, one]));
    this.#leftMs = leaving.goneAtMs - nowMs;
    this.#totalMs = leaving.goneAtMs - leaving.startedAtMs;
    for (const id of [...(index.onNode.get(node) ?? []), ...(index.leaving.get(node) ?? [])]) {
      const container = state.containers[id];
      if (container === undefined) continue;
      const migration = state.migrations[container.migrationId];
      if (migration?.from === node) {
        const wholeMs = this.#msOf(container, migration.mode);
        this.#bookedMs += Math.max(wholeMs - (nowMs - migration.startedAtMs), wholeMs * OVERDUE_SHARE);
        this.expectedMs.set(id, this.#bookedMs);
      } else if (container.allocation?.state === AllocationState.RUNNING) {
        this.#staying.add(id);
        if (cannotBeSaved(container.spec, observedOn(seen.nodes.get(node), id)?.blockers))
          this.#unsavable.push(container);
        this.#stayingBytes += this.#memoryOf(container);
      }
    }
  }

  #memoryOf({ allocation, id }: Container): number {
    const observed = observedOn(this.#seen.nodes.get(allocation?.node ?? ""), id);
    return allocation?.asleep?.diskBytes ?? observed?.memoryBytes ?? 0;
  }

  #msOf(container: Container, mode: MigrationMode): number {
    const forecast = this.#forecasts.get(container.id);
    const onePassMs = forecast?.onePassMs || GUESS.firstMs + this.#memoryOf(container) / GUESS.bytesPerMs;
    if (isAsleep(container)) return onePassMs;
    if (mode === MigrationMode.COLD) return forecast?.coldMs ?? GUESS.firstMs + stopGraceMs(container.spec);
    return (mode === MigrationMode.PRECOPY && forecast?.precopyMs) || onePassMs;
  }

  /** The time that is neither booked nor needed for saving. */
  get #freeMs(): number {
    const graceMs = Math.max(
      0,
      ...this.#unsavable.filter(({ id }) => this.#staying.has(id)).map(({ spec }) => stopGraceMs(spec)),
    );
    const staying = { containers: this.#staying.size, memoryBytes: this.#stayingBytes, graceMs };
    return this.#leftMs - savingReserveMs(staying, this.#totalMs) - this.#bookedMs;
  }

  /** Says why the container cannot go in this mode, with those that share its volumes; undefined means that it can. */
  obstacle(container: Container, mode: MigrationMode): string | undefined {
    if (mode === MigrationMode.PRECOPY && this.#forecasts.get(container.id)?.precopyMs === 0)
      return "a pre-copy move would exceed its blackout budget";
    const group = [container, ...sharersOf(this.#cluster, container)];
    const neededMs =
      group.reduce((sum, one) => sum + this.#msOf(one, mode), 0) * (MARGINS[mode] ?? USUAL_MARGIN);
    const freeMs = Math.max(0, this.#freeMs);
    return neededMs <= freeMs
      ? undefined
      : `it needs up to ${formatSeconds(neededMs)}, and ${formatSeconds(freeMs)} are left for it`;
  }

  bookMove(container: Container, mode: MigrationMode): void {
    this.#bookedMs += this.#msOf(container, mode);
    this.expectedMs.set(container.id, this.#bookedMs);
    if (this.#staying.delete(container.id)) this.#stayingBytes -= this.#memoryOf(container);
  }

  bookCheckpoint(container: Container): void {
    const ms = this.#msOf(container, STOP_AND_COPY);
    this.#bookedMs += ms;
    this.#checkpointsMs += ms;
  }

  /** Checkpoints are taken late, because what a container does after its checkpoint may be lost. */
  get areCheckpointsDue(): boolean {
    return this.#freeMs <= this.#checkpointsMs + CHECKPOINT_LEAD_MS;
  }
}
