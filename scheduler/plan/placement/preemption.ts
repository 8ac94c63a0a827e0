/**
 * Makes room for containers of a higher priority: by live moves where possible, otherwise by stopping
 * containers that may be stopped.
 */

import {
  AllocationState,
  NodeState,
  type Command,
  type Container,
} from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../../model/allocation-state.ts";
import { nextEpoch, type Cluster } from "../../state/cluster.ts";
import { isResting, needsItsFiles } from "../../state/failover.ts";
import { isSpent } from "../../state/run-once.ts";
import { command } from "../../state/command.ts";
import type { PlannedDisruptions } from "../disruption.ts";
import { usualMode } from "../movable.ts";
import { NODES_LOOKED_AT, planRoom, type RoomPlan } from "./make-room.ts";
import type { PlannedUse } from "./planned-use.ts";
import type { WaitingRoom } from "./waiting-room.ts";
import { observedOn, type ObservedMoves, type ObservedNodes } from "../observed-cluster.ts";
import { priorityOf } from "../../state/placement-index.ts";

/** Minimum time between two searches for room for containers of the same kind. */
const LOOK_AGAIN_MS = 1_000;
/** Number of kinds for which room is sought in one round. */
const KINDS_A_ROUND = 4;

/** Ids of the containers that wait for others to leave a node. */
export const roomIsMadeFor = (cluster: Cluster): ReadonlySet<string> => {
  const { index, state } = cluster;
  const awaited = new Set<string>();
  for (const id of index.placement.preempted) {
    const container = state.containers[id];
    if (container === undefined || isResting(container)) continue;
    const { allocation, preemption } = container;
    // A node that was lost meanwhile frees no room, however long a container waits.
    if (preemption !== undefined && state.nodes[allocation?.node ?? ""]?.state === NodeState.READY)
      awaited.add(preemption.forContainerId);
  }
  for (const id of index.moving) {
    const migration = state.migrations[id];
    if (migration?.forContainerId !== undefined) awaited.add(migration.forContainerId);
  }
  for (const id of awaited) if (!index.unplaced.has(id)) awaited.delete(id);
  return awaited;
};

/**
 * Whether the container has stopped or never began, according to a node that knows that it is to be stopped.
 * Only then may it start elsewhere. The log must know of its end as well: until then it may not know that the
 * container ran.
 */
const hasStopped = (cluster: Cluster, observed: ObservedNodes, container: Container): boolean => {
  const { allocation } = container;
  const node = cluster.state.nodes[allocation?.node ?? ""];
  const seen = observed.nodes.get(allocation?.node ?? "");
  if (node?.state !== NodeState.READY || seen?.current !== true) return false;
  const reported = observedOn(seen, container.id);
  if (reported === undefined) return true;
  return reported.epoch === allocation?.epoch && isOver(reported.state) && isOver(allocation.state);
};

const releases = (cluster: Cluster, observed: ObservedNodes): Command[] =>
  [...cluster.index.placement.preempted].flatMap((containerId) => {
    const container = cluster.state.containers[containerId];
    const allocation = container?.allocation;
    if (container === undefined || allocation === undefined || container.removing) return [];
    if (isResting(container) || !hasStopped(cluster, observed, container)) return [];
    const { node, epoch } = allocation;
    return needsItsFiles(cluster, container)
      ? command("containerRested", { containerId, node, epoch })
      : command("allocationReleased", { containerId, node, epoch });
  });

export interface PreemptionPlanning {
  readonly planned: PlannedUse;
  readonly disruptions: PlannedDisruptions;
  readonly room: WaitingRoom;
  readonly newId: () => string;
  readonly nowMs: number;
}

export function carryOut(
  plan: RoomPlan,
  container: Container,
  reason: string,
  { disruptions, newId, planned }: Pick<PreemptionPlanning, "disruptions" | "newId" | "planned">,
): Command[] {
  const commands: Command[] = [];
  const { moves, node, stops } = plan;
  planned.add(node, container);
  for (const { container: victim, to } of moves) {
    planned.add(to, victim);
    if (usualMode(victim) === MigrationMode.COLD) disruptions.add(victim);
    commands.push(
      command("migrationStarted", {
        id: newId(),
        containerId: victim.id,
        from: node,
        to,
        epoch: nextEpoch(victim),
        mode: MigrationMode.AUTO,
        blackoutBudgetMs: victim.spec?.blackoutBudgetMs ?? 0,
        drainId: "",
        bandwidthBytesPerSecond: 0,
        reason,
        // The log reserves room only for a more important container.
        ...(priorityOf(victim) < priorityOf(container) && { forContainerId: container.id }),
      }),
    );
  }
  // Stop no container while moves are planned: if a move failed, it would have been stopped in vain.
  if (moves.length > 0) return commands;
  for (const victim of stops) {
    disruptions.add(victim);
    commands.push(
      command("containerPreempted", {
        containerId: victim.id,
        node,
        epoch: victim.allocation?.epoch ?? 0,
        forContainerId: container.id,
        ...((isOver(victim.allocation?.state ?? AllocationState.PENDING) || isSpent(victim)) && {
          hadEnded: true,
        }),
      }),
    );
  }
  return commands;
}

export const planPreemptions = (
  cluster: Cluster,
  seen: ObservedMoves,
  { disruptions, newId, nowMs, planned, room }: PreemptionPlanning,
): Command[] => {
  const commands = releases(cluster, seen);
  const { priorities } = cluster.index.placement;
  // With a single priority, no container yields to another.
  if (priorities.size < 2) return commands;
  const lowest = Math.min(...priorities.keys());
  const awaited = roomIsMadeFor(cluster);
  const leaving = new Set<string>();
  let looked = 0;
  for (const kind of [...room.kinds].sort((a, b) => b.priority - a.priority)) {
    if (kind.priority <= lowest || looked === KINDS_A_ROUND) break;
    if (nowMs < kind.preemptAtMs) continue;
    const [first = ""] = kind.waiting;
    const container = cluster.index.unplaced.has(first) ? cluster.state.containers[first] : undefined;
    // Make room for one container at a time: what leaves for the first may be enough for the second.
    if (container === undefined || awaited.has(first) || room.planned.has(first)) continue;
    kind.preemptAtMs = nowMs + LOOK_AGAIN_MS;
    looked += 1;
    const plan = planRoom(cluster, seen, container, {
      planned,
      disruptions,
      leaving,
      from: kind.preemptFrom,
    });
    if (plan === undefined) {
      kind.preemptFrom += NODES_LOOKED_AT;
      continue;
    }
    for (const { id } of plan.moves.length > 0 ? plan.moves.map((move) => move.container) : plan.stops)
      leaving.add(id);
    commands.push(...carryOut(plan, container, "preemption", { disruptions, newId, planned }));
  }
  return commands;
};
