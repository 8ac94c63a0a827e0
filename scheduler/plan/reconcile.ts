/**
 * One planning round of the leader: takes the state and the reports, returns the commands to append to the
 * log. Pure functions.
 */

import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import type { Cluster } from "../state/cluster.ts";
import { arePortsSettled } from "../state/port-owners.ts";
import { command } from "../state/command.ts";
import { planDrains } from "./drain.ts";
import { planCheckpoints } from "./checkpoints.ts";
import { planEncryption } from "./encryption.ts";
import { planEntry } from "./entry.ts";
import { planFences, planStandstills } from "./failover.ts";
import { planJobs, planScheduleRewrites } from "./jobs.ts";
import { planLeavingDrains, planShutdowns } from "./leaving.ts";
import { MoveLimits } from "./move-limits.ts";
import { planMigrations } from "./migrations.ts";
import { planLeases, planObserved } from "./observe.ts";
import { PlannedDisruptions } from "./disruption.ts";
import { planPlacements } from "./placement/unplaced.ts";
import { PlannedUse } from "./placement/choose-node.ts";
import { WaitingRoom } from "./placement/waiting-room.ts";
import { planPreemptions } from "./placement/preemption.ts";
import { planStolenHosts } from "./stolen-hosts.ts";
import { planAutoRemovals, planRemovals } from "./removal.ts";
import { planReplicas } from "./replicas.ts";
import { planServices } from "./services.ts";
import { planReturns } from "./return.ts";
import type { VoterPlanner } from "./voters.ts";
import type { ObservedCluster } from "./observed-cluster.ts";
import { planSleepSecret } from "./sleep-orders.ts";
import { planWakes } from "./wakes.ts";
import { planTakeOverRoom } from "./placement/takeover-room.ts";

export interface ReconcileOptions {
  readonly leaseMs: number;
  /**
   * Whether to check the leases of all nodes and not only of those that have reported. Default true; false
   * when too little time has passed for that.
   */
  readonly isTick?: boolean;
  readonly nowMs: number;
  /** Wall-clock time for jobs and their schedules. Unlike `nowMs`, it may jump. Default: `nowMs`. */
  readonly timeOfDayMs?: number;
  /** Creates ids for migrations and containers. */
  readonly newId: () => string;
  /** Remembers containers that no node has room for. Without it, all of them are tried. */
  readonly waiting?: WaitingRoom;
  readonly voters?: VoterPlanner;
  /** Returns the events, once they are loaded. */
  readonly history?: () => readonly Event[] | undefined;
  /** Plans the steps of saving power. */
  readonly planPower?: () => Command[];
  /** Whether a scheduler of the release before is still running. What that one does not know has to wait. */
  readonly isUpgrading?: boolean;
  /** Creates an AES-256 key, for a checkpoint or as the secret of sleep. */
  readonly newKey: () => Uint8Array;
}

export const planNodes = (
  cluster: Cluster,
  observed: ObservedCluster,
  disruptions: PlannedDisruptions,
  {
    isTick = true,
    newId,
    nowMs,
    waiting: room = new WaitingRoom(),
  }: Pick<ReconcileOptions, "isTick" | "newId" | "nowMs" | "waiting">,
): Command[] => {
  const planned = new PlannedUse(cluster);
  return [
    ...(isTick ? planTakeOverRoom(cluster, observed, { planned, disruptions, room, newId, nowMs }) : []),
    // A client waits for a wake, so it gets free room before new containers do.
    ...planWakes(cluster, observed, { planned, newId, nowMs }),
    ...planPlacements(cluster, observed, { planned, room, nowMs }),
    ...planPreemptions(cluster, observed, { planned, disruptions, room, newId, nowMs }),
  ];
};

const planMaintenance = (
  cluster: Cluster,
  observed: ObservedCluster,
  options: ReconcileOptions & { readonly disruptions: PlannedDisruptions },
): Command[] => {
  const { draining, returning } = cluster.index;
  if (draining.size + returning.size === 0) return [];
  const round = { ...options, limits: new MoveLimits(cluster, observed, options.nowMs) };
  return [
    ...planLeavingDrains(cluster, observed, round),
    ...planReturns(cluster, observed, round),
    ...planDrains(cluster, observed, round),
  ];
};

/** Plans one round. Migrations come first: while one waits for its switch, a client waits. */
export const reconcile = (
  cluster: Cluster,
  observed: ObservedCluster,
  options: ReconcileOptions,
): Command[] => {
  const disruptions = new PlannedDisruptions(cluster);
  const { isTick = true, isUpgrading = false, leaseMs, nowMs } = options;
  const settlement = isUpgrading ? {} : { withinProjects: true };
  const names = isTick ? Object.keys(cluster.state.nodes) : observed.fresh;
  return [
    ...planMigrations(cluster, observed, nowMs),
    ...planLeases(cluster, observed, { leaseMs, names, nowMs }),
    ...planFences(cluster, observed, { names, nowMs }),
    ...planStolenHosts(cluster),
    ...planShutdowns(cluster, observed, options),
    ...(options.voters === undefined
      ? []
      : [
          ...options.voters.plan(cluster, observed, { leaseMs, nowMs }),
          ...planStandstills(cluster, observed),
        ]),
    ...planObserved(cluster, observed),
    ...planSleepSecret(cluster, options.newKey),
    ...planCheckpoints(cluster, observed, options),
    ...(isTick ? planReplicas(cluster, observed, nowMs) : []),
    ...planEntry(cluster, options.newId),
    ...(arePortsSettled(cluster, settlement) ? [] : [command("portsSettled", settlement)]),
    ...(isTick && !isUpgrading && options.history ? planEncryption(cluster, observed, options.history) : []),
    ...planJobs(
      cluster,
      { nowMs: options.timeOfDayMs ?? nowMs, leaderSinceMs: observed.leaderSinceMs },
      options.newId,
    ),
    ...(isTick && !isUpgrading ? planScheduleRewrites(cluster) : []),
    ...planAutoRemovals(cluster, observed, nowMs),
    ...planRemovals(cluster, observed),
    ...planServices(cluster, {
      planned: disruptions,
      nowMs,
      leaderSinceMs: observed.leaderSinceMs,
      newId: options.newId,
    }),
    ...planNodes(cluster, observed, disruptions, options),
    ...planMaintenance(cluster, observed, { ...options, disruptions }),
    ...(observed.balancer?.round({ cluster, seen: observed, nowMs }, options.newId) ?? []),
    ...(isTick ? (options.planPower?.() ?? []) : []),
  ];
};
