/** Incremental checkpoints, which hold only what differs from the previous one. Pure functions. */

import { type Checkpoint, CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import type { Cluster } from "./cluster.ts";

/**
 * Largest number of checkpoints in a chain, including the complete one at its beginning. A restore reads all
 * of them in full, one after the other.
 */
export const LONGEST_CHAIN = 12;

/**
 * Returns all checkpoints that are needed to restore this one, from the complete one to itself. The result is
 * empty if one of them is missing.
 */
export const chainOf = (cluster: Cluster, id: string): Checkpoint[] => {
  const chain: Checkpoint[] = [];
  for (let next = id; next !== "";) {
    const one = cluster.state.checkpoints[next];
    if (one === undefined || chain.length === LONGEST_CHAIN) return [];
    chain.push(one);
    next = one.baseId;
  }
  return chain.reverse();
};

/** Whether another checkpoint builds upon this one, or is being taken to do so. */
export const isBuiltUpon = (cluster: Cluster, { containerId, id }: Checkpoint): boolean =>
  [...(cluster.index.checkpointsOf.get(containerId) ?? [])].some(
    (other) => cluster.state.checkpoints[other]?.baseId === id,
  );

const keepTheSame = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((keeper) => other.includes(keeper));

/** Returns why a new checkpoint of the container cannot build upon the given one; undefined means that it can. */
export const baseFault = (
  cluster: Cluster,
  baseId: string,
  { containerId, epoch, keepers }: Pick<Checkpoint, "containerId" | "epoch" | "keepers">,
): string | undefined => {
  const chain = chainOf(cluster, baseId);
  const base = chain.at(-1);
  if (base === undefined || base.containerId !== containerId || base.state !== CheckpointState.STORED)
    return `there is no complete checkpoint ${baseId} to build upon`;
  if (base.epoch !== epoch) return `checkpoint ${baseId} was taken in an earlier epoch of the container`;
  if (!keepTheSame(base.keepers, keepers)) return `checkpoint ${baseId} is kept by other nodes`;
  return chain.length >= LONGEST_CHAIN
    ? `checkpoint ${baseId} already builds upon ${LONGEST_CHAIN - 1} others, the most that are allowed`
    : undefined;
};
