/** Tells operators what will become, and what has become, of the containers of a leaving node. Pure. */

import { STOPPED_FOR_SHUTDOWN } from "../../../proto/contract/leaving.ts";
import { CheckpointState } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import {
  type Leaving,
  LeavingItem,
  LeavingStage,
  type LeavingStatus,
} from "../../../proto/gen/godwit/v1/leaving.ts";
import { type Container, type Drain, type Migration, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../../model/allocation-state.ts";
import { someOf } from "../../model/quantity.ts";
import { chooseKeepers } from "../../plan/checkpoints.ts";
import { attemptsOf, type DrainView, viewDrain } from "../../plan/drain.ts";
import type { Course } from "../../plan/drain-course.ts";
import { unusedVolumesOn } from "../../plan/drain-volumes.ts";
import { movesOf, stageOf } from "../../plan/leaving.ts";
import { lastWayOf, leavingCheckpointOf } from "../../plan/leaving-rest.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { trafficNotices } from "../../plan/through-traffic.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { priorityOf } from "../../state/placement-index.ts";
import { isAsleep } from "../../state/sleep.ts";
import { replicated } from "../../plan/replicas.ts";
import { faultOf } from "../../plan/volume-health.ts";

const itemOf = (container: Container, rest: Partial<LeavingItem>): LeavingItem =>
  LeavingItem.create({ container: nameOf(container), priority: priorityOf(container), ...rest });

const WAYS: Partial<Record<MigrationMode, string>> = {
  [MigrationMode.COLD]: "cold",
  [MigrationMode.POSTCOPY]: "postcopy",
};

function moveItem({ state }: Cluster, move: Migration, rest: Partial<LeavingItem>): LeavingItem[] {
  const container = state.containers[move.containerId];
  const isCopy = move.asleep === true || move.stoppedWith !== undefined;
  const way = isCopy ? "copy" : (WAYS[move.mode] ?? "precopy");
  return container === undefined ? [] : [itemOf(container, { way, to: [move.to], ...rest })];
}

/** Describes a container that does not move. */
function restItem(
  cluster: Cluster,
  seen: ObservedMoves,
  view: DrainView,
  container: Container,
  course: Course,
): LeavingItem {
  const { message = "", node = "", state } = container.allocation ?? {};
  const checkpoint = leavingCheckpointOf(cluster, container);
  const isDraining = cluster.index.draining.has(node) || !cluster.index.goingDown.has(node);
  // After the drain, the course no longer says why the container did not move.
  const reason = isDraining ? course.why : "";
  if (checkpoint?.state === CheckpointState.STORED)
    return itemOf(container, { way: "checkpoint", to: checkpoint.keepers, isDone: true, reason });
  if (isDraining && view.checkpoints.includes(container))
    return itemOf(container, {
      way: "checkpoint",
      to: checkpoint?.keepers ?? chooseKeepers(cluster, seen, container),
      reason,
    });
  const failure = checkpoint?.error && `its checkpoint failed: ${checkpoint.error}`;
  if (isAsleep(container)) return itemOf(container, { way: "save", isDone: true, reason: failure || reason });
  if (state !== undefined && isOver(state))
    return message.startsWith(STOPPED_FOR_SHUTDOWN)
      ? itemOf(container, { way: "stop", isDone: true, reason: message.slice(STOPPED_FOR_SHUTDOWN.length) })
      : itemOf(container, { way: "stay", isDone: true, reason: course.why });
  const way = isDraining && course.kind === "wait" ? "wait" : lastWayOf(seen, container);
  return itemOf(container, { way, reason: failure || reason });
}

/** @param drain the node's drain, or one that would begin now */
export function leavingStatusOf(
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  terms: { readonly drain: Drain; readonly leaving: Leaving; readonly nowMs: number },
): LeavingStatus {
  const { drain, leaving, nowMs } = terms;
  const view = viewDrain(cluster, seen, node, terms);
  const expected = (id: string) => ({ expectedMs: Math.ceil(view.timetable?.expectedMs.get(id) ?? 0) });
  const { moved } = attemptsOf(cluster, ({ drainId }) => drainId !== "" && drainId === drain.id);
  const moves = movesOf(cluster, node);
  const here = view.courses.map(({ container, course }) => {
    if (!("to" in course) || drain.outcome !== "") return restItem(cluster, seen, view, container, course);
    const way =
      course.kind === "live"
        ? course.postcopy
          ? "postcopy"
          : "precopy"
        : course.kind === "cold"
          ? "cold"
          : "copy";
    return itemOf(container, { way, to: [course.to], reason: course.why, ...expected(container.id) });
  });
  const isSaved = stageOf(seen, node) === LeavingStage.SAVED && seen.nodes.get(node)?.open.size === 0;
  const isReady =
    drain.outcome !== "" &&
    (cluster.state.nodes[node]?.state === NodeState.LOST || (moves.length === 0 && isSaved));
  const volumes = unusedVolumesOn(cluster, node).map(({ name }) => name);
  return {
    node,
    state: drain.id === "" ? "planned" : isReady ? "ready" : "leaving",
    leftMs: Math.max(0, leaving.goneAtMs - nowMs),
    items: [
      ...moved.flatMap((move) => moveItem(cluster, move, { isDone: true })),
      ...moves.flatMap((move) =>
        move.from === node ? moveItem(cluster, move, expected(move.containerId)) : [],
      ),
      ...here,
    ],
    notices: [
      ...trafficNotices(cluster, seen, node),
      ...replicated(cluster).flatMap((volume) => {
        const fault = volume.node === node && faultOf(seen, volume)?.replication;
        return fault ? `the replica of ${volume.name} lacks its last writes: ${fault}` : [];
      }),
      ...(volumes.length > 0 ? [`unused volumes stay on ${node}: ${someOf(volumes)}`] : []),
    ],
  };
}
