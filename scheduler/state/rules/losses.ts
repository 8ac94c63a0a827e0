/** Records what failovers have lost, until somebody acknowledges it. */

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { Loss, LossesAcknowledged } from "../../../proto/gen/godwit/v1/failover.ts";
import type { AllocationPlaced, Container } from "../../../proto/gen/godwit/v1/log.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { formatTime, someOf } from "../../model/quantity.ts";
import { type Cluster, nameOf } from "../cluster.ts";
import { hasRun, isGivenUp, silentSinceMs } from "../failover.ts";
import type { Outcome } from "../rejection.ts";
import { volumesNeededBy } from "../sharing.ts";

/** A container's first loss is kept, and its newest ones up to this number in all. Events have the others. */
const MAX_OF_ONE = 8;
/** `status` describes the losses of this many containers of a project, and only names the others. */
const MAX_DESCRIBED = 5;

/**
 * Returns what a placement costs the container, or one that shares its volumes; undefined if it costs nothing.
 * Call this before the placement is applied.
 */
export function lossOf(
  cluster: Cluster,
  container: Container,
  { checkpointId = "", node, replicaAtMs }: AllocationPlaced,
): Omit<Loss, "atMs"> | undefined {
  const { checkpoints, nodes } = cluster.state;
  const { allocation } = container;
  const hasOwnFiles = checkpointId !== "" || (allocation !== undefined && hasRun(allocation));
  if (!hasOwnFiles && replicaAtMs === undefined) return undefined;
  const from = allocation?.node ?? volumesNeededBy(cluster, container)[0]?.node ?? "";
  return {
    ...{ from, to: node, hasOwnFiles, setback: "" },
    epoch: allocation?.epoch ?? 0,
    checkpointAtMs: checkpoints[checkpointId]?.startedAtMs ?? 0,
    replicaAtMs: replicaAtMs ?? 0,
    silentSinceMs: silentSinceMs(nodes, allocation ?? { node: from }) ?? 0,
  };
}

/** Example: "its memory and its own files". */
export function whatWasLost(loss: Omit<Loss, "atMs">): string {
  const { checkpointAtMs, from, hasOwnFiles, replicaAtMs, silentSinceMs: silentMs } = loss;
  const after = (atMs: number): string => {
    const seconds = Math.round((silentMs - atMs) / 1_000);
    const before = seconds > 0 ? ` (${formatDuration(seconds * 1_000)} before ${from} fell silent)` : "";
    return `after ${formatTime(atMs)}${before}`;
  };
  if (checkpointAtMs > 0) return `its connections and all that it did ${after(checkpointAtMs)}`;
  if (replicaAtMs === 0) return "its memory and its own files";
  return `${hasOwnFiles ? "its memory, its own files and " : ""}any writes to its volumes ${after(replicaAtMs)}`;
}

export const describeLoss = (loss: Loss): string =>
  `failed over from ${loss.from} to ${loss.to} and lost ${whatWasLost(loss)}${loss.setback && `; then it was ${loss.setback}`}`;

export function noteLoss(
  cluster: Cluster,
  container: Container,
  placed: AllocationPlaced,
  atMs: number,
): void {
  const loss = lossOf(cluster, container, placed);
  // Whoever gives up a container's own files knows of that, but not of the age of its replicas.
  if (loss === undefined || (isGivenUp(container) && loss.replicaAtMs === 0)) return;
  const { losses } = cluster.state;
  const list = [...(losses[container.id]?.list ?? []), { ...loss, atMs }];
  if (list.length > MAX_OF_ONE) list.splice(1, 1);
  losses[container.id] = { name: nameOf(container), project: projectOfSpec(container.spec) ?? "", list };
}

/** Notes that the container has got less than its checkpoint had. */
export function noteSetback({ state }: Cluster, { allocation, id }: Container, message: string): void {
  const loss = state.losses[id]?.list.at(-1);
  if (loss !== undefined && loss.epoch + 1 === allocation?.epoch) loss.setback = message;
}

/** The losses of a removed container go with it, except those of volumes, which outlive it. */
export function forgetOwnLosses({ state }: Cluster, containerId: string): void {
  if (state.losses[containerId]?.list.every(({ replicaAtMs }) => replicaAtMs === 0))
    delete state.losses[containerId];
}

export function lossesAcknowledged({ state }: Cluster, { containers }: LossesAcknowledged): Outcome {
  for (const { id, untilMs } of containers) {
    const losses = state.losses[id];
    if (losses === undefined) continue;
    losses.list = losses.list.filter(({ atMs }) => atMs > untilMs);
    if (losses.list.length === 0) delete state.losses[id];
  }
  return undefined;
}

export interface UnseenLosses {
  readonly id: string;
  readonly name: string;
  readonly project: string;
  readonly list: readonly Loss[];
}

/** Returns those that have lost data of volumes or checkpoints first. */
export function unseenLosses({ state }: Cluster): UnseenLosses[] {
  const rank = ({ list }: UnseenLosses): number =>
    list.some(({ checkpointAtMs, replicaAtMs }) => checkpointAtMs + replicaAtMs > 0) ? 0 : 1;
  return Object.entries(state.losses)
    .map(([id, losses]) => ({ ...losses, id, name: state.containers[id]?.spec?.name ?? losses.name }))
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
}

export const lossLines = ({ list, name }: UnseenLosses): string[] =>
  list.map((loss) => `container ${name} ${describeLoss(loss)}`);

export const lossWarnings = (cluster: Cluster): { projects: string[]; text: string }[] =>
  [...Map.groupBy(unseenLosses(cluster), ({ project }) => project)].flatMap(([project, all]) => {
    const others = all.slice(MAX_DESCRIBED).map(({ name }) => name);
    return [
      ...all
        .slice(0, MAX_DESCRIBED)
        .flatMap(lossLines)
        .map((line) => `${line}; "godwit failover --ack" clears this`),
      ...(others.length === 0
        ? []
        : [`${someOf(others)} failed over too; "godwit why NAME" says at what cost`]),
    ].map((text) => ({ projects: [project], text }));
  });
