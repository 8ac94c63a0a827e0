/**
 * Plans drains: which containers have left the node, which can move where, and which cannot and why. Pure
 * functions.
 */

import type { DrainItem } from "../../proto/gen/godwit/v1/api.ts";
import type { Leaving } from "../../proto/gen/godwit/v1/leaving.ts";
import {
  DesiredState,
  MigrationState,
  type Command,
  type Container,
  type Drain,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { someOf } from "../model/quantity.ts";
import { byName, nameOf, type Cluster } from "../state/cluster.ts";
import { isAsleep } from "../state/sleep.ts";
import { command } from "../state/command.ts";
import { PlannedDisruptions } from "./disruption.ts";
import { type Course, modeOf } from "./drain-course.ts";
import { courseDecider } from "./drain-groups.ts";
import { type VolumeCourse, volumeCoursesOf } from "./drain-volumes.ts";
import { bookCheckpoint } from "./leaving-rest.ts";
import type { MoveLimits } from "./move-limits.ts";
import type { ObservedMoves } from "./observed-cluster.ts";
import { PlannedUse } from "./placement/choose-node.ts";
import { waitsForTraffic } from "./through-traffic.ts";
import { balanceSettingsOf } from "../state/rules/balancing.ts";
import { isSavingPower } from "../state/power.ts";
import { budgetOf } from "./balance/choose.ts";
import { orWaitForHost } from "./power/reserve.ts";
import { byImportance, Timetable } from "./timetable.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";
import { tenantTimesOf, timesFor } from "../state/tenant-times.ts";
import { courseInTime, isToEnd } from "./drain-last-steps.ts";
import { inFairOrder } from "./drain-tenants.ts";

/**
 * Time after the deadline in which a drain still waits for obstacles that are worth it, such as a disruption
 * budget.
 */
export const OVERTIME_MS = 60_000;
/** Time for which a drain waits for obstacles to a live move that may pass by themselves. */
export const PASSING_MS = 30_000;
/**
 * Time after the deadline in which running moves may end. Moves have time limits of their own, except when
 * the target is lost after the switch: such a move waits for an operator.
 */
export const WORK_OVERTIME_MS = 900_000;

export interface Departure {
  readonly container: Container;
  readonly to: string;
  readonly mode: typeof MigrationMode.AUTO | typeof MigrationMode.COLD | typeof MigrationMode.POSTCOPY;
  /**
   * Why the container is moved cold although its policy allows a live move; empty when the move follows the
   * policy.
   */
  readonly why: string;
  /** The container is stopped, and only its files move. */
  readonly stopped?: true;
  /** It shares a volume with another container, whose move takes it along. */
  readonly goesAlong?: true;
}

export interface DrainView {
  readonly moved: DrainItem[];
  /** Containers that this drain cannot move. */
  readonly failed: DrainItem[];
  /** Containers that are moving now, off the node or to it. */
  readonly moving: DrainItem[];
  /** Containers that can be moved now. */
  readonly departures: Departure[];
  /** Containers to be stopped where they are, because nothing else is possible. Those that are being stopped are killed. */
  readonly stops: Container[];
  /** Containers that cannot be moved at this moment, but probably soon. */
  readonly waiting: DrainItem[];
  /** Number of containers in `waiting` that are worth waiting for after the deadline. */
  patient: number;
  /** Containers whose turn comes at the deadline, or when everything else is done. */
  readonly deferred: DrainItem[];
  /** Containers that stay and do not keep the drain from ending. */
  readonly staying: DrainItem[];
  /** Decision about each container on the node that is in no migration. */
  readonly courses: { readonly container: Container; readonly course: Course }[];
  /** Decision about each unused volume. Those that cannot begin to move now are in the lists above, too. */
  readonly volumes: readonly VolumeCourse[];
  /** Present for a node that has been given notice. */
  readonly timetable: Timetable | undefined;
  /** Containers of such a node that cannot move, and get a checkpoint on other nodes instead. */
  readonly checkpoints: Container[];
}

export interface DrainContext {
  readonly drain?: Drain | undefined;
  /** Present if the node is drained because its host goes down. */
  readonly leaving?: Leaving | undefined;
  readonly nowMs: number;
  /** Shared by all planners of a round. */
  readonly disruptions?: PlannedDisruptions | undefined;
}

/** A drain that would begin now, for plans. */
export const hypotheticalDrain = (force: boolean, deadlineMs: number, nowMs: number, all = false): Drain => ({
  ...(all && { all: { moves: [] } }),
  id: "",
  deadlineMs,
  parallel: 1,
  force,
  startedAtMs: nowMs,
  outcome: "",
  endedAtMs: 0,
});

export const drainItem = (container: string, rest: Partial<DrainItem>): DrainItem => ({
  container,
  to: "",
  reason: "",
  migrationId: "",
  blackoutMs: 0,
  ...rest,
});

/** Ended moves of a drain or a return: successful ones, and aborted ones by container id. */
export const attemptsOf = (
  cluster: Cluster,
  belongs: (migration: Migration) => boolean,
): { moved: Migration[]; aborted: Map<string, Migration[]> } => {
  const moved: Migration[] = [];
  const aborted = new Map<string, Migration[]>();
  for (const id of cluster.index.ended) {
    const migration = cluster.state.migrations[id];
    if (migration === undefined || !belongs(migration)) continue;
    if (migration.state === MigrationState.FINISHED) moved.push(migration);
    else aborted.set(migration.containerId, [...(aborted.get(migration.containerId) ?? []), migration]);
  }
  return { moved, aborted };
};

export const movedItem = (migration: Migration): DrainItem =>
  drainItem(migration.containerName, {
    to: migration.to,
    migrationId: migration.id,
    blackoutMs: migration.figures?.blackoutMs ?? 0,
    mode: migration.mode,
    asleep: migration.asleep,
    ...(migration.figures?.connections && { connections: migration.figures.connections }),
  });

const viewAt = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  isLate: boolean,
  terms: DrainContext,
): DrainView => {
  const { state, index } = cluster;
  const { drain, leaving, nowMs } = terms;
  const timetable = leaving?.notice && new Timetable(cluster, seen, node, leaving, nowMs);
  const passingMs = Math.min(PASSING_MS, leaving ? (leaving.goneAtMs - leaving.startedAtMs) / 4 : Infinity);
  const view: DrainView = {
    ...{ timetable, checkpoints: [] },
    ...{ moved: [], failed: [], moving: [], departures: [], stops: [], waiting: [], patient: 0 },
    ...{ deferred: [], staying: [], courses: [], volumes: volumeCoursesOf(cluster, node, drain) },
  };
  const drainId = drain?.id ?? "";
  const { moved, aborted } = attemptsOf(
    cluster,
    (migration) => drainId !== "" && migration.drainId === drainId,
  );
  view.moved.push(...moved.map(movedItem));
  const momentOf = (container: Container) => {
    // A drain that is over takes no more steps, so its report stays as it was.
    const atMs = drain?.outcome === "" ? nowMs : (drain?.endedAtMs ?? 0);
    const times = timesFor(cluster, terms, container);
    return drain && times && { cluster, drain, times, nowMs: atMs };
  };
  const isPast = (container: Container, time: "coldAtMs" | "overAtMs"): boolean => {
    const moment = momentOf(container);
    return moment !== undefined && moment.nowMs >= moment.times[time];
  };
  const listOfMove = (container: Container): DrainItem[] =>
    isPast(container, "overAtMs") ? view.failed : view.moving;
  for (const set of [index.leaving.get(node), index.arriving.get(node)])
    for (const id of set ?? []) {
      const container = state.containers[id];
      const migration = state.migrations[container?.migrationId ?? ""];
      if (container !== undefined && migration !== undefined)
        listOfMove(container).push(
          drainItem(nameOf(container), {
            to: migration.to,
            reason: migration.to === node ? "is moving here" : "is moving",
            migrationId: migration.id,
            mode: migration.mode,
          }),
        );
    }
  const planned = new PlannedUse(cluster);
  const disruptions = terms.disruptions ?? new PlannedDisruptions(cluster);
  const preferred = new Map(drain?.plan?.moves.map(({ containerId, to }) => [containerId, to]));
  const here = [...(index.onNode.get(node) ?? [])].flatMap((id) => state.containers[id] ?? []);
  const decide = courseDecider((container) => ({
    ...{ cluster, seen, planned, disruptions, timetable, force: drain?.force === true },
    isLate: isLate || isPast(container, "coldAtMs"),
    all: drain?.all !== undefined,
    hasDeadline: (drain?.deadlineMs ?? 0) > 0,
    hasLadder: drain !== undefined && (drain.deadlineMs > 0 || drain.force),
    isYoung: drain === undefined || nowMs < drain.startedAtMs + passingMs,
    attempts: aborted.get(container.id) ?? [],
    preferred: preferred.get(container.id),
  }));
  for (const container of here.sort(leaving ? byImportance : byName)) {
    const name = nameOf(container);
    const migration = state.migrations[container.migrationId];
    const moment = momentOf(container);
    if (migration !== undefined && moment && isToEnd(moment, container)) {
      view.stops.push(container);
      continue;
    }
    if (migration !== undefined) {
      const switched = migration.state === MigrationState.SWITCHED;
      const reason = switched ? `has just moved here from ${migration.from}` : "is moving";
      listOfMove(container).push(
        drainItem(name, {
          to: switched ? "" : migration.to,
          reason,
          migrationId: migration.id,
          mode: migration.mode,
        }),
      );
      continue;
    }
    const { course: decided, goesAlong } = decide(container);
    const usual = isLate ? decided : orWaitForHost({ cluster, seen, planned }, container, decided);
    const course = moment ? courseInTime(moment, container, usual) : usual;
    const along = goesAlong && { goesAlong };
    view.courses.push({ container, course });
    if ("to" in course) timetable?.bookMove(container, modeOf(course));
    else if (course.kind === "failed" && timetable && bookCheckpoint(cluster, seen, timetable, container))
      view.checkpoints.push(container);
    switch (course.kind) {
      case "live":
        planned.add(course.to, container);
        view.departures.push({
          container,
          to: course.to,
          mode: course.postcopy ? MigrationMode.POSTCOPY : MigrationMode.AUTO,
          why: "",
          ...along,
        });
        break;
      case "cold":
        planned.add(course.to, container);
        disruptions.add(container);
        view.departures.push({
          container,
          to: course.to,
          mode: MigrationMode.COLD,
          why: course.why,
          ...along,
        });
        break;
      case "copy":
        planned.add(course.to, container);
        view.departures.push({
          container,
          to: course.to,
          mode: MigrationMode.COLD,
          why: "",
          stopped: true,
          ...along,
        });
        break;
      case "stop":
        disruptions.add(container);
        view.stops.push(container);
        break;
      case "wait":
        view.waiting.push(drainItem(name, { reason: course.why }));
        if (course.patient === true) view.patient += 1;
        break;
      case "later":
        view.deferred.push(drainItem(name, { reason: `${course.why}; ${laterWords(course.rung, drain)}` }));
        break;
      case "stay":
        view.staying.push(drainItem(name, { reason: course.why }));
        break;
      case "failed":
        view.failed.push(
          drainItem(name, {
            reason: course.why,
            to: course.last?.to ?? "",
            migrationId: course.last?.id ?? "",
          }),
        );
    }
  }
  const lists = { moved: view.moved, moving: view.moving, wait: view.waiting, failed: view.failed };
  for (const volume of view.volumes) if (volume.kind !== "copy") lists[volume.kind].push(volumeItem(volume));
  return view;
};

