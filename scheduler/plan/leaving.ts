/**
 * Plans for nodes whose hosts go down: records shutdowns and boots, leads their drains, and says when a host may go.
 * The host itself watches the time for saving, because the leader may be gone by then. Pure functions.
 */

import { LEAVING_CHECKPOINT, USUAL_DEADLINE_SECONDS } from "../../proto/contract/leaving.ts";
import { CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { type Leaving, LeavingStage, type LeavingTerms } from "../../proto/gen/godwit/v1/leaving.ts";
import {
  AllocationState,
  type Command,
  MigrationState,
  type Migration,
  NodeState,
} from "../../proto/gen/godwit/v1/log.ts";
import { someOf } from "../model/quantity.ts";
import { votersOf } from "../state/rules/voters.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { isShuttingDown, someNodeStays } from "../state/leaving.ts";
import { type CheckpointOptions, startCheckpoint } from "./checkpoints.ts";
import { command, LONGEST_REASON } from "../state/command.ts";
import { type DrainRound, type DrainView, lingers, PASSING_MS, planDepartures, viewDrain } from "./drain.ts";
import { leavingCheckpointOf } from "./leaving-rest.ts";
import type { ObservedCluster, ObservedMoves, ObservedNodes } from "./observed-cluster.ts";

/** Moves wait this long after a shutdown is announced, so that none goes to a host that is shut down with it. */
export const SETTLE_MS = 3_000;
/** A voter waits for this long at most until the other hosts have learned of its successor. */
const HANDOVER_MS = 20_000;

export const stageOf = (seen: ObservedNodes, node: string): LeavingStage =>
  seen.nodes.get(node)?.report.leaving?.stage ?? LeavingStage.UNSPECIFIED;

/** Returns the unfinished moves from and to the node. */
export const movesOf = ({ index, state }: Cluster, node: string): Migration[] =>
  [...index.moving]
    .flatMap((id) => state.migrations[id] ?? [])
    .filter(({ from, to }) => from === node || to === node);

function planAnnouncement(
  { state }: Cluster,
  seen: ObservedNodes,
  name: string,
  { newId, nowMs }: Pick<DrainRound, "newId" | "nowMs">,
): Command[] {
  const said = seen.nodes.get(name)?.report.leaving;
  const node = state.nodes[name];
  if (said === undefined || !isShuttingDown(said) || node?.state !== NodeState.READY) return [];
  // The setting can be on only once all schedulers know this command.
  if (node.leaving === undefined ? !state.shutdownDeadlineSeconds : isShuttingDown(node.leaving)) return [];
  const leftMs = Math.min(said.leftMs, (state.shutdownDeadlineSeconds || USUAL_DEADLINE_SECONDS) * 1_000);
  return [
    command("leavingStarted", { node: name, id: newId(), goneAtMs: nowMs + leftMs, shutdown: said.shutdown }),
  ];
}

/** Whether the host has been down since the announcement, and reports again. */
function isBack({ state }: Cluster, seen: ObservedNodes, name: string): boolean {
  const { incarnation, leaving, state: nodeState } = state.nodes[name] ?? {};
  const report = seen.nodes.get(name)?.report;
  if (leaving === undefined || nodeState !== NodeState.READY || report === undefined) return false;
  // A restart of systemd alone keeps the incarnation, so also check whether the host still reports a shutdown.
  const isOver = isShuttingDown(leaving) && !(report.leaving && isShuttingDown(report.leaving));
  return isOver || incarnation !== leaving.incarnation;
}

/** Removes checkpoints taken for a leaving node once the container runs on, so that no failover rolls it back. */
const planOutdatedCheckpoints = (cluster: Cluster): Command[] =>
  Object.values(cluster.state.checkpoints).flatMap(({ containerId, id, reason, state, superseded }) => {
    if (reason !== LEAVING_CHECKPOINT || superseded || state === CheckpointState.TAKING) return [];
    const container = cluster.state.containers[containerId];
    const { allocation } = container ?? {};
    const isOutdated =
      container !== undefined &&
      allocation?.state === AllocationState.RUNNING &&
      allocation.restoreFrom === undefined &&
      cluster.state.nodes[allocation.node]?.state === NodeState.READY &&
      leavingCheckpointOf(cluster, container)?.id !== id;
    return isOutdated ? command("checkpointRemoved", { id }) : [];
  });

/** Records that hosts shut down, and that they are back. */
export const planShutdowns = (
  cluster: Cluster,
  observed: ObservedCluster,
  options: Pick<DrainRound, "newId" | "nowMs"> & { readonly isTick?: boolean },
): Command[] => [
  ...[...observed.fresh].flatMap((name) => planAnnouncement(cluster, observed, name, options)),
  ...[...cluster.index.goingDown]
    .filter((node) => isBack(cluster, observed, node))
    .map((node) =>
      command("leavingEnded", { node, id: cluster.state.nodes[node]?.leaving?.id ?? "", cancelled: false }),
    ),
  ...(options.isTick === false ? [] : planOutdatedCheckpoints(cluster)),
];

function outcomeOf({ departures, failed, moving, waiting }: DrainView): string {
  const left = [
    ...[...failed, ...waiting].map(({ container, reason }) => `${container} (${reason})`),
    ...[
      ...moving.map(({ container }) => container),
      ...departures.map(({ container }) => nameOf(container)),
    ].map((name) => `${name} (the time is up)`),
  ];
  return left.length === 0 ? "drained" : `failed: not moved: ${someOf(left)}`.slice(0, LONGEST_REASON);
}

/** Returns undefined when no checkpoint is left to begin or to wait for. */
function planLastCheckpoints(
  cluster: Cluster,
  seen: ObservedMoves,
  { checkpoints, timetable }: DrainView,
  leaving: Leaving,
  options: CheckpointOptions,
): Command[] | undefined {
  const open = checkpoints.filter(
    (one) => leavingCheckpointOf(cluster, one)?.state !== CheckpointState.STORED,
  );
  if (open.length === 0) return undefined;
  if (!isShuttingDown(leaving) && timetable?.areCheckpointsDue !== true) return [];
  return open
    .filter(
      ({ id }) =>
        ![...(cluster.index.checkpointsOf.get(id) ?? [])].some((one) => cluster.index.taking.has(one)),
    )
    .flatMap((container) => startCheckpoint(cluster, seen, container, LEAVING_CHECKPOINT, options) ?? []);
}

function planDrainOf(
  cluster: Cluster,
  seen: ObservedMoves,
  name: string,
  round: DrainRound & CheckpointOptions,
): Command[] {
  const { drain, leaving, state } = cluster.state.nodes[name] ?? {};
  if (leaving === undefined || drain?.outcome !== "" || isBack(cluster, seen, name)) return [];
  const { nowMs } = round;
  const view = viewDrain(cluster, seen, name, { ...round, drain, leaving });
  const ended = command("drainEnded", { node: name, drainId: drain.id, outcome: outcomeOf(view) });
  const isSaving = stageOf(seen, name) === LeavingStage.SAVING || stageOf(seen, name) === LeavingStage.SAVED;
  if (isSaving || state === NodeState.LOST || nowMs >= leaving.goneAtMs) {
    const unfinished = movesOf(cluster, name).filter(
      (one) => one.state === MigrationState.RUNNING && !one.cancelRequested,
    );
    return [...unfinished.map(({ id }) => command("migrationCancelRequested", { id })), ended];
  }
  const checkpoints = planLastCheckpoints(cluster, seen, view, leaving, round);
  if (view.moving.length + view.departures.length > 0) {
    const isSettled = leaving.notice !== undefined || nowMs >= leaving.startedAtMs + SETTLE_MS;
    return isSettled ? [...planDepartures(cluster, name, drain, view, round), ...(checkpoints ?? [])] : [];
  }
  if (checkpoints !== undefined) return checkpoints;
  // End the drain once the checkpoints are stored, so that the host saves the containers before they change much.
  if (view.checkpoints.length > 0) return [ended];
  // After a notice, the remaining containers keep running: room may turn up, or the notice may be cancelled.
  if (!isShuttingDown(leaving) && view.failed.length + view.waiting.length > 0) return [];
  const awaitsHost = view.courses.some(({ course }) => course.kind === "wait" && course.needsHost);
  if (awaitsHost || view.patient > 0 || (view.waiting.length > 0 && nowMs < leaving.startedAtMs + PASSING_MS))
    return [];
  const mayLinger = !leaving.staysCordoned && someNodeStays(cluster);
  return mayLinger && lingers(cluster, seen, name, view, drain, nowMs) ? [] : [ended];
}

/** Plans the next step of the drain of every leaving node. */
export const planLeavingDrains = (
  cluster: Cluster,
  seen: ObservedMoves,
  round: DrainRound & CheckpointOptions,
): Command[] => [...cluster.index.goingDown].flatMap((name) => planDrainOf(cluster, seen, name, round));

/** Whether another host still needs the control plane and the voters, to finish its moves or to save its containers. */
const isNeededByOthers = (cluster: Cluster, seen: ObservedNodes, name: string): boolean =>
  [...cluster.index.goingDown].some((other) => {
    const { leaving, state } = cluster.state.nodes[other] ?? {};
    if (other === name || leaving === undefined || state !== NodeState.READY) return false;
    const isSaving =
      isShuttingDown(leaving) && seen.nodes.has(other) && stageOf(seen, other) !== LeavingStage.SAVED;
    return isSaving || movesOf(cluster, other).length > 0;
  });

/** Returns what the host of a leaving node is told with each answer; undefined for other nodes. */
export function leavingTermsOf(
  cluster: Cluster,
  seen: ObservedNodes,
  name: string,
  nowMs: number,
): LeavingTerms | undefined {
  const { drain, leaving } = cluster.state.nodes[name] ?? {};
  const { open, report } = seen.nodes.get(name) ?? {};
  // A host that is back must not save its containers again before the log says that it is back.
  if (leaving === undefined || isBack(cluster, seen, name)) return undefined;
  const isDrained = drain?.outcome !== "";
  const { nodes, previous } = votersOf(cluster);
  const isVoter = nodes.includes(name) || previous.includes(name);
  const handsOver = isVoter && someNodeStays(cluster) && nowMs < (drain?.endedAtMs ?? 0) + HANDOVER_MS;
  const isRecorded =
    stageOf(seen, name) === LeavingStage.SAVED && open?.size === 0 && movesOf(cluster, name).length === 0;
  const isNeeded = (isVoter || report?.leaving?.isControl === true) && isNeededByOthers(cluster, seen, name);
  return {
    leftMs: Math.max(0, leaving.goneAtMs - nowMs),
    totalMs: Math.max(0, leaving.goneAtMs - leaving.startedAtMs),
    isDrained,
    mayGo: isDrained && isRecorded && !handsOver && !isNeeded,
  };
}
