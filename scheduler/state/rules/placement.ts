/**
 * Commands that affect placement: node labels, projects, the default strategy, and making room for other
 * containers.
 */

import { isName } from "../../../proto/contract/ids.ts";
import type {
  AllocationReleased,
  Container,
  ContainerPreempted,
  NodeLabelsSet,
  PlacementDefaultSet,
  Project,
  ProjectRemoved,
  ProjectSet,
} from "../../../proto/gen/godwit/v1/log.ts";
import { PreemptionPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { quoted } from "../../../proto/settings/invalid.ts";
import { nodeLabelsFault } from "../../model/report-check.ts";
import { nameOf, reindex, type Cluster } from "../cluster.ts";
import { priorityOf } from "../placement-index.ts";
import { whenStopped } from "../resting.ts";
import { noSuchNode, outcomeOf, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { rememberZone } from "../zones.ts";
import { isAsleep } from "../sleep.ts";
import { NODE_PIDS } from "../capacity.ts";
import { checkDomains } from "../../../proto/contract/routes.ts";
import { checkLimits } from "../../../proto/settings/declared/limits.ts";

export const nodeLabelsSet = (cluster: Cluster, { node: name, set, remove }: NodeLabelsSet): Outcome => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const labels = Object.fromEntries(
    Object.entries(node.labels).filter(([key]) => !remove.includes(key) && !Object.hasOwn(set, key)),
  );
  const next = { ...labels, ...set };
  const fault = nodeLabelsFault(next);
  if (fault !== undefined) return reject("invalid", fault);
  node.labels = next;
  cluster.news.freed.add(name);
  return undefined;
};

/** Returns what is wrong with the limits that the project gives each of its containers. */
const containerLimitsFault = (project: Project): string | undefined => {
  const { containerDiskBytes: diskBytes, containerMemoryBytes: memoryBytes, containerPids: pids } = project;
  if (project.isolated !== true)
    return (diskBytes ?? memoryBytes ?? pids) === undefined
      ? undefined
      : "only an isolated project gives limits to each container: add --isolated";
  if (!diskBytes || !memoryBytes || !pids)
    return "the containers of an isolated project need limits for memory, processes and disk: none can be 0";
  if (pids > NODE_PIDS) return `${pids} pids is more than any node has (${NODE_PIDS})`;
  return outcomeOf(() => checkLimits({ cpuMillis: 0, diskBytes, memoryBytes, pids }))?.message;
};

export const projectSet = (cluster: Cluster, { project }: ProjectSet): Outcome => {
  if (project === undefined || !isName(project.name))
    return reject("invalid", `${quoted(project?.name ?? "")} is not a valid project name`);
  const { domains, name, noOutbound: _, isolated: __, ...limits } = project;
  const invalid = outcomeOf(() => checkDomains(domains?.list ?? []));
  if (invalid !== undefined) return invalid;
  for (const [what, value = 0] of Object.entries(limits))
    if (!Number.isSafeInteger(value) || value < 0)
      return reject("invalid", `the limit ${what} of project ${name} is not a whole number: ${value}`);
  const fault = containerLimitsFault(project);
  if (fault !== undefined) return reject("invalid", fault);
  cluster.state.projects[name] = project;
  cluster.relisted.projects.add(name);
  return undefined;
};

export const projectRemoved = (cluster: Cluster, { name }: ProjectRemoved): Outcome => {
  if (cluster.state.projects[name] === undefined)
    return reject(
      "not-found",
      `project ${name} has no limits: "godwit project ls" lists the projects that have some`,
    );
  delete cluster.state.projects[name];
  cluster.relisted.projects.add(name);
  return undefined;
};

export const placementDefaultSet = (cluster: Cluster, { strategy }: PlacementDefaultSet): Outcome => {
  cluster.state.defaultStrategy = strategy;
  return undefined;
};

/**
 * Returns why a container must not make room for the other, whether by a move or a stop; undefined means that
 * it may.
 */
export const yieldCheck = (victim: Container, waiting: Container | undefined): Outcome => {
  if (waiting === undefined)
    return reject("not-found", "the container that needed the room no longer exists");
  if (priorityOf(victim) >= priorityOf(waiting))
    return reject(
      "refused",
      `${nameOf(victim)} has priority ${priorityOf(victim)} and does not yield to ${nameOf(waiting)} (${priorityOf(waiting)})`,
    );
  if (victim.spec?.preemption === PreemptionPolicy.NEVER)
    return reject("refused", `${nameOf(victim)} never makes room for others (--preemption never)`);
  return undefined;
};

export const containerPreempted = (
  cluster: Cluster,
  { containerId, node, epoch, forContainerId, hadEnded }: ContainerPreempted,
  { atMs }: ApplyContext,
): Outcome => {
  const { state, index } = cluster;
  const container = state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const { allocation } = container;
  if (allocation?.node !== node || allocation.epoch !== epoch || state.nodes[node] === undefined)
    return reject("refused", `${nameOf(container)} is not on ${node}, or has another epoch there`);
  if (container.removing || container.migrationId !== "")
    return reject("refused", `${nameOf(container)} is leaving ${node} already`);
  if (index.placement.preempted.has(containerId))
    return reject("refused", `${nameOf(container)} is being stopped already to make room`);
  const waiting = state.containers[forContainerId];
  const refused = yieldCheck(container, waiting);
  if (refused !== undefined) return refused;
  if (waiting === undefined || !index.unplaced.has(forContainerId))
    return reject("refused", `${forContainerId} has a node already and needs no room`);
  if (container.spec?.preemption !== PreemptionPolicy.STOP)
    return reject("refused", `${nameOf(container)} may be moved to make room, but not stopped`);
  if (isAsleep(container))
    return reject("refused", `${nameOf(container)} is asleep, and a stop would discard its memory`);
  reindex(cluster, container, () => {
    container.preemption = {
      forContainerId,
      forName: nameOf(waiting),
      forPriority: priorityOf(waiting),
      node,
      atMs,
      endedAtMs: 0,
      ...(hadEnded === undefined ? {} : { hadEnded }),
    };
  });
  waiting.nominatedNode = node;
  return undefined;
};

export const allocationReleased = (cluster: Cluster, released: AllocationReleased): Outcome =>
  whenStopped(cluster, released, (container, { forName, forPriority }) => {
    rememberZone(cluster, container);
    container.releasedEpoch = released.epoch;
    container.allocation = undefined;
    container.placementFailure = `stopped on ${released.node} to make room for ${forName} (priority ${forPriority}), and waits for room`;
  });
