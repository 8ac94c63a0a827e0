/** Everything that the nodes have reported, and what follows from it. It starts empty with every leader. */

import type { LeaseKnown, Load, MigrationReport, Report } from "../../../proto/gen/godwit/v1/agent.ts";
import { Load as LoadMessage } from "../../../proto/gen/godwit/v1/agent.ts";
import { vouchMs } from "../../../proto/contract/vouching.ts";
import { NodeState, type VoterSets } from "../../../proto/gen/godwit/v1/log.ts";
import { fenceMarginMs, wayBackMs, withholdAfterMs } from "../../model/lease.ts";
import { Balancer } from "../../plan/balance/balancer.ts";
import { LoadBook } from "../../plan/balance/load.ts";
import { NodeOrder } from "../../plan/placement/node-order.ts";
import { NodePicture, type NodeSeen } from "../../plan/node-seen.ts";
import {
  migrationSeen,
  observedOn,
  type MigrationSeen,
  type ObservedCluster,
} from "../../plan/observed-cluster.ts";
import type { Cluster } from "../../state/cluster.ts";
import { touchNode } from "../../state/touched.ts";
import { Withholding } from "./withholding.ts";
import { PowerPlanner } from "../../plan/power/planner.ts";

export class Reports implements ObservedCluster {
  readonly nodes = new Map<string, NodePicture>();
  readonly order = new NodeOrder({ follows: true });
  readonly migrations = new Map<string, MigrationSeen>();
  readonly fresh = new Set<string>();
  readonly leaderSinceMs: number;
  readonly balancer: Balancer;
  readonly power = new PowerPlanner();
  readonly #leaseMs: number;
  readonly #lastReportMs = new Map<string, number>();
  /** Time of the last report or beat, by node. */
  readonly #lastHeardMs = new Map<string, number>();
  readonly withholding: Withholding;
  /** The value of `cluster.peers` when `forget` last looked for removed nodes. */
  #peers: Cluster["peers"] | undefined;
  #peersVersion = 0;
  /** The time of each pending automatic restart, by container. Few containers have one. */
  readonly #restartsAtMs = new Map<string, number>();
  /**
   * A host's silence counts from this time at the earliest. Before it, the leader could not receive reports,
   * or hosts could not send any.
   */
  #silentFromMs: number;

  constructor(leaseMs: number, nowMs: number, epoch = 0) {
    this.#leaseMs = leaseMs;
    this.leaderSinceMs = nowMs;
    this.balancer = new Balancer(new LoadBook(), nowMs);
    this.withholding = new Withholding(epoch, 2 * leaseMs);
    this.#silentFromMs = nowMs;
  }