export const volumeItem = ({ name, to, why }: VolumeCourse): DrainItem =>
  drainItem(`volume ${name}`, { to, reason: why });

/** Returns the unused volumes whose moves can begin now. */
export const leavingVolumes = ({ volumes }: DrainView): VolumeCourse[] =>
  volumes.filter(({ kind }) => kind === "copy");

const workOf = (view: DrainView): number =>
  view.moving.length + view.departures.length + view.stops.length + leavingVolumes(view).length;

const laterWords = (rung: Course, drain: Drain | undefined): string =>
  `${(drain?.deadlineMs ?? 0) > 0 ? "at the deadline" : "after all others"} it is ${rung.kind === "cold" ? `stopped and started on ${rung.to}` : "stopped"}`;

const isOpen = (view: DrainView): boolean => workOf(view) + view.waiting.length > 0;

/** The present situation of a drain of the node. Without `drain`, the situation if one began now. */
export const viewDrain = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  terms: DrainContext,
): DrainView => {
  const { drain, leaving, nowMs } = terms;
  // After a notice, there is no time to wait for a deadline: what cannot move live moves cold at once.
  const isLate =
    leaving?.notice !== undefined ||
    (drain !== undefined && drain.deadlineMs > 0 && nowMs >= drain.deadlineMs);
  const view = viewAt(cluster, seen, node, isLate, terms);
  // Without a deadline, cold moves and stops come when there is nothing else left to do.
  const isDownTo = drain?.deadlineMs === 0 && drain.force && !isOpen(view);
  return isDownTo && (view.deferred.length > 0 || view.failed.length > 0)
    ? viewAt(cluster, seen, node, true, terms)
    : view;
};

