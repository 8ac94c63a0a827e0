/** Containers and their allocations. */

import { GodwitError } from "../../../shared/error.ts";
import {
  Container,
  DesiredState,
  type ContainerCreated,
  type ContainerUpdated,
} from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, FailoverPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../../model/allocation-state.ts";
import { formatBytes, formatCpus } from "../../model/quantity.ts";
import { resolveRouting, resolveSpec, withLxcfs } from "../../model/resolve-spec.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { command } from "../../state/command.ts";
import { type PlacementView, viewPlacement } from "../../plan/placement/view.ts";
import { settingsProgress, type SettingsProgress } from "../../plan/settings-progress.ts";
import { NODE_PIDS } from "../../state/capacity.ts";
import { type Cluster, publisherOf } from "../../state/cluster.ts";
import { withoutVersions } from "../../state/secret-versions.ts";
import { CHECKS_PORTS, portNotices, portsCheck } from "../../state/port-owners.ts";
import { isAsleep } from "../../state/sleep.ts";
import { breaksRule, requestCheck, underRule } from "../../state/isolation-rule.ts";
import { allow, Operations } from "../operations.ts";
import { unknownImage, unknownNode, knownContainer } from "../unknown.ts";
import { newContainerCheck } from "../../state/rules/containers.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { routeNotices } from "../../state/route-owners.ts";
import { imageOf } from "../../state/image-of.ts";
import { hasNewSetting } from "../../state/upgrade.ts";
import { withDiskQuota, withNetworking, withSecretFiles } from "./completed-spec.ts";

