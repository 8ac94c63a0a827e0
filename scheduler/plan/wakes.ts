/**
 * Finds room for sleepers that should wake, and relieves hosts that wakes have overcommitted. Pure.
 *
 * A sleeper moves to a node with room. If none has any, idle containers beside it go to sleep early, or else running
 * ones move away. Nothing is ever stopped for a wake.
 */

import {
  AllocationState,
  type Command,
  type Container,
  DesiredState,
  NodeState,
} from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, PreemptionPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { useOf } from "../state/capacity.ts";
import { byName, type Cluster, limitsOf, nextEpoch } from "../state/cluster.ts";
import { movesAsGroup } from "../state/group-move.ts";
import { priorityOf } from "../state/placement-index.ts";
import { isAsleep, isWaking, openRequestOf } from "../state/sleep.ts";
import { command } from "../state/command.ts";
import { findTarget, stayCheck, usualMode } from "./movable.ts";
import { MoveLimits } from "./move-limits.ts";
import { type ObservedCluster, type ObservedNodes, observedOn } from "./observed-cluster.ts";
import type { PlannedUse } from "./placement/planned-use.ts";

const REASON = "wake";
/** A container is moved for wakes at most this often in `RECENT_MS`, whether the moves succeed or not. */
const MOVE_ATTEMPTS = 3;
const RECENT_MS = 60_000;
/** A round seeks targets for at most this many containers of one node. */
const TRIED_A_NODE = 32;
/** A host keeps this share of its memory for itself. */
const HOSTS_SHARE = 0.05;

/** Amounts that a node is short of. Zero or less means that it has enough. */
interface Shortage {
  memoryBytes: number;
  cpuMillis: number;
  /** This counts the memory in use instead of the limits, which many containers do not have. */
  usedBytes: number;
}

const isShort = (shortage: Shortage): boolean => Object.values(shortage).some((amount) => amount > 0);

const containersOf = ({ state }: Cluster, ids: Iterable<string> = []): Container[] =>
  [...ids].flatMap((id) => state.containers[id] ?? []);

const isWanted = ({ index }: Cluster, { desired, id, removing }: Container): boolean =>
  desired === DesiredState.RUNNING && !removing && !index.placement.preempted.has(id);

/** Whether the container's room will soon be free. */
const isGoing = ({ state }: Cluster, node: string, container: Container): boolean =>
  state.migrations[container.migrationId]?.from === node || openRequestOf(container)?.wake === false;

const usedBy = ({ nodes }: ObservedNodes, { allocation, id }: Container): number =>
  allocation?.asleep?.memoryBytes ?? observedOn(nodes.get(allocation?.node ?? ""), id)?.memoryBytes ?? 0;

export function freeMemoryOf({ state }: Cluster, { nodes }: ObservedNodes, node: string): number {
  const [capacity, seen] = [state.nodes[node]?.info?.memoryBytes ?? 0, nodes.get(node)];
  let usedBytes = seen?.report.load?.memoryBytesUsed ?? 0;
  // A node may offer only a part of its host, and then only its containers count.
  if (usedBytes > capacity)
    usedBytes = seen?.allocations.values().reduce((sum, one) => sum + one.memoryBytes, 0) ?? 0;
  return capacity * (1 - HOSTS_SHARE) - usedBytes;
}

/** Returns by how much the containers that are awake on the node, or on their way there, exceed its capacity. */
export function overcommitOf(cluster: Cluster, node: string): Omit<Shortage, "usedBytes"> {
  const { index, state } = cluster;
  const { cpuMillis = 0, memoryBytes = 0 } = state.nodes[node]?.info ?? {};
  const awake = [
    ...containersOf(cluster, index.onNode.get(node)).filter((one) => !isAsleep(one)),
    ...containersOf(cluster, index.arriving.get(node)).filter((one) => !isAsleep(one) || isWaking(one)),
  ].filter((one) => isWanted(cluster, one) && !isGoing(cluster, node, one));
  const sum = (of: "cpuMillis" | "memoryBytes"): number =>
    awake.reduce((total, one) => total + limitsOf(one)[of], 0);
  return { memoryBytes: sum("memoryBytes") - memoryBytes, cpuMillis: sum("cpuMillis") - cpuMillis };
}

