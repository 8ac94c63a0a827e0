/** Decides about the containers that cannot move off a leaving node. Pure functions. */

import { LEAVING_CHECKPOINT, cannotBeSaved } from "../../proto/contract/leaving.ts";
import { type Checkpoint, CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { AllocationState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import { STOP_AND_COPY } from "../../proto/contract/stop-and-copy.ts";
import type { Cluster } from "../state/cluster.ts";
import { chooseKeepers } from "./checkpoints.ts";
import { blockersOf } from "./movable.ts";
import type { ObservedMoves } from "./observed-cluster.ts";
import type { Timetable } from "./timetable.ts";

/** Returns the checkpoint that was begun because the container's node is leaving. */
export const leavingCheckpointOf = (
  { index, state }: Cluster,
  { allocation, id }: Container,
): Checkpoint | undefined =>
  [...(index.checkpointsOf.get(id) ?? [])]
    .flatMap((one) => state.checkpoints[one] ?? [])
    .find(
      ({ epoch, reason, startedAtMs, superseded }) =>
        reason === LEAVING_CHECKPOINT &&
        !superseded &&
        epoch === allocation?.epoch &&
        startedAtMs >= (state.nodes[allocation.node]?.leaving?.startedAtMs ?? Infinity),
    );

const canBeDumped = (seen: ObservedMoves, container: Container): boolean =>
  container.allocation?.state === AllocationState.RUNNING &&
  container.allocation.paused !== true &&
  blockersOf(seen, container).every(({ passing }) => passing);

/** Books a checkpoint on other nodes if the container can have one in time. Returns whether it has, or is getting, one. */
export function bookCheckpoint(
  cluster: Cluster,
  seen: ObservedMoves,
  timetable: Timetable,
  container: Container,
): boolean {
  const begun = leavingCheckpointOf(cluster, container)?.state;
  const isPossible =
    begun === undefined &&
    container.spec?.volumes[0] === undefined &&
    canBeDumped(seen, container) &&
    timetable.obstacle(container, STOP_AND_COPY) === undefined &&
    chooseKeepers(cluster, seen, container).length > 0;
  if (isPossible || begun === CheckpointState.TAKING) timetable.bookCheckpoint(container);
  return isPossible || (begun !== undefined && begun !== CheckpointState.FAILED);
}

/** Predicts what the host does with a container that is still running there at the end. */
export function lastWayOf(seen: ObservedMoves, container: Container): "save" | "stop" {
  return cannotBeSaved(container.spec, blockersOf(seen, container)) ? "stop" : "save";
}