  #heardMs(node: string): number {
    return Math.max(this.#silentFromMs, this.#lastHeardMs.get(node) ?? -Infinity);
  }
  leaseUntilMs(node: string): number {
    return this.#heardMs(node) + this.#leaseMs;
  }
  isHeard(node: string, nowMs: number): boolean {
    return nowMs - (this.#lastHeardMs.get(node) ?? -Infinity) < this.#leaseMs;
  }
  /**
   * Returns the rest of the lease as it is shown to operators. It leaves out the extra time for which a new
   * leader waits, in case an earlier one has renewed leases.
   */
  leaseLeftMs(node: string, nowMs: number): number {
    return Math.min(this.#leaseMs, this.leaseUntilMs(node) - nowMs);
  }
  fencedFromMs(node: string, fenceMs: number): number {
    const longerMs = Math.max(0, fenceMs - this.#leaseMs);
    return this.leaseUntilMs(node) + longerMs + fenceMarginMs(this.#leaseMs);
  }
  withheldFromMs(node: string, fenceMs: number, voters: VoterSets): number {
    // The host goes by the lease that it was granted, and an earlier leader may have granted a longer one.
    const leaseMs = Math.max(fenceMs, this.#leaseMs);
    const sinceMs = this.withholding.sinceMs(node, voters);
    return sinceMs === undefined ? Infinity : sinceMs + vouchMs(leaseMs) + fenceMarginMs(this.#leaseMs);
  }
  votersKnownTo(node: string): number {
    return this.withholding.votersKnownTo(node);
  }
  lastReportMs(node: string): number | undefined {
    return this.#lastReportMs.get(node);
  }
  /**
   * How long a host's agent has not reported although its beats came, in milliseconds; 0 when it reports, or
   * when the host is silent altogether.
   */
  mutedForMs(node: string, nowMs: number): number {
    const silentMs = nowMs - Math.max(this.leaderSinceMs, this.#lastReportMs.get(node) ?? -Infinity);
    return this.isHeard(node, nowMs) && silentMs >= this.#leaseMs ? silentMs : 0;
  }
  /** Marks hosts whose agents do not report. They get new containers last, until their next report. */
  findMuted(cluster: Cluster, nowMs: number): void {
    for (const [node, picture] of this.nodes) {
      if (picture.report.isMuted === true || this.mutedForMs(node, nowMs) === 0) continue;
      picture.report = { ...picture.report, isMuted: true };
      cluster.altered.add(node);
    }
  }
  /**
   * Restarts the timeouts of all hosts, after a time in which no report could be received.
   * @param sinceMs the time from which hosts could reconnect to a working nats-server
   */
  grace(nowMs: number, sinceMs = nowMs): void {
    this.#silentFromMs = Math.max(this.#silentFromMs, nowMs, sinceMs + wayBackMs(this.#leaseMs));
  }

  /** Must be called for each accepted report or beat of a node that the log calls ready. */
  hear(node: string, known: LeaseKnown | undefined, nowMs: number): void {
    this.#lastHeardMs.set(node, nowMs);
    this.withholding.release(node);
    if (known !== undefined) this.withholding.hear(node, known, nowMs);
  }

  /**
   * Asks the voters early not to vouch for silent hosts, before their containers may be
   * started elsewhere. Hosts whose silence proved nothing, because the leader itself was cut
   * off, may be vouched for again.
   */
  withhold({ state }: Cluster, nowMs: number): void {
    const silentMs = withholdAfterMs(this.#leaseMs);
    const silent = Object.keys(state.nodes).filter(
      (name) => state.nodes[name]?.state === NodeState.LOST || nowMs - this.#heardMs(name) >= silentMs,
    );
    this.withholding.set(silent);
  }

  /**
   * Takes in a report that is full or continues what is known of the node. The cost depends only on the size of
   * the report. Returns true when it contains something for the planners.
   */
  accept(cluster: Cluster, node: string, report: Report, current: boolean, nowMs: number): boolean {
    this.#lastReportMs.set(node, nowMs);
    this.hear(node, report.lease, nowMs);
    this.fresh.add(node);
    cluster.altered.add(node);
    const known = this.nodes.get(node);
    const picture = known ?? new NodePicture();
    this.#tellSources(cluster, node, known, report);
    const wasCurrent = picture.current;
    const { fenceClosed, fenceFault, fenceMs } = picture.report;
    const news = picture.take(report, current);
    const { oldestMs } = report.translated ?? {};
    picture.translatedSinceMs = oldestMs === undefined ? undefined : nowMs - oldestMs;
    if (known === undefined) this.nodes.set(node, picture);
    // Containers that the log places here may be missing from a full report, so all of them
    // are compared with the log.
    if (report.base === 0) this.reopen(node, cluster.index.onNode.get(node) ?? []);
    for (const { containerId, restartInMs } of news.listed)
      if (restartInMs > 0) this.#restartsAtMs.set(containerId, nowMs + restartInMs);
      else this.#restartsAtMs.delete(containerId);
    this.balancer.book.accept(cluster, node, { info: picture.info, load: report.load, ...news }, nowMs);
    for (const one of report.migrations) this.#acceptMigration(cluster, node, one, nowMs);
    if (fenceClosed !== report.fenceClosed) this.#tellSourcesOfFence(cluster, node);
    return (
      report.base === 0 ||
      picture.open.size > 0 ||
      current !== wasCurrent ||
      fenceMs !== report.fenceMs ||
      fenceFault !== report.fenceFault ||
      fenceClosed !== report.fenceClosed ||
      report.imagesChanged ||
      report.leaving !== undefined ||
      report.standstills.length > 0 ||
      report.migrations.length + report.checkpoints.length + report.removedCheckpoints.length > 0
    );
  }

  /** Marks these containers for another comparison with the log, because the log has changed. */
  reopen(node: string, containers: Iterable<string>): void {
    const open = this.nodes.get(node)?.open;
    if (open !== undefined) for (const id of containers) open.add(id);
  }

  /** Milliseconds until the container is started again by itself; 0 when no start is pending. */
  restartInMs(containerId: string, nowMs: number): number {
    const atMs = this.#restartsAtMs.get(containerId);
    return atMs === undefined ? 0 : Math.max(1, atMs - nowMs);
  }

  /**
   * Takes in what one side reports of a migration. The node that sent the report says which side that is,
   * because the roles change with the switch.
   */
  #acceptMigration(cluster: Cluster, node: string, report: MigrationReport, nowMs: number): void {
    const migration = cluster.state.migrations[report.id];
    if (migration === undefined || !cluster.index.moving.has(report.id)) return;
    if (node !== migration.from && node !== migration.to) return;
    const before = this.migrations.get(report.id);
    const seen = migrationSeen(before, node === migration.from ? "source" : "target", report, nowMs);
    this.migrations.set(report.id, seen);
    const { phase, pageSession } = before?.target ?? {};
    const isTold =
      (seen.copy && before?.copy !== true) ||
      (node === migration.to && (report.phase !== phase || report.pageSession !== pageSession));
    if (isTold) touchNode(cluster, migration.from, { container: migration.containerId });
  }

  /**
   * Marks the source's orders as changed when the container runs or has ended at its target. Until then the
   * source keeps its frozen copy.
   */
  #tellSources(cluster: Cluster, node: string, before: NodeSeen | undefined, report: Report): void {
    for (const { containerId, state } of report.allocations) {
      const migrationId = cluster.state.containers[containerId]?.migrationId;
      if (migrationId === undefined || migrationId === "") continue;
      const migration = cluster.state.migrations[migrationId];
      if (migration?.to === node && observedOn(before, containerId)?.state !== state)
        touchNode(cluster, migration.from, { container: containerId });
    }
  }

  /**
   * Marks the sources' orders as changed when a target's fence opens or closes. Sources keep their copy for
   * as long as the container is frozen at its target.
   */
  #tellSourcesOfFence(cluster: Cluster, node: string): void {
    for (const id of cluster.index.moving) {
      const migration = cluster.state.migrations[id];
      if (migration?.to === node) touchNode(cluster, migration.from, { container: migration.containerId });
    }
  }

  /** Notes that the node was sent newer orders than its last report knew of. */
  outdate(node: string): void {
    const seen = this.nodes.get(node);
    if (seen !== undefined) seen.current = false;
  }

  /** Drops what belongs to migrations, containers and nodes that no longer exist. */
  forget(cluster: Cluster): void {
    for (const id of this.migrations.keys()) if (!cluster.index.moving.has(id)) this.migrations.delete(id);
    for (const id of this.#restartsAtMs.keys())
      if (cluster.state.containers[id] === undefined) this.#restartsAtMs.delete(id);
    // The removal of a node also changes the peers, so nothing has to be done while these are the same.
    const { peers } = cluster;
    if (peers === this.#peers && peers.version === this.#peersVersion) return;
    this.#peers = peers;
    this.#peersVersion = peers.version;
    for (const name of new Set([...this.nodes.keys(), ...this.withholding.hosts]))
      if (cluster.state.nodes[name] === undefined) {
        this.nodes.delete(name);
        this.#lastReportMs.delete(name);
        this.#lastHeardMs.delete(name);
        this.withholding.forget(name);
      }
  }
}

export const loadOf = (seen: NodeSeen | undefined): Load => seen?.report.load ?? LoadMessage.fromPartial({});