const failure = (why: string): string => `failed: ${why}`;
const namesOf = (items: readonly DrainItem[]): string =>
  someOf(items.map((one) => `${one.container} (${one.reason})`));

const departing = ({ departures }: DrainView): DrainItem[] =>
  departures.map(({ container, to }) =>
    drainItem(nameOf(container), { to, reason: `not yet moved to ${to}` }),
  );

const ending = (view: DrainView, drain: Drain, nowMs: number): string | undefined => {
  const working = workOf(view);
  if (!isOpen(view) && view.deferred.length === 0)
    return view.failed.length === 0 ? "drained" : failure(`cannot be moved: ${namesOf(view.failed)}`);
  if (drain.deadlineMs === 0 || nowMs < drain.deadlineMs) return undefined;
  // After the deadline, moves and stops get some more time to finish. Then the drain waits a little longer
  // for obstacles that are worth waiting for.
  if (working > 0 && nowMs < drain.deadlineMs + WORK_OVERTIME_MS) return undefined;
  if (working === 0 && view.patient > 0 && nowMs < drain.deadlineMs + OVERTIME_MS) return undefined;
  const left = [
    ...view.moving,
    ...departing(view),
    ...leavingVolumes(view).map(volumeItem),
    ...view.waiting,
    ...view.failed,
    ...view.deferred,
  ];
  return failure(`the deadline passed with ${left.length} still there: ${namesOf(left)}`);
};

