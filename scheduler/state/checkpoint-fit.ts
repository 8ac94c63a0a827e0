/** Tells which checkpoints can be restored on which host. Pure functions. */

import { type Checkpoint, CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "./cluster.ts";
import { hostDifferences } from "./host-match.ts";

/** Returns why a host cannot restore the checkpoint; empty means that it can. */
export const unfitFor = (
  checkpoint: Pick<Checkpoint, "arch" | "cpuFlags" | "criuVersion" | "features" | "platform" | "source">,
  to: NodeInfo,
): string[] => {
  const { arch, cpuFlags, criuVersion, features, platform, source } = checkpoint;
  return hostDifferences(
    NodeInfo.fromPartial({ name: source, arch, cpuFlags, criuVersion, features, platform }),
    to,
  );
};

/** Returns the complete checkpoints of a container, newest first. */
export const completeCheckpoints = (cluster: Cluster, containerId: string): Checkpoint[] =>
  [...(cluster.index.checkpointsOf.get(containerId) ?? [])]
    .flatMap((id) => cluster.state.checkpoints[id] ?? [])
    .filter(({ state, superseded }) => state === CheckpointState.STORED && !superseded)
    .toSorted((a, b) => b.startedAtMs - a.startedAtMs || (a.id < b.id ? 1 : -1));

export const newestCheckpoint = (cluster: Cluster, containerId: string): Checkpoint | undefined =>
  completeCheckpoints(cluster, containerId)[0];
