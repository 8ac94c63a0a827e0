/** The part of the leader's knowledge that comes from agents' reports and is not kept in the log. */

import {
  MigrationPhase,
  type MigrationReport,
  type ObservedAllocation,
} from "../../proto/gen/godwit/v1/agent.ts";
import type { Command, VoterSets } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import type { NodeSeen } from "./node-seen.ts";
import type { NodeOrder } from "./placement/node-order.ts";

export interface MigrationSeen {
  readonly source?: MigrationReport;
  readonly target?: MigrationReport;
  /** When either side last made progress. */
  readonly progressAtMs: number;
  /** Whether the source may copy, because the target has been ready once. Never reset. */
  readonly copy: boolean;
}

export interface ObservedCluster {
  /** Reports by node name. A node is absent when this leader has not heard from it yet. */
  readonly nodes: ReadonlyMap<string, NodeSeen>;
  /** Nodes that have reported since the last round. */
  readonly fresh: ReadonlySet<string>;
  /** All nodes in placement order. Without it, each caller builds its own order. */
  readonly order?: NodeOrder;
  /** Reports by migration id. */
  readonly migrations: ReadonlyMap<string, MigrationSeen>;
  /** When the node's lease ends. */
  leaseUntilMs(node: string): number;
  /** Whether the node has renewed its lease itself. After an outage of the leader, even a dead one gets more time. */
  isHeard(node: string, nowMs: number): boolean;
  /** When the last lease of a silent node has certainly ended, if its fence closes after `fenceMs`. */
  fencedFromMs(node: string, fenceMs: number): number;
  /**
   * When the voters can no longer let the node continue without a leader. Infinity if they can, as far as
   * this leader knows.
   */
  withheldFromMs(node: string, fenceMs: number, voters: VoterSets): number;
  /** Version of the voters that the node has confirmed. */
  votersKnownTo(node: string): number;
  /** Time limits start here at the earliest, because the leader does not know what happened before. */
  readonly leaderSinceMs: number;
  /** Absent when loads are not balanced. */
  readonly balancer?: RoundPlanner;
}

/** The reports that placement needs. */
export type ObservedNodes = Pick<ObservedCluster, "nodes" | "order">;

/** The reports that decide whether a container can move, and that show how its move goes. */
export type ObservedMoves = Pick<ObservedCluster, "migrations" | "nodes" | "order">;

/** A planner that keeps some memory from one round to the next. */
interface RoundPlanner {
  round(
    terms: {
      readonly cluster: Cluster;
      readonly seen: ObservedMoves;
      readonly nowMs: number;
    },
    newId: () => string,
  ): Command[];
}

export const observedOn = (seen: NodeSeen | undefined, containerId: string): ObservedAllocation | undefined =>
  seen?.allocations.get(containerId);

const AFTER_READY: ReadonlySet<MigrationPhase> = new Set([
  MigrationPhase.READY,
  MigrationPhase.RECEIVING,
  MigrationPhase.RESTORED,
  MigrationPhase.FILLING,
  MigrationPhase.RUNNING,
]);
const COPY_BEGUN: ReadonlySet<MigrationPhase> = new Set([
  MigrationPhase.COPYING,
  MigrationPhase.FROZEN,
  MigrationPhase.DUMPED,
]);

const advanced = (old: MigrationReport | undefined, now: MigrationReport): boolean =>
  old === undefined || old.phase !== now.phase || now.bytesDone > old.bytesDone;

/** Takes in one side's report of a migration. A source's report, too, tells a new leader that copying had begun. */
export const migrationSeen = (
  before: MigrationSeen | undefined,
  side: "source" | "target",
  report: MigrationReport,
  nowMs: number,
): MigrationSeen => ({
  ...before,
  [side]: report,
  progressAtMs: before === undefined || advanced(before[side], report) ? nowMs : before.progressAtMs,
  copy:
    before?.copy === true ||
    (side === "target" ? AFTER_READY.has(report.phase) : COPY_BEGUN.has(report.phase)),
});
