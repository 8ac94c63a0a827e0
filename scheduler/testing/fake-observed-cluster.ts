/** Reports of nodes and migrations as a test wants them, without agents. */

import {
  MigrationReport,
  ObservedAllocation,
  Report,
  type MigrationPhase,
} from "../../proto/gen/godwit/v1/agent.ts";
import { NodePicture, type News } from "../plan/node-seen.ts";
import { migrationSeen, type MigrationSeen, type ObservedCluster } from "../plan/observed-cluster.ts";
import { sampleNode } from "./sample.ts";

export class FakeObservedCluster implements ObservedCluster {
  readonly nodes = new Map<string, NodePicture>();
  readonly fresh = new Set<string>();
  readonly migrations = new Map<string, MigrationSeen>();
  readonly leases = new Map<string, number>();
  leaderSinceMs = 0;

  leaseUntilMs(node: string): number {
    return this.leases.get(node) ?? Infinity;
  }
  isHeard(node: string, nowMs: number): boolean {
    return this.leaseUntilMs(node) > nowMs;
  }
  fencedFromMs(node: string, fenceMs: number): number {
    return this.leaseUntilMs(node) + fenceMs;
  }
  /** Time from which each host is withheld. All voters withhold hosts without an entry from the beginning. */
  readonly withheld = new Map<string, number>();
  withheldFromMs(node: string): number {
    return this.withheld.get(node) ?? 0;
  }
  readonly voters = new Map<string, number>();
  votersKnownTo(node: string): number {
    return this.voters.get(node) ?? 0;
  }
  report(
    node: string,
    allocations: readonly Partial<ObservedAllocation>[],
    current = true,
    rest: Pick<
      Parameters<typeof Report.fromPartial>[0],
      "load" | "images" | "checkpoints" | "fenceClosed" | "hasJustBooted" | "leaving" | "replicas"
    > = {},
  ): News {
    const full = allocations.map((allocation) => ObservedAllocation.fromPartial(allocation));
    const picture = this.nodes.get(node) ?? new NodePicture();
    const news = picture.take(
      Report.fromPartial({ info: sampleNode(node), allocations: full, ...rest }),
      current,
    );
    this.nodes.set(node, picture);
    this.fresh.add(node);
    return news;
  }
  /** Marks a container of the node for another look, as the leader does when the log has changed it. */
  reopen(node: string, containerId: string): void {
    this.nodes.get(node)?.open.add(containerId);
  }
  migration(
    id: string,
    side: "source" | "target",
    phase: MigrationPhase,
    rest: Parameters<typeof MigrationReport.fromPartial>[0] & { nowMs?: number } = {},
  ): void {
    const { nowMs = 0, ...partial } = rest;
    const report = MigrationReport.fromPartial({ id, phase, ...partial });
    this.migrations.set(id, migrationSeen(this.migrations.get(id), side, report, nowMs));
  }
}
