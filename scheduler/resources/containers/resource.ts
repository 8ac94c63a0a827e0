/**
 * Carries out the API's calls about images, containers and moves: checks them against the state for a clear
 * error, then proposes them; `apply` makes the final decision.
 */

import { GodwitError } from "../../../shared/error.ts";
import {
  AllocationState,
  Container,
  DesiredState,
  Migration,
  type Command,
  type ContainerUpdated,
} from "../../../proto/gen/godwit/v1/log.ts";
import {
  ContainerSpec,
  FailoverPolicy,
  type Image,
  MigrationMode,
  MigrationPolicy,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, formatCpus } from "../../model/quantity.ts";
import { checkedForecast } from "../../model/forecast-check.ts";
import { resolveSpec, withLxcfs } from "../../model/resolve-spec.ts";
import { checkImage, checkSpec } from "../../model/spec-check.ts";
import { command } from "../../plan/command.ts";
import { chooseStoppedTarget, chooseTarget, stayCheck, targetRefusals } from "../../plan/movable.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import type { MovePlan, MoveRequest } from "../../public.ts";
import { NODE_PIDS } from "../../state/capacity.ts";
import { nameOf, type Cluster } from "../../state/cluster.ts";
import { leaveCheck, resolveMode, staysStopped, stoppedMoveCheck } from "../../state/move-check.ts";
import type { Outcome } from "../../state/rejection.ts";
import { verificationOf, verifyCheck } from "../../state/verification.ts";
import { idFrom, type Machine } from "../../log/machine.ts";
import { allow } from "../allow.ts";
import {
  checkKnownToAll,
  checkUpgraded,
  hasSandboxes,
  imageForAll,
  SINCE,
  withDiskQuota,
  withNetworking,
} from "../../state/log-version.ts";
import { takeRequestId } from "../../leader/requests/request.ts";
import { unknownContainer, unknownImage, unknownNode } from "../unknown.ts";

/**
 * Examines nodes with containers first. Usually one of them is large enough, which saves a look at all
 * nodes of a very large cluster.
 */
const hasRoomSomewhere = ({ index, state }: Cluster, { limits }: ContainerSpec): boolean => {
  if (limits === undefined) return true;
  const { cpuMillis, memoryBytes, pids } = limits;
  if (pids > NODE_PIDS) return false;
  const isLargeEnough = (name: string): boolean => {
    const info = state.nodes[name]?.info;
    return info !== undefined && info.memoryBytes >= memoryBytes && info.cpuMillis >= cpuMillis;
  };
  for (const name of index.onNode.keys()) if (isLargeEnough(name)) return true;
  return Object.keys(state.nodes).some(isLargeEnough);
};

export class Operations {
  readonly #cluster: Cluster;
  readonly #proposeCommand: (command: Command) => Promise<Outcome>;
  readonly #machine: Machine;
  readonly #seen: () => ObservedMoves;
  readonly #logVersion: () => number;

  constructor(
    cluster: Cluster,
    propose: (command: Command) => Promise<Outcome>,
    machine: Machine,
    seen: () => ObservedMoves,
    logVersion: () => number,
  ) {
    this.#seen = seen;
    this.#logVersion = logVersion;
    this.#cluster = cluster;
    this.#proposeCommand = propose;
    this.#machine = machine;
  }

