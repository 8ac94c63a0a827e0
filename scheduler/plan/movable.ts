/**
 * Decides whether a container can be moved and where to, from the log and from what its agent found by
 * inspecting it. `move`, drains, `why` and `ps` all ask here. Pure functions.
 */

import { FOUND_BY_TRYING, SILENT_STORAGE } from "../../proto/contract/blockers.ts";
import { MigrationState, type Container, type Migration } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, PlacementStrategy, type Blocker } from "../../proto/gen/godwit/v1/spec.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { obstaclesOf, spotOf } from "../state/fit/fit.ts";
import { groupDemandOf } from "../state/fit/group-demand.ts";
import { companionsCheck, companionsOf, heldBy } from "../state/group-move.ts";
import { leaveCheck, modeCheck, modeFor, targetReasons } from "../state/move-check.ts";
import { reject, type Outcome, type Rejection } from "../state/rejection.ts";
import { repeatCheck } from "../state/run-once.ts";
import { volumesOf } from "../state/sharing.ts";
import { isAsleep } from "../state/sleep.ts";
import { ReasonTally, type ReasonCount } from "./placement/explain.ts";
import { describeScore } from "./placement/score.ts";
import { choosePlacement, placeOne, type Placement, type PlacementOptions } from "./placement/choose-node.ts";
import { stalledReason } from "./stalled-migration.ts";
import { strandingOf } from "./stranded.ts";
import type { Loss } from "../../proto/gen/godwit/v1/failover.ts";
import { describeLoss } from "../state/rules/losses.ts";
import { atMostCpus } from "../state/host-match.ts";
import { observedOn, type ObservedMoves } from "./observed-cluster.ts";
import { staysStopped } from "../state/conditions.ts";

/** Empty reports, for a scheduler that does not lead. */
export const UNSEEN: ObservedMoves = { migrations: new Map(), nodes: new Map() };

const observedNow = (seen: ObservedMoves, { id, allocation }: Container) => {
  const observed = observedOn(seen.nodes.get(allocation?.node ?? ""), id);
  return observed?.epoch === allocation?.epoch ? observed : undefined;
};

/**
 * Obstacles to any move of this mode that the container's agent last found. Also empty when no agent has looked yet.
 */
export const blockersOf = (
  seen: ObservedMoves,
  container: Container,
  mode: MigrationMode = MigrationMode.PRECOPY,
): readonly Blocker[] => {
  const blockers = observedNow(seen, container)?.blockers ?? [];
  return mode === MigrationMode.COLD || isAsleep(container)
    ? blockers.filter(({ kind }) => kind === SILENT_STORAGE)
    : blockers;
};

const asRejection = (name: string, blockers: readonly Blocker[]): Outcome => {
  const [first] = blockers;
  if (first === undefined) return undefined;
  const more = blockers.length === 1 ? "" : ` (and ${blockers.length - 1} more: godwit why ${name})`;
  return reject("refused", `${name} cannot be moved now: ${first.reason}${more}`);
};

/**
 * Kernel features that the container uses and that a live move's target must have. Empty for a cold move,
 * after which the program starts again and detects them itself.
 */
const ownNeedsOf = (seen: ObservedMoves, container: Container, mode: MigrationMode): readonly string[] => {
  if (mode === MigrationMode.COLD) return [];
  const { mostCpus, needs = [] } = observedNow(seen, container) ?? {};
  return mostCpus === undefined ? needs : [...needs, atMostCpus(mostCpus)];
};

const needsOf = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  mode: MigrationMode,
): readonly string[] =>
  [{ container, mode }, ...companionsOf(cluster, container, mode)].flatMap((one) =>
    ownNeedsOf(seen, one.container, one.mode),
  );

/** Why a container that shares volumes with this one cannot go along. */
const groupCheck = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  force: boolean,
  mode: MigrationMode,
): Outcome => {
  const blocked = companionsOf(cluster, container, mode)
    .map(
      (one) =>
        asRejection(nameOf(one.container), blockersOf(seen, one.container, one.mode)) ??
        repeatCheck(cluster, one.container, one.mode),
    )
    .find(Boolean);
  return companionsCheck(cluster, container, mode, force) ?? (blocked && heldBy(container, blocked));
};

/** Mode of a move that leaves it to the container's policy. */
export const usualMode = (container: Container): MigrationMode =>
  modeFor(container, MigrationMode.AUTO) ?? MigrationMode.PRECOPY;

