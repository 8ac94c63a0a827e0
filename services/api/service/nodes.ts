/** Handles the API's calls about nodes and the cluster's status. */

import {
  NodeSummary,
  type ClusterStatus,
  type ListNodesResponse,
  type RemoveNodeRequest,
  type RemoveNodeResponse,
  type SetNodeZoneRequest,
  type SetSchedulableRequest,
  type StatusRequest,
  type TrustNodeKeyRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { NodePowerSet } from "../../../proto/gen/godwit/v1/power.ts";
import { withDeadline } from "../../../shared/async/deadline.ts";
import { GodwitError } from "../../../shared/error.ts";
import { agentUser } from "../../../proto/contract/subjects.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { isDown, type LogServer, type Scheduler } from "../../../scheduler/mod.ts";
import { inTurn } from "../access/call-meter.ts";
import { sight } from "../access/scope.ts";
import { findNode, projectOfContainer } from "../find.ts";
import type { LeaderGate } from "../leader-gate.ts";
import { containerState, type StateContainer } from "../view/container.ts";
import { migrationEnded } from "../view/migration.ts";
import { nodeSummary } from "../view/node.ts";
import { visibleTexts, warningsOf } from "../warnings.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export interface Versions {
  readonly godwit: string;
  /** Version of the nats-server that is connected right now. */
  readonly nats: () => string;
}

const SERVERS_MS = 1_000;
const CONFIRM_MS = 1_000;

export class NodeService {
  readonly #scheduler: Scheduler;
  readonly #gate: LeaderGate;
  readonly #versions: Versions;

  constructor(scheduler: Scheduler, gate: LeaderGate, versions: Versions) {
    this.#gate = gate;
    this.#scheduler = scheduler;
    this.#versions = versions;
  }

