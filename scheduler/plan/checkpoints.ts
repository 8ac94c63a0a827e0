/**
 * Plans checkpoints: starts the ones that are due, records whether they succeed, and restores containers of
 * lost nodes from them.
 */

import {
  CheckpointPhase,
  type Checkpoint,
  type CheckpointReport,
} from "../../proto/gen/godwit/v1/checkpoint.ts";
import {
  AllocationState,
  NodeState,
  type Command,
  type Container,
  type Node,
} from "../../proto/gen/godwit/v1/log.ts";
import { baseFault, chainOf } from "../state/checkpoint-chain.ts";
import { newestCheckpoint, unfitFor } from "../state/checkpoint-fit.ts";
import { checkpointDueAtMs, failoverCheckpoints } from "../state/checkpoint-schedule.ts";
import type { Cluster } from "../state/cluster.ts";
import { formatSeconds } from "../model/quantity.ts";
import { zoneOf } from "../state/zones.ts";
import { command } from "../state/command.ts";
import { lost } from "./migrations.ts";
import { placeOne, type PlacementOptions } from "./placement/choose-node.ts";
import { observedOn, type ObservedCluster, type ObservedNodes } from "./observed-cluster.ts";
import { isSavingPower } from "../state/power.ts";

/** Number of nodes that keep a checkpoint. */
const KEEPERS = 2;
/** A checkpoint that is not complete after this time counts as failed. */
const CHECKPOINT_LIMIT_MS = 600_000;
/**
 * A checkpoint counts as failed when its source has not reported it for this long: the source does not know
 * of it.
 */
const CHECKPOINT_SILENCE_MS = 30_000;

const reportOf = (seen: ObservedNodes | undefined, node: string, id: string): CheckpointReport | undefined =>
  seen?.nodes.get(node)?.checkpoints.get(id);

/**
 * Id of the first of these checkpoints that the node no longer has in full, although it once reported it as
 * stored.
 */
const lostBy = (
  seen: ObservedNodes | undefined,
  node: string,
  chain: readonly Checkpoint[],
): string | undefined =>
  chain.find(({ id }) => {
    const phase = reportOf(seen, node, id)?.phase;
    return phase !== undefined && phase !== CheckpointPhase.STORED;
  })?.id;

const keepsAll = (seen: ObservedNodes, node: string, chain: readonly Checkpoint[]): boolean =>
  chain.every(({ id }) => reportOf(seen, node, id)?.phase === CheckpointPhase.STORED);

/** Whether the node's disk has room for this many bytes, as far as it reports. */
const hasRoomFor = (seen: ObservedNodes, node: string, bytes: number): boolean =>
  (seen.nodes.get(node)?.report.load?.diskBytesFree ?? Infinity) > bytes;

/**
 * Upper estimate of a full checkpoint's size in bytes: the memory that its node reports, or the size of the
 * last checkpoint, which includes files.
 */
const wholeBytesOf = (cluster: Cluster, seen: ObservedNodes, { allocation, id }: Container): number => {
  const memoryBytes = observedOn(seen.nodes.get(allocation?.node ?? ""), id)?.memoryBytes ?? 0;
  return Math.max(memoryBytes, newestCheckpoint(cluster, id)?.wholeBytes ?? 0);
};

/**
 * Chooses the two nodes that keep the fewest checkpoints. Nodes that have room for this one come first, then
 * nodes that could restore it.
 */
export const chooseKeepers = (cluster: Cluster, seen: ObservedNodes, container: Container): string[] => {
  const wholeBytes = wholeBytesOf(cluster, seen, container);
  const { index, state } = cluster;
  const source = container.allocation?.node ?? "";
  const info = state.nodes[source]?.info;
  const rankOf = (name: string, { info: to, schedulable }: Node): number => {
    const isFit = info !== undefined && to !== undefined && unfitFor({ ...info, source }, to).length === 0;
    return (hasRoomFor(seen, name, wholeBytes) ? 0 : 4) + (isFit ? 0 : 2) + (schedulable ? 0 : 1);
  };
  return Object.entries(state.nodes)
    .filter(
      ([name, node]) =>
        name !== source &&
        node.state === NodeState.READY &&
        !isSavingPower(node) &&
        node.leaving === undefined &&
        zoneOf(cluster, name) === zoneOf(cluster, source),
    )
    .map(([name, node]) => ({ name, rank: rankOf(name, node), keeps: index.keeping.get(name)?.size ?? 0 }))
    .toSorted((a, b) => a.rank - b.rank || a.keeps - b.keeps || (a.name < b.name ? -1 : 1))
    .slice(0, KEEPERS)
    .map(({ name }) => name);
};