/** A cheap pre-check for `overcommitOf`, with no false negatives and few false positives. */
export function mayBeOvercommitted(cluster: Cluster, node: string): boolean {
  const [use, info] = [useOf(cluster, node), cluster.state.nodes[node]?.info];
  return info !== undefined && (use.memoryBytes > info.memoryBytes || use.cpuMillis > info.cpuMillis);
}

interface WakePlanning {
  readonly planned: PlannedUse;
  readonly newId: () => string;
  readonly nowMs: number;
}

/** Plans one node's part of a round. */
class Relief {
  readonly commands: Command[] = [];
  readonly #cluster: Cluster;
  readonly #seen: ObservedCluster;
  readonly #node: string;
  readonly #planning: WakePlanning;
  readonly #limits: MoveLimits;
  readonly #shortage: Shortage;
  /** Running containers that could give up their room. */
  readonly #neighbours: Set<Container>;
  #tried = 0;

  constructor(
    cluster: Cluster,
    seen: ObservedCluster,
    node: string,
    planning: WakePlanning,
    limits: MoveLimits,
  ) {
    this.#cluster = cluster;
    this.#seen = seen;
    this.#node = node;
    this.#planning = planning;
    this.#limits = limits;
    const here = containersOf(cluster, cluster.index.onNode.get(node));
    const going = here.filter((one) => !isAsleep(one) && isGoing(cluster, node, one));
    const freeBytes = going.reduce((sum, one) => sum + usedBy(seen, one), freeMemoryOf(cluster, seen, node));
    this.#shortage = { ...overcommitOf(cluster, node), usedBytes: -freeBytes };
    const mayYield = (one: Container): boolean =>
      one.allocation?.state === AllocationState.RUNNING &&
      one.allocation.paused !== true &&
      one.migrationId === "" &&
      openRequestOf(one) === undefined &&
      one.spec?.preemption !== PreemptionPolicy.NEVER &&
      isWanted(cluster, one);
    this.#neighbours = new Set(here.filter(mayYield).sort(byName));
  }