  async #propose(proposed: Command, requestId = takeRequestId()): Promise<void> {
    allow(await this.#proposeCommand(requestId === undefined ? proposed : { ...proposed, requestId }));
  }
  #container(id: string): Container {
    const container = this.#cluster.state.containers[id];
    if (container === undefined) throw unknownContainer(id);
    return container;
  }

  async addImage(image: Image): Promise<void> {
    checkImage(image);
    await this.#propose(
      command("imageAdded", { image: imageForAll(image, this.#logVersion()), keepsImages: true }),
    );
  }
  async removeImage(name: string, keepsContent?: true): Promise<void> {
    if (keepsContent) checkUpgraded(this.#logVersion(), SINCE.v0_3);
    await this.#propose(command("imageRemoved", { name, keepsContent }));
  }

  async createContainer(given: ContainerSpec): Promise<Pick<Container, "id">> {
    checkSpec(given);
    checkKnownToAll(given, this.#logVersion());
    const { state, index } = this.#cluster;
    const request = takeRequestId();
    const id = request ?? idFrom(this.#machine);
    if (state.containers[id]?.spec?.name === given.name) return { id };
    if (index.requests.has(id))
      throw new GodwitError(
        "not-found",
        `${given.name} was created by this request and has since been removed`,
      );
    const image = state.images[given.image];
    if (image === undefined) throw unknownImage(given.image);
    if (index.idByName.has(given.name))
      throw new GodwitError(
        "exists",
        `a container named ${given.name} already exists: remove it or choose another name`,
      );
    this.#checkEverFits(given);
    const failoverSaid = given.failover === FailoverPolicy.AUTO;
    const connected = withNetworking({ ...given, failoverSaid }, this.#cluster, this.#logVersion());
    const spec = resolveSpec(
      withDiskQuota(connected, this.#cluster, this.#logVersion()),
      image,
      hasSandboxes(this.#cluster, this.#logVersion()),
    );
    await this.#propose(command("containerCreated", { id, spec: withLxcfs(spec, state.nodes) }), request);
    return { id };
  }

  /** Refuses a container that no node can ever hold: waiting for room would not help. */
  #checkEverFits(spec: ContainerSpec): void {
    const { nodes } = this.#cluster.state;
    if (spec.node !== "" && nodes[spec.node] === undefined) throw unknownNode(spec.node);
    if (spec.node === "" && hasRoomSomewhere(this.#cluster, spec)) return;
    const candidates = Object.values(nodes).filter(
      (node) => spec.node === "" || node.info?.name === spec.node,
    );
    if (candidates.length === 0 || spec.limits === undefined) return;
    const where = spec.node === "" ? "any node has" : `node ${spec.node} has`;
    const most = (of: (node: (typeof candidates)[number]) => number): number =>
      Math.max(...candidates.map(of));
    const { memoryBytes, cpuMillis, pids } = spec.limits;
    const memory = most((node) => node.info?.memoryBytes ?? 0);
    if (memoryBytes > memory)
      throw new GodwitError(
        "exhausted",
        `${formatBytes(memoryBytes)} of memory is more than ${where} (${formatBytes(memory)})`,
      );
    const cpus = most((node) => node.info?.cpuMillis ?? 0);
    if (cpuMillis > cpus)
      throw new GodwitError(
        "exhausted",
        `${formatCpus(cpuMillis)} is more than ${where} (${formatCpus(cpus)})`,
      );
    if (pids > NODE_PIDS)
      throw new GodwitError("exhausted", `${pids} pids is more than ${where} (${NODE_PIDS})`);
  }

  async setDesired(id: string, action: "start" | "stop" | "restart"): Promise<void> {
    const container = this.#container(id);
    const { desired, restartGeneration } = container;
    if (action === "stop") {
      await this.#propose(
        command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration }),
      );
      return;
    }
    const state = container.allocation?.state;
    const over = state === AllocationState.EXITED || state === AllocationState.FAILED;
    if (action === "start" && desired === DesiredState.RUNNING && !over && !container.removing) return;
    // An agent cannot tell a container that may start again from one that ended for good under its restart
    // policy. The raised generation tells it to start.
    const next = restartGeneration + 1;
    await this.#propose(
      command("containerDesiredSet", { id, desired: DesiredState.RUNNING, restartGeneration: next }),
    );
  }

  async updateContainer({ after, before, id, restart }: ContainerUpdated): Promise<void> {
    if (before === undefined || after === undefined)
      throw new GodwitError("invalid", "an update needs the container's present spec and its new one");
    checkUpgraded(this.#logVersion(), SINCE.v0_2);
    checkKnownToAll(after, this.#logVersion());
    // This also keeps oversized specs out of the log.
    [before, after].forEach(checkSpec);
    const failoverSaid =
      after.failover === before.failover ? before.failoverSaid : after.failover === FailoverPolicy.AUTO;
    await this.#propose(
      command("containerUpdated", { id, before, after: { ...after, failoverSaid }, restart }),
    );
  }

  async removeContainer(id: string, force: boolean): Promise<void> {
    await this.#propose(command("containerRemoveRequested", { id, force }));
  }

  planMove(request: MoveRequest): MovePlan {
    const container = this.#container(request.containerId);
    if (request.verify === true) checkUpgraded(this.#logVersion(), SINCE.v0_3);
    const seen = this.#seen();
    const from = container.allocation?.node ?? "";
    if (request.stopped === true && staysStopped(container)) return this.#planStoppedMove(container, request);
    const mode = resolveMode(request.mode, container.spec?.migration);
    if (mode === undefined)
      throw new GodwitError(
        "refused",
        "unknown migration mode: use auto, precopy, postcopy, checkpoint or cold",
      );
    allow(stayCheck(this.#cluster, seen, container, false, mode, request.isTried));
    const to = this.#target(seen, container, mode, request.to);
    const terms = { nodes: [from, to], mode, asked: request.verify };
    allow(verifyCheck(this.#cluster.state, terms));
    return {
      from,
      to,
      mode,
      blackoutBudgetMs: request.blackoutBudgetMs || (container.spec?.blackoutBudgetMs ?? 0),
      bandwidthBytesPerSecond: request.bandwidthBytesPerSecond ?? 0,
      ...verificationOf(this.#cluster.state, container.spec, terms),
    };
  }

  #planStoppedMove(container: Container, request: MoveRequest): MovePlan {
    const [cluster, seen, mode] = [this.#cluster, this.#seen(), MigrationMode.COLD];
    if (resolveMode(request.mode, MigrationPolicy.COLD) !== mode)
      throw new GodwitError(
        "refused",
        `${nameOf(container)} is stopped, so it cannot be moved live: leave out --mode`,
      );
    checkUpgraded(this.#logVersion(), SINCE.v0_3);
    allow(leaveCheck(cluster, container, false, true));
    const from = container.allocation?.node ?? "";
    const to = this.#target(
      seen,
      container,
      mode,
      request.to ?? chooseStoppedTarget(cluster, seen, container).node,
    );
    allow(
      stoppedMoveCheck(cluster, to) ??
        verifyCheck(cluster.state, { nodes: [from, to], mode, asked: request.verify }),
    );
    const { bandwidthBytesPerSecond = 0 } = request;
    return { from, to, mode, blackoutBudgetMs: 0, bandwidthBytesPerSecond, stopped: true };
  }

  /** Checks the target that was named, or chooses one. */
  #target(seen: ObservedMoves, container: Container, mode: MigrationMode, named: string | undefined): string {
    if (named !== undefined) {
      allow(targetRefusals(this.#cluster, seen, container, named, mode)[0]);
      return named;
    }
    const placement = chooseTarget(this.#cluster, seen, container, { mode });
    if (placement.node === undefined)
      throw new GodwitError("exhausted", `${nameOf(container)} cannot be moved: ${placement.failure}`);
    return placement.node;
  }

  async startMigration(order: MoveRequest): Promise<Migration> {
    const request = takeRequestId();
    const id = request ?? idFrom(this.#machine);
    const known = this.#cluster.state.migrations[id];
    if (known !== undefined) return Migration.fromPartial(known);
    const { from, to, mode, blackoutBudgetMs, bandwidthBytesPerSecond, stopped } = this.planMove(order);
    const container = this.#container(order.containerId);
    await this.#propose(
      command("migrationStarted", {
        id,
        containerId: order.containerId,
        from,
        to,
        epoch: (container.allocation?.epoch ?? 0) + 1,
        mode,
        blackoutBudgetMs,
        drainId: "",
        reason: order.reason,
        bandwidthBytesPerSecond,
        ...(stopped && { stopped }),
        ...(order.verify === undefined ? {} : { verify: order.verify }),
        ...(order.predicted === undefined ? {} : { predicted: checkedForecast(order.predicted) }),
      }),
      request,
    );
    const migration = this.#cluster.state.migrations[id];
    if (migration === undefined)
      throw new GodwitError("internal", `migration ${id} is missing although it was just created`);
    return Migration.fromPartial(migration);
  }

  async cancelMigration(id: string): Promise<void> {
    await this.#propose(command("migrationCancelRequested", { id }));
  }

  async setVerifyMoves(enabled: boolean): Promise<void> {
    checkUpgraded(this.#logVersion(), SINCE.v0_3);
    await this.#propose(command("verifyMovesSet", { enabled }));
  }

  async setDirectMoves(enabled: boolean): Promise<void> {
    checkUpgraded(this.#logVersion(), SINCE.v0_3);
    await this.#propose(command("directMovesSet", { enabled }));
  }
}