  /**
   * Describes the cluster as the leader knows it, even while the log does not answer. With `local`, it
   * describes it as this scheduler knows it.
   */
  async status(request: StatusRequest, signal: AbortSignal): Promise<ClusterStatus> {
    const doubts: string[] = [];
    if (request.local !== true) {
      this.#gate.look();
      try {
        await this.#gate.enter(AbortSignal.any([signal, AbortSignal.timeout(CONFIRM_MS)]));
      } catch {
        this.#gate.look();
        doubts.push("this may be out of date: the log does not confirm the leader");
      }
    }
    const servers = await this.#servers();
    return await inTurn(signal, () => this.#statusOf(servers, doubts));
  }

  #statusOf(servers: readonly LogServer[], doubts: readonly string[]): ClusterStatus {
    const status = this.#scheduler.status();
    const state = this.#scheduler.state();
    const nodes = Object.entries(state.nodes);
    const lost = nodes
      .filter(([, node]) => node.state === NodeState.LOST && !isDown(node))
      .map(([name]) => name);
    const off = nodes.filter(([, node]) => isDown(node)).length;
    const sees = sight();
    const containers = Object.values(state.containers).filter(({ spec }) => sees(projectOfSpec(spec)));
    const states = containers.map((one) => containerState(one, lost.includes(one.allocation?.node ?? "")));
    const running = states.filter((name) => name === "running" || name === "migrating");
    const warnings = [...doubts, ...visibleTexts(warningsOf(this.#scheduler, containers, status))];
    return {
      leader: status.leaderId,
      epoch: status.epoch,
      logSequence: status.logSequence,
      snapshotSequence: status.snapshotSequence,
      stateHash: status.snapshotHash,
      version: this.#versions.godwit,
      natsVersion: this.#versions.nats(),
      nodesReady: nodes.length - lost.length - off,
      nodesOff: off || undefined,
      nodesTotal: nodes.length,
      containersRunning: running.length,
      containersAsleep: states.filter((name) => name === "asleep").length || undefined,
      containersTotal: containers.length,
      migrationsRunning: Object.values(state.migrations).filter(
        (one) => !migrationEnded(one) && sees(projectOfContainer(state, one.containerId)),
      ).length,
      warnings: [...new Set(warnings)],
      schedulers: this.#scheduler
        .schedulers()
        .map(({ id, role, logSequence, addresses, server, silentMs, version }) => ({
          id,
          version,
          role,
          logSequence,
          addresses: [...addresses],
          server,
          silentMs: Math.round(silentMs),
        })),
      servers: servers.map((server) => ({ ...server })),
      answeredBy: this.#scheduler.id,
      failoverOff: state.failoverOff,
      leaseMs: this.#scheduler.lease().ms,
      verifyMoves: state.verifyMoves,
      directMoves: state.directMoves,
      shutdownDeadlineSeconds: state.shutdownDeadlineSeconds,
      logStuckMs: Math.round(status.logStuckMs),
    };
  }

  /**
   * Lists the log's servers. Returns none when the log does not answer in time, because the status
   * must be available even then.
   */
  async #servers(): Promise<readonly LogServer[]> {
    // If the log cannot be asked, the warnings say so.
    return (await withDeadline(this.#scheduler.servers(), SERVERS_MS).catch(() => undefined)) ?? [];
  }

  async list(): Promise<ListNodesResponse> {
    const names = Object.keys(this.#scheduler.state().nodes).sort((a, b) =>
      a.localeCompare(b, "en", { numeric: true }),
    );
    const onNode = Map.groupBy(
      Object.values(this.#scheduler.state().containers),
      (one) => one.allocation?.node,
    );
    return { nodes: names.map((name) => this.#summary(name, onNode.get(name) ?? [])) };
  }

  async setSchedulable(request: SetSchedulableRequest): Promise<NodeSummary> {
    const { name } = findNode(this.#scheduler.state(), request.node);
    await this.#scheduler.nodes.setSchedulable(name, request.schedulable);
    return this.#summary(name);
  }

  async setZone(request: SetNodeZoneRequest): Promise<NodeSummary> {
    const { name } = findNode(this.#scheduler.state(), request.node);
    await this.#scheduler.nodes.setZone(name, request.zone);
    return this.#summary(name);
  }

  async setPower(request: NodePowerSet): Promise<NodeSummary> {
    const { name } = findNode(this.#scheduler.state(), request.node);
    await this.#scheduler.power.set({ ...request, node: name });
    return this.#summary(name);
  }

  async trustKey(request: TrustNodeKeyRequest): Promise<NodeSummary> {
    const name = this.#nameOf(request.node);
    await this.#scheduler.nodes.trustKey(name, request.key);
    const isThere = Object.hasOwn(this.#scheduler.state().nodes, name);
    // The key may be that of a machine that replaces a host that is marked as stolen, and has not joined yet.
    return isThere ? this.#summary(name) : NodeSummary.fromPartial({ name });
  }

  async remove(request: RemoveNodeRequest): Promise<RemoveNodeResponse> {
    if (request.stolen) return await this.#markStolen(request);
    const { name } = findNode(this.#scheduler.state(), request.node);
    return await this.#remove(name, request.isOff);
  }

  async #remove(node: string, isOff: boolean): Promise<RemoveNodeResponse> {
    const { notices, placedAnew, returned } = await this.#scheduler.nodes.remove(node, isOff);
    const lists = { returned: [...returned], placedAnew: [...placedAnew], notices: [...notices] };
    return { node, ...lists, waiting: [], natsUser: "" };
  }

  async #markStolen({ isOff, node }: RemoveNodeRequest): Promise<RemoveNodeResponse> {
    const name = this.#nameOf(node);
    const waiting = await this.#scheduler.nodes.markStolen(name);
    const answer = { node: name, natsUser: agentUser(name) };
    // The planners may have removed the node already, as they do when it had no containers.
    if (!isOff || !Object.hasOwn(this.#scheduler.state().nodes, name))
      return { ...answer, returned: [], placedAnew: [], notices: [], waiting: isOff ? [] : [...waiting] };
    return { ...(await this.#remove(name, true)), ...answer };
  }

  /** Finds the name of a node, or of a removed host. */
  #nameOf(wanted: string): string {
    const state = this.#scheduler.state();
    return Object.hasOwn(state.barredHosts, wanted) ? wanted : findNode(state, wanted).name;
  }

  #summary(name: string, containers?: readonly StateContainer[]): NodeSummary {
    const state = this.#scheduler.state();
    const node = Object.hasOwn(state.nodes, name) ? state.nodes[name] : undefined;
    if (node === undefined) throw new GodwitError("not-found", `node ${name} was removed in the meantime`);
    return nodeSummary(state, name, node, this.#scheduler.runtime().node(name), containers);
  }
}

export const nodeHandlers = (calls: Calls, nodes: NodeService) =>
  ({
    status: [inProject("view"), calls.anywhere((request, signal) => nodes.status(request, signal))],
    listNodes: [inProject("view"), calls.unary(() => nodes.list())],
    trustNodeKey: [inCluster("admin"), calls.change((request) => nodes.trustKey(request))],
    setSchedulable: [inCluster("hosts"), calls.change((request) => nodes.setSchedulable(request))],
    setNodePower: [inCluster("hosts"), calls.change((request) => nodes.setPower(request))],
    setNodeZone: [inCluster("admin"), calls.change((request) => nodes.setZone(request))],
    removeNode: [inCluster("admin"), calls.change((request) => nodes.remove(request))],
  }) satisfies Handlers;