/**
 * Why the container cannot leave its node at an operator's request, whatever the target. A container that cannot be
 * checkpointed can still be moved cold.
 * @param isTried its agent is about to test again whether CRIU can dump it, so an earlier result does not
 * count
 */
export const askedStayCheck = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  force: boolean,
  mode: MigrationMode,
  isTried = false,
): Outcome => {
  const refused = leaveCheck(cluster, container, force) ?? modeCheck(container, mode, force);
  if (refused !== undefined) return refused;
  const blockers = blockersOf(seen, container, mode).filter(
    ({ kind }) => !isTried || kind !== FOUND_BY_TRYING,
  );
  return asRejection(nameOf(container), blockers) ?? groupCheck(cluster, seen, container, force, mode);
};

/** Like `askedStayCheck`, for a move that nobody has asked for by name. Even with `force`, it repeats no program that runs once. */
export const stayCheck = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  force: boolean,
  mode = usualMode(container),
): Outcome => askedStayCheck(cluster, seen, container, force, mode) ?? repeatCheck(cluster, container, mode);

/** Lists everything that keeps the node from taking the container. */
export const targetRefusals = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  to: string,
  mode = usualMode(container),
): Rejection[] => targetReasons(cluster, container, to, mode, needsOf(cluster, seen, container, mode));

type TargetOptions = Pick<PlacementOptions, "planned" | "avoid" | "only" | "among"> & {
  readonly mode?: MigrationMode;
};
const targetOptions = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: TargetOptions,
): PlacementOptions => {
  const { mode = usualMode(container), ...rest } = options;
  return {
    ...rest,
    mode,
    except: container.allocation?.node ?? "",
    needs: needsOf(cluster, seen, container, mode),
    seen,
  };
};

/** Chooses the best other node on which the container can continue. */
export const chooseTarget = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: TargetOptions = {},
): Placement => {
  const node = replicaTarget(cluster, seen, container, options);
  return node === undefined
    ? choosePlacement(cluster, container, targetOptions(cluster, seen, container, options))
    : { node };
};

/** Returns the node with the replica of the container's volume, if it fits: it needs only the latest changes. */
const replicaTarget = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: TargetOptions,
): string | undefined => {
  const only = volumesOf(cluster, container)[0]?.replicaNode;
  if (!only) return undefined;
  const usual = targetOptions(cluster, seen, container, options);
  return usual.avoid?.has(only) === true || (usual.only ?? usual.among) !== undefined
    ? undefined
    : placeOne(cluster, container, { ...usual, only });
};

/** Like `chooseTarget`, for the files of a stopped container. */
export const chooseStoppedTarget = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: Omit<TargetOptions, "mode" | "among"> = {},
): Placement => chooseTarget(cluster, seen, container, { ...options, mode: MigrationMode.COLD });

/** Like `chooseTarget`, but without a reason when there is no target. */
export const findTarget = (
  cluster: Cluster,
  seen: ObservedMoves,
  container: Container,
  options: TargetOptions = {},
): string | undefined =>
  replicaTarget(cluster, seen, container, options) ??
  placeOne(cluster, container, targetOptions(cluster, seen, container, options));

export interface WhyView {
  /** Sorted by time, oldest first. */
  readonly history: readonly { readonly atMs: number; readonly text: string }[];
  readonly staysBecause: readonly string[];
  readonly nodes: readonly {
    readonly node: string;
    readonly canMove: boolean;
    readonly reasons: readonly string[];
    /** How the node ranks among those that would take the container; empty for the others. */
    readonly remark: string;
  }[];
  /** Why nodes would not take the container, most frequent reason first. */
  readonly reasons: readonly ReasonCount[];
  readonly lastMove: Migration | undefined;
  /** The last failed move, if it is newer than the last successful one. */
  readonly lastFailure: Migration | undefined;
}

const MOVED_BY: Readonly<Record<string, string>> = {
  operator: "by an operator",
  drain: "by a drain",
  return: "by a return after a drain",
  balance: "to balance the load",
  spread: "to spread its service",
  power: "to save power",
  preemption: "to make room for a container of a higher priority",
  wake: "because a wake needed more room than there was",
};