/**
 * Examines nodes with containers first. Usually one of them is large enough, which avoids checking all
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

export class ContainerOperations extends Operations {
  /**
   * Resolves `spec.imageDigest` from `spec.image`. A container for which there is no room is recorded and
   * waits.
   * @param ingress makes it the cluster's proxy
   */
  async create(given: ContainerSpec, ingress?: ContainerCreated["ingress"]): Promise<Pick<Container, "id">> {
    const { state, index } = this.cluster;
    const request = this.context.takeRequestId();
    const id = request ?? this.context.newId();
    if (state.containers[id]?.spec?.name === given.name) return { id };
    if (index.requests.has(id))
      throw new GodwitError(
        "not-found",
        `${given.name} was created by this request and has since been removed`,
      );
    await this.propose(command("containerCreated", { ...this.#creation(id, given), ingress }), request);
    return { id };
  }

  /** Returns where `create` would place the container now, or throws what `create` would throw. */
  plan(given: ContainerSpec): PlacementView & { readonly notices: string[] } {
    const { spec } = this.#creation(this.context.newId(), given);
    const notices = [...routeNotices(this.cluster, spec)];
    return { ...viewPlacement(this.cluster, this.seen, Container.fromPartial({ spec })), notices };
  }

  /** Says which of its ports the container does not get, and why its routes are not served. */
  notices(id: string): string[] {
    const container = knownContainer(this.cluster, id);
    return [
      ...portNotices(this.cluster, publisherOf(container), container.spec),
      ...routeNotices(this.cluster, container.spec),
    ];
  }

  /** Returns the command that creates the container, or throws what the log would reject it with now. */
  #creation(id: string, given: ContainerSpec): ContainerCreated {
    checkSpec(given);
    if (hasNewSetting(given)) this.requireUpgrade();
    const { state, index } = this.cluster;
    const image = state.images[given.image];
    if (image === undefined) throw unknownImage(given.image);
    if (index.idByName.has(given.name))
      throw new GodwitError(
        "exists",
        `a container named ${given.name} already exists: remove it or choose another name`,
      );
    this.#checkEverFits(underRule(state, given));
    const failoverSaid = given.failover === FailoverPolicy.AUTO;
    const connected = withNetworking({ ...given, failoverSaid });
    const spec = resolveSpec(withDiskQuota(connected, this.cluster), image);
    const withFiles = withSecretFiles(withoutVersions(spec));
    allow(requestCheck(this.cluster, withFiles));
    const created = { id, spec: underRule(state, withLxcfs(withFiles, state.nodes)), ...CHECKS_PORTS };
    allow(newContainerCheck(this.cluster, created));
    return created;
  }

  /** Refuses a container that no node can ever hold: waiting for room would not help. */
  #checkEverFits(spec: ContainerSpec): void {
    const { nodes } = this.cluster.state;
    if (spec.node !== "" && nodes[spec.node] === undefined) throw unknownNode(spec.node);
    if (spec.node === "" && hasRoomSomewhere(this.cluster, spec)) return;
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
    const container = knownContainer(this.cluster, id);
    const { allocation, restartGeneration } = container;
    const isWanted = action === "start" && container.desired === DesiredState.RUNNING;
    if (isWanted && isAsleep(container)) {
      await this.propose(command("sleepRequested", { containerId: id, wake: true }));
      return;
    }
    // The log keeps the last end while the host carries out a start. A second start would then stop the container again.
    const seen = allocation && this.seen.nodes.get(allocation.node)?.allocations.get(id);
    const isUnderWay = seen && (seen.restartGeneration < restartGeneration || !isOver(seen.state));
    const hasEnded = allocation !== undefined && isOver(allocation.state) && !isUnderWay;
    if (isWanted && !hasEnded && !container.removing) return;
    // An agent cannot tell a container that may start again from one that ended for good under its restart
    // policy. The raised generation tells it to start.
    const order =
      action === "stop"
        ? { desired: DesiredState.STOPPED, restartGeneration }
        : { desired: DesiredState.RUNNING, restartGeneration: restartGeneration + 1 };
    await this.propose(command("containerDesiredSet", { id, ...order }));
  }

  /** Stops the container by SIGKILL, also if it is being stopped already. */
  async kill(id: string): Promise<void> {
    const { restartGeneration } = knownContainer(this.cluster, id);
    await this.propose(
      command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration, kill: true }),
    );
  }

  async setPaused(id: string, paused: boolean): Promise<void> {
    await this.propose(command("containerPauseSet", { id, paused }));
  }

  async update({ after, before, id, restart }: ContainerUpdated): Promise<void> {
    if (before === undefined || after === undefined)
      throw new GodwitError("invalid", "an update needs the container's present spec and its new one");
    if (hasNewSetting(after)) this.requireUpgrade();
    // This also keeps oversized specs out of the log.
    [before, after].forEach(checkSpec);
    // The log checks the ports only once all schedulers are upgraded.
    allow(portsCheck(this.cluster, publisherOf(knownContainer(this.cluster, id)), after));
    const failoverSaid =
      after.failover === before.failover ? before.failoverSaid : after.failover === FailoverPolicy.AUTO;
    const { state } = this.cluster;
    // The project's limits are added only for a new start, because they could kill a running container.
    const startsAnew = restart || knownContainer(this.cluster, id).desired !== DesiredState.RUNNING;
    const joinsRule = startsAnew && isIsolated(after) && breaksRule(state, before);
    // Clients need not know the quota's file system, and cannot change it.
    const diskOnXfs = knownContainer(this.cluster, id).spec?.limits?.diskOnXfs;
    const onItsDisk = (spec: ContainerSpec): ContainerSpec =>
      spec.limits === undefined || spec.limits.diskOnXfs === diskOnXfs
        ? spec
        : { ...spec, limits: { ...spec.limits, diskOnXfs } };
    // Clients of earlier versions do not see routes, and leave them as they are.
    const unseen =
      (before.routing ?? after.routing) ? undefined : knownContainer(this.cluster, id).spec?.routing;
    const routing = unseen ?? resolveRouting(after, imageOf(this.cluster, after));
    await this.propose(
      command("containerUpdated", {
        id,
        before: unseen ? { ...onItsDisk(before), routing } : onItsDisk(before),
        after: { ...onItsDisk(joinsRule ? underRule(state, after) : after), failoverSaid, routing },
        restart,
        ...CHECKS_PORTS,
      }),
    );
  }

  settingsProgress(id: string): SettingsProgress {
    return settingsProgress(this.cluster, this.seen, id);
  }

  /** Resolves when the removal is recorded. Refuses to remove a running container without `force`. */
  async remove(id: string, force: boolean): Promise<void> {
    await this.propose(command("containerRemoveRequested", { id, force }));
  }
}