/** Whether the drain of an empty node waits for traffic that still goes through it. */
export const lingers = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  { moved }: DrainView,
  drain: Drain,
  nowMs: number,
): boolean => {
  if (drain.deadlineMs > 0 && nowMs >= drain.deadlineMs) return false;
  const emptyAtMs =
    cluster.state.migrations[moved.findLast(({ migrationId }) => migrationId !== "")?.migrationId ?? ""]
      ?.endedAtMs ?? drain.startedAtMs;
  return waitsForTraffic(cluster, seen, node, drain, { emptyAtMs, nowMs });
};

export interface DrainRound {
  readonly newId: () => string;
  readonly nowMs: number;
  readonly disruptions: PlannedDisruptions;
  readonly limits: MoveLimits;
}

/** Begins as many of the drain's moves and stops as its limits allow. */
export const planDepartures = (
  cluster: Cluster,
  node: string,
  drain: Drain,
  view: DrainView,
  round: DrainRound,
): Command[] => {
  const savesPower = isSavingPower(cluster.state.nodes[node]);
  const commands = view.stops.map(({ allocation, desired, id, restartGeneration }) =>
    command("containerDesiredSet", {
      id,
      desired: DesiredState.STOPPED,
      restartGeneration,
      // A paused container would have to run for its stop signal.
      ...((desired === DesiredState.STOPPED || allocation?.paused === true) && { kill: true }),
    }),
  );
  let begun = 0;
  const free = (tenant?: string): number => round.limits.free(drain.parallel, view.moving, tenant) - begun;
  const departures = view.departures.filter(({ goesAlong }) => !goesAlong);
  for (const { container, to, mode, stopped } of inFairOrder(cluster, drain, departures)) {
    if (free() <= 0) break;
    const tenant = tenantOf(container.spec);
    if (free(tenant) <= 0 || !round.limits.allows(node, to, drain.perLink ?? 0, tenant)) continue;
    round.limits.add(node, to);
    begun += 1;
    commands.push(
      command("migrationStarted", {
        id: round.newId(),
        containerId: container.id,
        from: node,
        to,
        epoch: (container.allocation?.epoch ?? 0) + 1,
        mode,
        blackoutBudgetMs: savesPower
          ? budgetOf(container, balanceSettingsOf(cluster.state))
          : (container.spec?.blackoutBudgetMs ?? 0),
        drainId: drain.id,
        bandwidthBytesPerSecond: 0,
        reason: savesPower ? "power" : "drain",
        ...(stopped && { stopped }),
        ...(isAsleep(container) && { asleep: true }),
      }),
    );
  }
  for (const { name, to } of leavingVolumes(view).slice(0, Math.max(0, free())))
    commands.push(command("volumeMoveBegun", { name, id: round.newId(), node: to, drainId: drain.id }));
  return commands;
};

/** Whether all of a drain's slots are in use. Its view, which places every container again, can then be skipped. */
const isOccupied = ({ index, state }: Cluster, drain: Drain, { limits, nowMs }: DrainRound): boolean => {
  if (drain.deadlineMs > 0 && nowMs >= Math.min(drain.deadlineMs, tenantTimesOf(drain).stopAtMs))
    return false;
  const own = [...index.moving].filter((id) => state.migrations[id]?.drainId === drain.id);
  return (
    limits.free(
      drain.parallel,
      own.map((migrationId) => ({ migrationId })),
    ) <= 0
  );
};

/** The next step of every running drain, except those of leaving nodes. */
export const planDrains = (cluster: Cluster, seen: ObservedMoves, round: DrainRound): Command[] =>
  [...cluster.index.draining].flatMap((node) => {
    const { drain, leaving } = cluster.state.nodes[node] ?? {};
    if (drain === undefined || leaving !== undefined || isOccupied(cluster, drain, round)) return [];
    const view = viewDrain(cluster, seen, node, { drain, ...round });
    const outcome = ending(view, drain, round.nowMs);
    if (outcome === "drained" && lingers(cluster, seen, node, view, drain, round.nowMs)) return [];
    if (outcome !== undefined) return command("drainEnded", { node, drainId: drain.id, outcome });
    return planDepartures(cluster, node, drain, view, round);
  });
