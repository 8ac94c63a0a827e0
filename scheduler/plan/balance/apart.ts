/**
 * Separates containers of one service that came together on one node when another node was lost or drained:
 * the failure of a single host would take them all. Uses live moves, one per service at a time, once the
 * containers have been together for a while.
 */

import { MigrationState, type Command, type Container } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { settingsAtMsOf } from "../../state/rules/balancing.ts";
import { isAvailable } from "../../state/availability.ts";
import { nameOf, nextEpoch, type Cluster } from "../../state/cluster.ts";
import { command } from "../../state/command.ts";
import { findTarget, stayCheck, usualMode } from "../movable.ts";
import { MoveLimits } from "../move-limits.ts";
import type { ObservedMoves } from "../observed-cluster.ts";
import { PlannedUse } from "../placement/choose-node.ts";
import { movesAsGroup } from "../../state/group-move.ts";
import { isAsleep } from "../../state/sleep.ts";

const APART = "spread";

/**
 * How long containers must be together before they are separated. Gives an operator who drained a node or
 * brought it back the time to restore the placement.
 */
const HOLD_MS = 60_000;
/** Number of containers looked at in one round; the next round continues with the next service. */
const LOOKED_AT = 5_000;
/** After this many failed attempts to separate it from the others, a container stays where it is. */
const ATTEMPTS = 3;

export interface ApartOptions {
  readonly cluster: Cluster;
  readonly seen: ObservedMoves;
  readonly nowMs: number;
  readonly budgetOf: (container: Container) => number;
}

/**
 * Remembers since when containers of each service have been together. A new leader starts without that
 * knowledge.
 */
export class ApartPlanner {
  #services: Iterator<string> = [].values();
  readonly #crowdedSinceMs = new Map<string, number>();

  plan(options: ApartOptions, newId: () => string): Command[] {
    const { cluster, nowMs } = options;
    const { draining, ofService, returning } = cluster.index;
    if (draining.size + returning.size > 0) {
      this.#crowdedSinceMs.clear();
      return [];
    }
    const commands: Command[] = [];
    const limits = new MoveLimits(cluster);
    let left = Math.min(LOOKED_AT, cluster.index.idByName.size);
    for (let isFirst = true; left > 0;) {
      const { done, value: service } = this.#services.next();
      if (done === true) {
        if (!isFirst) break;
        isFirst = false;
        this.#services = ofService.keys();
        for (const name of this.#crowdedSinceMs.keys())
          if (!ofService.has(name)) this.#crowdedSinceMs.delete(name);
        continue;
      }
      left -= ofService.get(service)?.size ?? 0;
      const container = crowded(cluster, service);
      if (container === undefined) {
        this.#crowdedSinceMs.delete(service);
        continue;
      }
      const sinceMs = this.#crowdedSinceMs.get(service) ?? nowMs;
      this.#crowdedSinceMs.set(service, sinceMs);
      if (nowMs - sinceMs < HOLD_MS) continue;
      // Whether this move succeeds or not, the next container of the service waits for the full time again.
      this.#crowdedSinceMs.delete(service);
      const move = moveApart(options, container, limits, newId);
      if (move !== undefined) commands.push(move);
    }
    return commands;
  }
}

/**
 * Returns one of the service's containers on the node that has most of them. Undefined when no two are
 * together, or while the service is being changed.
 */
const crowded = (cluster: Cluster, service: string): Container | undefined => {
  const { index, state } = cluster;
  const byNode = new Map<string, Container[]>();
  let most: Container[] = [];
  for (const id of index.ofService.get(service) ?? []) {
    const container = state.containers[id];
    if (container === undefined) continue;
    if (container.migrationId !== "" || !isAvailable(cluster, container)) return undefined;
    if (container.serviceRevision !== state.services[service]?.revision) return undefined;
    const node = container.allocation?.node ?? "";
    const there = byNode.get(node) ?? [];
    there.push(container);
    byNode.set(node, there);
    if (there.length > most.length) most = there;
  }
  return most.length < 2 ? undefined : most.toSorted((a, b) => (nameOf(a) < nameOf(b) ? 1 : -1))[0];
};

const failuresOf = ({ index, state }: Cluster, { id }: Container): number =>
  index.ended.filter((ended) => {
    const migration = state.migrations[ended];
    return (
      migration?.containerId === id &&
      migration.reason === APART &&
      migration.state === MigrationState.ABORTED
    );
  }).length;

const moveApart = (
  { budgetOf, cluster, seen }: ApartOptions,
  container: Container,
  limits: MoveLimits,
  newId: () => string,
): Command | undefined => {
  const planned = new PlannedUse(cluster);
  const from = container.allocation?.node ?? "";
  const rank = planned.crowds.rankFor(container);
  const crowdOn = (name: string): number => {
    const node = cluster.state.nodes[name];
    return node === undefined ? Infinity : (rank?.of(name, node) ?? 0);
  };
  if (rank === undefined || crowdOn(from) <= rank.least()) return undefined;
  if (
    isAsleep(container) ||
    usualMode(container) === MigrationMode.COLD ||
    failuresOf(cluster, container) >= ATTEMPTS
  )
    return undefined;
  if (movesAsGroup(cluster, container) || stayCheck(cluster, seen, container, false) !== undefined)
    return undefined;
  const to = findTarget(cluster, seen, container, { planned });
  if (to === undefined || crowdOn(to) >= crowdOn(from) || !limits.allows(from, to, 0)) return undefined;
  limits.add(from, to);
  return command("migrationStarted", {
    id: newId(),
    containerId: container.id,
    from,
    to,
    epoch: nextEpoch(container),
    mode: MigrationMode.AUTO,
    blackoutBudgetMs: budgetOf(container),
    drainId: "",
    bandwidthBytesPerSecond: 0,
    reason: APART,
    settingsAtMs: settingsAtMsOf(cluster),
  });
};