/** Why the checkpoint will never be complete; undefined when it may be. */
const failureOf = (
  cluster: Cluster,
  observed: ObservedCluster,
  checkpoint: Checkpoint,
  nowMs: number,
): string | undefined => {
  const { baseId, containerId, containerName, epoch, id, keepers, source, startedAtMs } = checkpoint;
  const container = cluster.state.containers[containerId];
  if (container === undefined || container.removing) return `${containerName} was removed`;
  if (container.allocation?.epoch !== epoch || container.migrationId !== "")
    return `${containerName} was moved`;
  if (container.allocation.state !== AllocationState.RUNNING) return `${containerName} is no longer running`;
  for (const node of [source, ...keepers]) {
    const why = lost(cluster, node);
    if (why !== undefined) return why;
    const report = reportOf(observed, node, id);
    if (report?.phase === CheckpointPhase.FAILED) return `${node}: ${report.error || "no reason given"}`;
  }
  const chain = chainOf(cluster, baseId);
  for (const keeper of keepers) {
    const missing = lostBy(observed, keeper, chain);
    if (missing !== undefined)
      return `${keeper} no longer has checkpoint ${missing}, which this one builds upon`;
  }
  const sinceMs = nowMs - Math.max(startedAtMs, observed.leaderSinceMs);
  if (sinceMs > CHECKPOINT_SILENCE_MS && reportOf(observed, source, id) === undefined)
    return `${source} has not reported on it; check that its agent is up to date`;
  return sinceMs > CHECKPOINT_LIMIT_MS
    ? `not complete after ${formatSeconds(CHECKPOINT_LIMIT_MS)}`
    : undefined;
};

const planTaking = (
  cluster: Cluster,
  observed: ObservedCluster,
  checkpoint: Checkpoint,
  nowMs: number,
): Command | undefined => {
  const { id, keepers, source } = checkpoint;
  const sent = reportOf(observed, source, id);
  if (sent?.phase === CheckpointPhase.SENT) {
    const { baseId, blackoutMs, memoryBytes, sizeBytes, wholeBytes } = sent;
    if (baseId !== "" && baseId !== checkpoint.baseId)
      return command("checkpointFailed", { id, error: `${source} built it upon the wrong checkpoint` });
    const needed = [...chainOf(cluster, baseId), checkpoint];
    if (keepers.every((keeper) => keepsAll(observed, keeper, needed)))
      return command("checkpointStored", {
        id,
        sizeBytes,
        memoryBytes,
        blackoutMs: Number.isFinite(blackoutMs) && blackoutMs > 0 ? blackoutMs : 0,
        baseId,
        wholeBytes,
      });
  }
  const error = failureOf(cluster, observed, checkpoint, nowMs);
  return error === undefined ? undefined : command("checkpointFailed", { id, error });
};

export interface CheckpointOptions {
  readonly nowMs: number;
  readonly newId: () => string;
  /** Creates an AES-256 key. */
  readonly newKey: () => Uint8Array;
}

const isDue = (cluster: Cluster, container: Container, nowMs: number): boolean => {
  const { allocation, id, migrationId, removing } = container;
  if (removing || migrationId !== "" || allocation?.state !== AllocationState.RUNNING) return false;
  if (cluster.state.nodes[allocation.node]?.state !== NodeState.READY) return false;
  for (const one of cluster.index.checkpointsOf.get(id) ?? [])
    if (cluster.index.taking.has(one)) return false;
  return nowMs >= checkpointDueAtMs(cluster, container);
};

/**
 * Returns the checkpoint that a new one may build upon: the last one, if all of its keepers have everything
 * that it needs. Once the differences add up to more than the full checkpoint below them, everything is sent
 * again.
 */
