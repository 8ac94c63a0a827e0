/**
 * Finds out which containers would have to leave which node to make room for a more important one. Pure
 * functions.
 */

import { MigrationState, type Container, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, PreemptionPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { labelText } from "../../model/labels.ts";
import { portsOverlap } from "../../../proto/settings/check/placement.ts";
import { hasRoom } from "../../state/capacity.ts";
import { limitsOf, roomOf, type Cluster, type NodeUse } from "../../state/cluster.ts";
import { isResting, needsItsFiles } from "../../state/failover.ts";
import { demandOf, hasLabel, NO_CONTAINERS, repels, type Demand } from "../../state/fit/demand.ts";
import { filtersFor, firstBlocking, lastingFiltersFor, spotOf } from "../../state/fit/fit.ts";
import { priorityOf } from "../../state/placement-index.ts";
import { whyOnlyOnce } from "../../state/run-once.ts";
import { isAsleep } from "../../state/sleep.ts";
import { disruptionCheck, PlannedDisruptions } from "../disruption.ts";
import { findTarget, stayCheck, usualMode } from "../movable.ts";
import type { ObservedMoves } from "../observed-cluster.ts";
import type { PlannedUse } from "./planned-use.ts";
import { pinOf } from "./waiting-room.ts";
import { movesAsGroup } from "../../state/group-move.ts";

export interface RoomPlan {
  readonly node: string;
  /** Containers to be moved while they run. */
  readonly moves: readonly { readonly container: Container; readonly to: string }[];
  /** Containers to be stopped, because they cannot be moved and may be stopped. */
  readonly stops: readonly Container[];
}

export interface RoomOptions {
  readonly planned: PlannedUse;
  readonly disruptions: PlannedDisruptions;
  /** Ids of containers that already leave for another container in this round. */
  readonly leaving?: ReadonlySet<string>;
  /** Index of the node to begin with, of all nodes in the order of the state. */
  readonly from?: number;
  /** Containers of the same priority may be moved live, too. */
  readonly movesEquals?: boolean;
}

/** Number of nodes looked at in one call; the next call continues after them. */
export const NODES_LOOKED_AT = 512;
/** Number of nodes for which move targets are sought. */
const NODES_TRIED = 8;
/** Number of containers per node for which move targets are sought. */
const VICTIMS_TRIED = 32;
/** After this many failed moves, a container is no longer moved out of the way of the same other one. */
const MOVE_ATTEMPTS = 2;

/** Whether the container has to give way to one of this priority. */
const yields = (cluster: Cluster, victim: Container, priority: number): boolean =>
  priorityOf(victim) < priority &&
  victim.spec?.preemption !== PreemptionPolicy.NEVER &&
  victim.migrationId === "" &&
  !victim.removing &&
  !cluster.index.placement.preempted.has(victim.id);

/** Whether the two containers cannot be on the same node, however much room there is. */
const conflict = (one: Container, other: Container): boolean => {
  if (one.spec?.ports.some((port) => other.spec?.ports.some((taken) => portsOverlap(taken, port))))
    return true;
  const repelled = (a: Container, b: Container): boolean =>
    (a.spec?.antiAffinity.length ?? 0) > 0 &&
    Object.entries(b.spec?.labels ?? {}).some(([key, value]) => repels(a, labelText(key, value)));
  return repelled(one, other) || repelled(other, one);
};

const without = (
  use: Readonly<NodeUse>,
  leaving: Iterable<Container>,
  leavesFiles: (container: Container) => boolean = () => false,
): NodeUse => {
  const rest = { ...use };
  for (const container of leaving) {
    const limits = roomOf(container);
    rest.memoryBytes -= limits.memoryBytes;
    rest.cpuMillis -= limits.cpuMillis;
    rest.pids -= limits.pids;
    if (!leavesFiles(container)) rest.diskBytes -= limits.diskBytes;
    rest.containers -= 1;
  }
  return rest;
};

/** Sorts the least important first. Among equals the larger come first, so that few have to leave. */
const byImportance = (a: Container, b: Container): number =>
  priorityOf(a) - priorityOf(b) ||
  limitsOf(b).memoryBytes - limitsOf(a).memoryBytes ||
  limitsOf(b).cpuMillis - limitsOf(a).cpuMillis ||
  (a.id < b.id ? -1 : 1);

interface Site {
  readonly name: string;
  readonly node: Node;
  readonly use: Readonly<NodeUse>;
  /** All containers that are on the node, come to it or have not quite left it. */
  readonly here: readonly Container[];
  /** Containers that have to leave, however much room there is: they must not be beside the new one. */
  readonly inTheWay: readonly Container[];
  /** Other containers that could leave. */
  readonly others: readonly Container[];
}

const containersAt = (cluster: Cluster, name: string): Container[] => {
  const { index, state } = cluster;
  return [index.onNode, index.arriving, index.leaving].flatMap((map) =>
    [...(map.get(name) ?? [])].flatMap((id) => {
      const container = state.containers[id];
      return container === undefined || isResting(container) ? [] : container;
    }),
  );
};

/** Returns undefined when the container would not fit even if all that yield to it were gone. */
const siteOf = (
  cluster: Cluster,
  demand: Demand,
  name: string,
  node: Node,
  { leaving, movesEquals = false, planned }: RoomOptions,
): Site | undefined => {
  const { container, limits } = demand;
  // A container that is planned for this node in this round may be in the way. Leave the node to the next
  // round, when that placement is in the log.
  if (planned.containersOn(name).some((other) => conflict(container, other))) return undefined;
  const here = containersAt(cluster, name);
  const yielding = here.filter(
    (other) =>
      yields(cluster, other, priorityOf(container) + Number(movesEquals)) && leaving?.has(other.id) !== true,
  );
  if (yielding.length === 0) return undefined;
  const use = planned.of(name);
  if (!hasRoom(node, without(use, yielding), limits)) return undefined;
  const inTheWay = here.filter((other) => conflict(container, other));
  if (!inTheWay.every((other) => yielding.includes(other))) return undefined;
  // Moving a sleeper does not help: it reserves no memory or CPU unless it is about to wake.
  const others = yielding.filter((other) => !inTheWay.includes(other) && !isAsleep(other)).sort(byImportance);
  return { name, node, use, here, inTheWay, others };
};

/** Whether the containers that the new one must run beside are still on the node when the others have left. */
const keepsCompany = ({ beside }: Demand, { here }: Site, leaving: ReadonlySet<Container>): boolean =>
  beside.every(({ label }) => here.some((other) => !leaving.has(other) && hasLabel(other, label)));

const failedMoves = (cluster: Cluster, forContainerId: string): ReadonlySet<string> => {
  const counts = new Map<string, number>();
  for (const id of cluster.index.ended) {
    const migration = cluster.state.migrations[id];
    if (migration?.forContainerId === forContainerId && migration.state === MigrationState.ABORTED)
      counts.set(migration.containerId, (counts.get(migration.containerId) ?? 0) + 1);
  }
  return new Set([...counts].filter(([, count]) => count >= MOVE_ATTEMPTS).map(([id]) => id));
};

class Attempt {
  readonly #targets = new Map<Container, string>();
  readonly #stops = new Set<Container>();
  readonly #cluster: Cluster;
  readonly #seen: ObservedMoves;
  readonly #demand: Demand;
  readonly #site: Site;
  readonly #planned: PlannedUse;
  readonly #failed: ReadonlySet<string>;
  readonly #disruptions: PlannedDisruptions;
  /** Disruptions planned by this attempt alone. */
  readonly #ownDisruptions: PlannedDisruptions;
  #sought = 0;

  constructor(
    cluster: Cluster,
    seen: ObservedMoves,
    demand: Demand,
    site: Site,
    { disruptions, planned }: RoomOptions,
    failed: ReadonlySet<string>,
  ) {
    this.#disruptions = disruptions;
    this.#ownDisruptions = new PlannedDisruptions(cluster);
    this.#cluster = cluster;
    this.#seen = seen;
    this.#demand = demand;
    this.#site = site;
    this.#planned = planned.copy();
    this.#failed = failed;
  }

  /** First moves what can be moved, then stops what has to be stopped, until the container fits. */
  plan(): RoomPlan | undefined {
    const { inTheWay, others } = this.#site;
    for (const victim of inTheWay) if (!this.#move(victim) && !this.#stop(victim)) return undefined;
    for (const victim of others) if (!this.#fits()) this.#move(victim);
    for (const victim of others) if (!this.#fits() && !this.#targets.has(victim)) this.#stop(victim);
    if (!this.#fits()) return undefined;
    this.#spare();
    return {
      node: this.#site.name,
      moves: [...this.#targets].map(([container, to]) => ({ container, to })),
      stops: [...this.#stops],
    };
  }

  get #leaving(): ReadonlySet<Container> {
    return new Set([...this.#targets.keys(), ...this.#stops]);
  }

  #fits(leaving = this.#leaving): boolean {
    const { node, use } = this.#site;
    return (
      hasRoom(node, without(use, leaving, this.#leavesFiles), this.#demand.limits) &&
      keepsCompany(this.#demand, this.#site, leaving)
    );
  }

  /** Whether the container is only stopped, so that its files stay on the node. */
  readonly #leavesFiles = (victim: Container): boolean =>
    this.#stops.has(victim) && needsItsFiles(this.#cluster, victim);

  #move(victim: Container): boolean {
    return usualMode(victim) !== MigrationMode.COLD && this.#depart(victim);
  }

  #depart(victim: Container): boolean {
    if (this.#failed.has(victim.id) || this.#sought >= VICTIMS_TRIED) return false;
    if (movesAsGroup(this.#cluster, victim)) return false;
    if (stayCheck(this.#cluster, this.#seen, victim, false) !== undefined) return false;
    this.#sought += 1;
    const to = findTarget(this.#cluster, this.#seen, victim, { planned: this.#planned });
    if (to === undefined) return false;
    this.#planned.add(to, victim);
    this.#targets.set(victim, to);
    return true;
  }

  /** Stops a container that may be stopped, or moves it cold if possible: it then runs again sooner. */
  #stop(victim: Container): boolean {
    if (victim.spec?.preemption !== PreemptionPolicy.STOP || isAsleep(victim)) return false;
    if (victim.allocation?.paused === true) return false;
    // One that runs once is stopped for good. That takes its staying on the node: elsewhere it would start again.
    if (whyOnlyOnce(this.#cluster, victim) !== undefined && !needsItsFiles(this.#cluster, victim))
      return false;
    if (priorityOf(victim) >= priorityOf(this.#demand.container)) return false;
    for (const known of [this.#disruptions, this.#ownDisruptions])
      if (disruptionCheck(this.#cluster, known, victim) !== undefined) return false;
    this.#ownDisruptions.add(victim);
    if (usualMode(victim) === MigrationMode.COLD && this.#depart(victim)) return true;
    this.#stops.add(victim);
    return true;
  }

  /** Keeps containers that need not leave after all: stopped ones first, and the more important first. */
  #spare(): void {
    const { inTheWay } = this.#site;
    const chosen = [...[...this.#targets.keys()].sort(byImportance), ...[...this.#stops].sort(byImportance)];
    for (const victim of chosen.toReversed()) {
      if (inTheWay.includes(victim)) continue;
      const rest = new Set([...this.#leaving].filter((other) => other !== victim));
      if (!this.#fits(rest)) continue;
      this.#targets.delete(victim);
      this.#stops.delete(victim);
    }
  }
}

/** Cost of a plan, compared element by element; less is cheaper. */
const costOf = ({ moves, stops }: RoomPlan): readonly number[] => {
  const all = [...stops, ...moves.map(({ container }) => container)];
  return [
    // -Infinity when nothing is stopped.
    Math.max(...stops.map(priorityOf)),
    stops.length,
    Math.max(...all.map(priorityOf)),
    all.length,
    all.reduce((sum, container) => sum + limitsOf(container).memoryBytes, 0),
  ];
};
const isCheaper = (a: RoomPlan, b: RoomPlan): boolean => {
  const other = costOf(b);
  for (const [at, value] of costOf(a).entries()) {
    const beside = other[at] ?? 0;
    if (value !== beside) return value < beside;
  }
  return a.node < b.node;
};

/**
 * Estimates which containers would have to leave, whether they can or not: the highest priority among them
 * and their number. Decides which nodes are tried first.
 */
const leastLeaving = (demand: Demand, { inTheWay, node, others, use }: Site): readonly [number, number] => {
  const leaving = [...inTheWay];
  for (const victim of others) {
    if (hasRoom(node, without(use, leaving), demand.limits)) break;
    leaving.push(victim);
  }
  return [Math.max(-Infinity, ...leaving.map(priorityOf)), leaving.length];
};

/** @param failed ids of containers that are not to be moved again */
export const planRoomOn = (
  cluster: Cluster,
  seen: ObservedMoves,
  demand: Demand,
  name: string,
  options: RoomOptions,
  failed: ReadonlySet<string>,
): RoomPlan | undefined => {
  const node = cluster.state.nodes[name];
  if (
    node === undefined ||
    firstBlocking(lastingFiltersFor(demand), demand, spotOf(cluster, name, node)) !== undefined
  )
    return undefined;
  const site = siteOf(cluster, demand, name, node, options);
  return site && new Attempt(cluster, seen, demand, site, options, failed).plan();
};

/**
 * Finds the cheapest way to make room for the container. Undefined when there is none, or when the container
 * fits already.
 */
export const planRoom = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: RoomOptions,
): RoomPlan | undefined => {
  const { planned, from = 0 } = options;
  const demand = demandOf(cluster, container, { planned: planned.containers });
  const lasting = lastingFiltersFor(demand);
  const all = filtersFor(demand);
  const pin = pinOf(container);
  const names = pin === undefined ? Object.keys(cluster.state.nodes) : [pin];
  const sites: { readonly site: Site; readonly least: readonly [number, number] }[] = [];
  for (let at = 0; at < Math.min(NODES_LOOKED_AT, names.length); at += 1) {
    const name = names[(from + at) % names.length] ?? "";
    const node = cluster.state.nodes[name];
    if (node === undefined) continue;
    const spot = { ...spotOf(cluster, name, node), use: planned.of(name), planned: NO_CONTAINERS };
    if (firstBlocking(lasting, demand, spot) !== undefined) continue;
    if (firstBlocking(all, demand, spot) === undefined && planned.containersOn(name).length === 0)
      return undefined;
    const site = siteOf(cluster, demand, name, node, options);
    if (site !== undefined) sites.push({ site, least: leastLeaving(demand, site) });
  }
  sites.sort(
    (a, b) =>
      Number(b.site.name === container.nominatedNode) - Number(a.site.name === container.nominatedNode) ||
      a.least[0] - b.least[0] ||
      a.least[1] - b.least[1] ||
      (a.site.name < b.site.name ? -1 : 1),
  );
  const failed = failedMoves(cluster, container.id);
  let best: RoomPlan | undefined;
  for (const { site } of sites.slice(0, NODES_TRIED)) {
    const plan = new Attempt(cluster, seen, demand, site, options, failed).plan();
    if (plan !== undefined && (best === undefined || isCheaper(plan, best))) best = plan;
  }
  return best;
};