/** Explains why a container is where it is, and where it could go. */
export const whyOf = (cluster: Cluster, seen: ObservedMoves, container: Container): WhyView => {
  const { nodes, migrations } = cluster.state;
  const own = Object.values(migrations)
    .filter(({ containerId }) => containerId === container.id)
    .sort((a, b) => a.startedAtMs - b.startedAtMs || (a.id < b.id ? -1 : 1));
  const moves = own.filter(({ switchedAtMs }) => switchedAtMs > 0);
  const lastMove = moves.findLast(({ state }) => state === MigrationState.FINISHED);
  const lastFailure = own.findLast(
    ({ state }) => state === MigrationState.ABORTED || state === MigrationState.LOST,
  );
  // A container without a node need not leave one: what counts is which nodes would take it.
  const isUnplaced = cluster.index.unplaced.has(container.id);
  const leave = isUnplaced
    ? undefined
    : (leaveCheck(cluster, container, false, staysStopped(container)) ??
      groupCheck(
        cluster,
        seen,
        container,
        false,
        staysStopped(container) ? MigrationMode.COLD : usualMode(container),
      ));
  const running = migrations[container.migrationId];
  const standstill = running === undefined ? undefined : stalledReason(cluster, seen, running);
  const stranding = strandingOf(cluster, container, seen);
  const losses = cluster.state.losses[container.id]?.list ?? [];
  const staysBecause = [
    ...(stranding === undefined ? [] : [stranding.reason]),
    ...(standstill === undefined ? [] : [standstill]),
    ...(leave === undefined ? [] : [leave.message]),
    ...blockersOf(seen, container, usualMode(container)).map(({ reason }) => reason),
  ];
  const demand = groupDemandOf(
    cluster,
    container,
    staysStopped(container)
      ? { mode: MigrationMode.COLD }
      : { needs: needsOf(cluster, seen, container, MigrationMode.PRECOPY) },
  );
  const tally = new ReasonTally();
  const others = Object.entries(nodes)
    .filter(([name]) => name !== container.allocation?.node)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, node]) => {
      const spot = spotOf(cluster, name, node);
      const obstacles = obstaclesOf(demand, spot);
      if (obstacles.length > 0) tally.add(name, obstacles);
      const fits = obstacles.length === 0;
      const digest = container.spec?.imageDigest ?? "";
      return {
        node: name,
        canMove: staysBecause.length === 0 && fits,
        reasons: obstacles.map(({ message }) => message),
        remark: fits ? describeScore(digest, node, spot.use, seen.nodes.get(name)) : "",
      };
    });
  return {
    history: [
      ...beginning(container, moves[0], losses[0]),
      ...moves.map(step),
      ...preemptionOf(container),
      ...losses.map((loss) => ({ atMs: loss.atMs, text: describeLoss(loss) })),
    ].sort((a, b) => a.atMs - b.atMs),
    staysBecause,
    nodes: others,
    reasons: tally.reasons(),
    lastMove,
    lastFailure: (lastFailure?.startedAtMs ?? 0) > (lastMove?.startedAtMs ?? -1) ? lastFailure : undefined,
  };
};

const step = ({ from, to, reason, switchedAtMs }: Migration): WhyView["history"][number] => ({
  atMs: switchedAtMs,
  text: `moved from ${from} to ${to} ${MOVED_BY[reason] ?? `(${reason})`}`,
});

const preemptionOf = ({ allocation, preemption }: Container): WhyView["history"] => {
  if (preemption === undefined) return [];
  const { atMs, endedAtMs, forName, forPriority, node } = preemption;
  const now = allocation === undefined ? "" : `; now on ${allocation.node}`;
  const text = `stopped on ${node} to make room for ${forName} (priority ${forPriority})`;
  return endedAtMs === 0
    ? [{ atMs, text }]
    : [
        { atMs, text },
        { atMs: endedAtMs, text: `started again, because there was room${now}` },
      ];
};

const beginning = (
  container: Container,
  first: Migration | undefined,
  loss: Loss | undefined,
): WhyView["history"] => {
  const { allocation, createdAtMs, placementFailure, preemption, spec } = container;
  const failedFrom =
    loss?.hasOwnFiles && loss.atMs < (first?.switchedAtMs ?? Infinity) ? loss.from : undefined;
  const node = failedFrom ?? first?.from ?? preemption?.node ?? allocation?.node;
  if (node === undefined)
    return [{ atMs: createdAtMs, text: `waiting for a node: ${placementFailure || "it is being placed"}` }];
  const chosen =
    spec?.strategy === PlacementStrategy.PACK
      ? "the fullest node with room for it"
      : "the least loaded node with room for it";
  const why = spec?.node === node ? `as requested with --node ${node}` : chosen;
  const isLatest = first === undefined && preemption === undefined && failedFrom === undefined;
  return [
    {
      atMs: isLatest ? (allocation?.placedAtMs ?? createdAtMs) : createdAtMs,
      text: `placed on ${node}, ${why}`,
    },
  ];
};