const chooseBase = (
  cluster: Cluster,
  seen: ObservedNodes,
  { allocation, id }: Container,
  fresh: readonly string[],
): Checkpoint | undefined => {
  const newest = newestCheckpoint(cluster, id);
  if (newest === undefined || newest.keepers.length < fresh.length) return undefined;
  const { keepers } = newest;
  const terms = { containerId: id, epoch: allocation?.epoch ?? 0, keepers };
  if (baseFault(cluster, newest.id, terms) !== undefined) return undefined;
  if (keepers.some((keeper) => cluster.state.nodes[keeper]?.state !== NodeState.READY)) return undefined;
  if (keepers.some((keeper) => isSavingPower(cluster.state.nodes[keeper]))) return undefined;
  if (keepers.some((keeper) => cluster.index.goingDown.has(keeper))) return undefined;
  // A keeper may have been moved to another trust zone since.
  const zone = zoneOf(cluster, allocation?.node ?? "");
  if (keepers.some((keeper) => zoneOf(cluster, keeper) !== zone)) return undefined;
  const chain = chainOf(cluster, newest.id);
  const [whole, ...differences] = chain;
  // Change to new keepers when the old ones' disks are full and the new ones have room.
  const isFull = keepers.some((keeper) => !hasRoomFor(seen, keeper, newest.sizeBytes));
  if (isFull && fresh.every((keeper) => hasRoomFor(seen, keeper, newest.wholeBytes))) return undefined;
  const differing = differences.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (whole === undefined || differing > whole.sizeBytes) return undefined;
  return keepers.every((keeper) => keepsAll(seen, keeper, chain)) ? newest : undefined;
};

export const startCheckpoint = (
  cluster: Cluster,
  seen: ObservedNodes,
  container: Container,
  reason: "operator" | "periodic" | "leaving",
  { newId, newKey }: Pick<CheckpointOptions, "newId" | "newKey">,
): Command | undefined => {
  const fresh = chooseKeepers(cluster, seen, container);
  if (fresh.length === 0) return undefined;
  const base = chooseBase(cluster, seen, container, fresh);
  return command("checkpointStarted", {
    id: newId(),
    containerId: container.id,
    epoch: container.allocation?.epoch ?? 0,
    keepers: base?.keepers ?? fresh,
    key: Buffer.from(newKey()),
    reason,
    baseId: base?.id ?? "",
    restartGeneration: container.restartGeneration,
  });
};

export const planCheckpoints = (
  cluster: Cluster,
  observed: ObservedCluster,
  options: CheckpointOptions,
): Command[] => [
  ...[...cluster.index.taking].flatMap((id) => {
    const checkpoint = cluster.state.checkpoints[id];
    return (
      (checkpoint === undefined ? undefined : planTaking(cluster, observed, checkpoint, options.nowMs)) ?? []
    );
  }),
  ...[...cluster.index.periodic].flatMap((id) => {
    const container = cluster.state.containers[id];
    if (container === undefined || !isDue(cluster, container, options.nowMs)) return [];
    return startCheckpoint(cluster, observed, container, "periodic", options) ?? [];
  }),
];

/**
 * Where a container whose node is lost can be restored from its newest usable checkpoint; undefined when it
 * cannot.
 */
export const placeWithCheckpoint = (
  cluster: Cluster,
  container: Container,
  options: Pick<PlacementOptions, "planned" | "seen">,
  nowMs: number,
): { readonly node: string; readonly checkpointId: string } | undefined => {
  for (const checkpoint of failoverCheckpoints(cluster, container, nowMs)) {
    const chain = chainOf(cluster, checkpoint.id);
    const among = checkpoint.keepers.filter((keeper) => {
      const info = cluster.state.nodes[keeper]?.info;
      if (info === undefined || unfitFor(checkpoint, info).length > 0) return false;
      return lostBy(options.seen, keeper, chain) === undefined;
    });
    const node = among.length === 0 ? undefined : placeOne(cluster, container, { ...options, among });
    if (node !== undefined) return { node, checkpointId: checkpoint.id };
  }
  return undefined;
};