  forSleeper(sleeper: Container): void {
    if (this.#move(sleeper)) return;
    const { cpuMillis, memoryBytes } = limitsOf(sleeper);
    const wanted = { memoryBytes, cpuMillis, usedBytes: usedBy(this.#seen, sleeper) };
    // A container does not wait for a resource of which it asks for nothing.
    const lack = (of: keyof Shortage): number => (wanted[of] > 0 ? this.#shortage[of] + wanted[of] : 0);
    const shortage = {
      memoryBytes: lack("memoryBytes"),
      cpuMillis: lack("cpuMillis"),
      usedBytes: lack("usedBytes"),
    };
    const yielding = [...this.#neighbours].filter((one) => priorityOf(one) <= priorityOf(sleeper));
    this.#makeRoom(shortage, yielding);
    this.#count(this.#shortage, sleeper, 1);
  }

  /** Only containers that have slept here or are idle yield. If the host has merely shrunk, nothing happens. */
  forOvercommit(): void {
    const yielding = [...this.#neighbours].filter((one) => this.#sleepOf(one) !== undefined);
    this.#makeRoom({ ...this.#shortage, usedBytes: 0 }, yielding);
  }

  #sleepOf({ id }: Container) {
    return observedOn(this.#seen.nodes.get(this.#node), id)?.sleep;
  }

  #count(shortage: Shortage, container: Container, sign: 1 | -1): void {
    shortage.memoryBytes += sign * limitsOf(container).memoryBytes;
    shortage.cpuMillis += sign * limitsOf(container).cpuMillis;
    shortage.usedBytes += sign * usedBy(this.#seen, container);
  }

  #makeRoom(shortage: Shortage, yielding: readonly Container[]): void {
    const idleSinceMs = (one: Container): number =>
      (one.allocation?.sleepFailure === undefined ? this.#sleepOf(one)?.idleSinceMs : undefined) ?? Infinity;
    const idle = yielding
      .filter((one) => idleSinceMs(one) < Infinity)
      .sort((a, b) => idleSinceMs(a) - idleSinceMs(b));
    const busy = yielding
      .filter((one) => idleSinceMs(one) === Infinity)
      .sort((a, b) => priorityOf(a) - priorityOf(b) || limitsOf(b).memoryBytes - limitsOf(a).memoryBytes);
    // Nobody is disturbed if not even all of them together would make enough room.
    const least = { ...shortage };
    for (const one of yielding) this.#count(least, one, -1);
    if (isShort(least)) return;
    for (const one of [...idle, ...busy]) {
      const { cpuMillis, memoryBytes } = limitsOf(one);
      const helps =
        (shortage.memoryBytes > 0 && memoryBytes > 0) ||
        (shortage.cpuMillis > 0 && cpuMillis > 0) ||
        shortage.usedBytes > 0;
      if (!helps) continue;
      if (idle.includes(one))
        this.commands.push(command("sleepRequested", { containerId: one.id, wake: false, makesRoom: true }));
      else if (!this.#move(one)) continue;
      this.#neighbours.delete(one);
      for (const counted of [shortage, this.#shortage]) this.#count(counted, one, -1);
    }
  }

  /** Returns whether the container has a target. Its move waits while too many others are under way. */
  #move(container: Container): boolean {
    const to = this.#targetOf(container);
    if (to === undefined) return false;
    if (!this.#limits.allows(this.#node, to, 0)) return true;
    this.#limits.add(this.#node, to);
    this.#planning.planned.add(to, container);
    this.commands.push(
      command("migrationStarted", {
        id: this.#planning.newId(),
        containerId: container.id,
        from: this.#node,
        to,
        epoch: nextEpoch(container),
        mode: MigrationMode.AUTO,
        blackoutBudgetMs: container.spec?.blackoutBudgetMs ?? 0,
        drainId: "",
        bandwidthBytesPerSecond: 0,
        reason: REASON,
        ...(isAsleep(container) && { asleep: true }),
      }),
    );
    return true;
  }

  #targetOf(container: Container): string | undefined {
    const [cluster, seen, { nowMs, planned }] = [this.#cluster, this.#seen, this.#planning];
    if (this.#tried === TRIED_A_NODE || usualMode(container) === MigrationMode.COLD) return undefined;
    if (movesAsGroup(cluster, container) || stayCheck(cluster, seen, container, false) !== undefined)
      return undefined;
    this.#tried += 1;
    const recent = cluster.index.ended
      .flatMap((id) => cluster.state.migrations[id] ?? [])
      .filter(
        (one) =>
          one.containerId === container.id && one.reason === REASON && nowMs - one.endedAtMs < RECENT_MS,
      );
    if (recent.length >= MOVE_ATTEMPTS) return undefined;
    const options = {
      planned,
      avoid: new Set(recent.filter(({ error }) => error !== "").map(({ to }) => to)),
    };
    const hasMemory = (node: string): boolean => freeMemoryOf(cluster, seen, node) >= usedBy(seen, container);
    const best = findTarget(cluster, seen, container, options);
    return best === undefined || hasMemory(best)
      ? best
      : findTarget(cluster, seen, container, {
          ...options,
          among: Object.keys(cluster.state.nodes).filter(hasMemory),
        });
  }
}

export function planWakes(cluster: Cluster, seen: ObservedCluster, planning: WakePlanning): Command[] {
  const { index, state } = cluster;
  if (state.sleepSecret === undefined) return [];
  const waiting = Map.groupBy(
    containersOf(cluster, index.roomless)
      .filter((one) => one.migrationId === "" && isWanted(cluster, one))
      .sort((a, b) => priorityOf(b) - priorityOf(a) || byName(a, b)),
    ({ allocation }) => allocation?.node ?? "",
  );
  const nodes = new Set([
    ...waiting.keys(),
    ...[...seen.fresh].filter((node) => mayBeOvercommitted(cluster, node)),
  ]);
  if (nodes.size === 0) return [];
  const limits = new MoveLimits(cluster);
  return (
    [...nodes]
      // A drain moves everything anyway.
      .filter((node) => state.nodes[node]?.state === NodeState.READY && !index.draining.has(node))
      .flatMap((node) => {
        const relief = new Relief(cluster, seen, node, planning, limits);
        relief.forOvercommit();
        for (const sleeper of waiting.get(node) ?? []) relief.forSleeper(sleeper);
        return relief.commands;
      })
  );
}
