/** Describes drains and returns to operators. Pure. */

import type { DrainItem, DrainPlanItem } from "../../../proto/gen/godwit/v1/api.ts";
import type { Container, Drain } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { someOf } from "../../model/quantity.ts";
import {
  drainItem,
  hypotheticalDrain,
  leavingVolumes,
  viewDrain,
  volumeItem,
  type DrainView,
} from "../../plan/drain.ts";
import type { Course } from "../../plan/drain-course.ts";
import { unusedVolumesOn } from "../../plan/drain-volumes.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { viewReturn, type ReturnView } from "../../plan/return.ts";
import { trafficNotices } from "../../plan/through-traffic.ts";
import { nameOf, type Cluster } from "../../state/cluster.ts";
import { isAsleep } from "../../state/sleep.ts";

export interface DrainProgress {
  readonly node: string;
  readonly state: "planned" | "draining" | "drained" | "returning" | "returned" | "failed" | "cancelled";
  readonly moved: readonly DrainItem[];
  readonly failed: readonly DrainItem[];
  readonly remaining: readonly DrainItem[];
  readonly totalMs: number;
  readonly error: string;
  /** In a plan: what will happen to each container, sorted by name, without forecasts. */
  readonly plan: readonly DrainPlanItem[];
  /** Each notice names traffic that would be cut off if the node were switched off now. */
  readonly notices?: readonly string[];
}

const FAILED = "failed: ";

const remainingOf = (view: DrainView): DrainItem[] => [
  ...view.moving,
  ...view.departures.map(({ container, mode, to, why }) =>
    drainItem(nameOf(container), {
      to,
      mode,
      reason: why === "" ? "to be moved" : `to be restarted there: ${why}`,
    }),
  ),
  ...view.stops.map((container) => drainItem(nameOf(container), { reason: "to be stopped" })),
  ...leavingVolumes(view).map((volume) => volumeItem({ ...volume, why: "to be moved" })),
  ...view.waiting,
  ...view.deferred,
  ...view.staying,
];

/** Names what would be cut off or lost if the node were switched off for good after this drain. */
const noticesOf = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  { staying }: DrainView,
  { all }: Drain,
): string[] => {
  const volumes = all === undefined ? unusedVolumesOn(cluster, node) : [];
  const staysBehind = [
    ...staying.map(({ container }) => container),
    ...volumes.map(({ name }) => `volume ${name}`),
  ];
  const hasKept = all !== undefined && (seen.nodes.get(node)?.report.load?.keptCopies ?? 0) > 0;
  return [
    ...trafficNotices(cluster, seen, node),
    ...(staysBehind.length > 0
      ? [
          `stopped containers and unused volumes stay on ${node}: ${someOf(staysBehind)}; "godwit node drain --all ${node}" moves them too`,
        ]
      : []),
    ...(hasKept ? [`kept files stay on ${node}: "godwit kept ls" lists them`] : []),
  ];
};

const planItem = (container: string, rest: Partial<DrainPlanItem>): DrainPlanItem => ({
  container,
  containerId: "",
  action: "wait",
  to: "",
  reason: "",
  atDeadline: false,
  remark: "",
  ...rest,
});

const coursePlan = (container: Container, course: Course): DrainPlanItem => {
  const of = (rest: Partial<DrainPlanItem>): DrainPlanItem =>
    planItem(nameOf(container), { containerId: container.id, ...rest });
  switch (course.kind) {
    case "live":
    case "cold":
    case "copy":
      return of({ action: isAsleep(container) ? "asleep" : course.kind, to: course.to, reason: course.why });
    case "later": {
      const { rung, why } = course;
      return of({
        action: rung.kind,
        to: rung.kind === "cold" ? rung.to : "",
        reason: why,
        atDeadline: true,
      });
    }
    case "stop":
    case "wait":
      return of({ action: course.kind, reason: course.why });
    case "stay":
    case "failed":
      return of({ action: "stay", reason: course.why });
  }
};

const inOrder = (a: DrainPlanItem, b: DrainPlanItem): number => (a.container < b.container ? -1 : 1);

/** Describes what a drain would do if it began now. */
export const plannedDrain = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  options: {
    readonly all?: boolean;
    readonly force: boolean;
    readonly deadlineMs: number;
    readonly nowMs: number;
  },
): DrainProgress => {
  const { all, deadlineMs, force, nowMs } = options;
  const drain = hypotheticalDrain(force, deadlineMs === 0 ? 0 : nowMs + deadlineMs, nowMs, all);
  const view = viewDrain(cluster, seen, node, { drain, nowMs });
  const moving = view.moving.map(({ container, reason, to }) =>
    planItem(container, { reason: to === "" || to === node ? reason : `${reason} to ${to}` }),
  );
  const volumes = view.volumes.flatMap(({ kind, name, to, why }) =>
    kind === "moving"
      ? []
      : planItem(`volume ${name}`, { action: kind === "failed" ? "stay" : kind, to, reason: why }),
  );
  return {
    node,
    state: "planned",
    moved: [],
    failed: view.failed,
    remaining: remainingOf(view),
    notices: noticesOf(cluster, seen, node, view, drain),
    totalMs: 0,
    error: "",
    plan: [
      ...view.courses.map(({ container, course }) => coursePlan(container, course)),
      ...moving,
      ...volumes,
    ].sort(inOrder),
  };
};

interface PastRun {
  readonly outcome: string;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

const ended = (
  { endedAtMs, outcome, startedAtMs }: PastRun,
  running: "draining" | "returning",
  nowMs: number,
): Pick<DrainProgress, "state" | "totalMs" | "error" | "plan"> => ({
  state:
    outcome === ""
      ? running
      : outcome === "drained" || outcome === "returned" || outcome === "cancelled"
        ? outcome
        : "failed",
  totalMs: (outcome === "" ? nowMs : endedAtMs) - startedAtMs,
  error: outcome.startsWith(FAILED) ? outcome.slice(FAILED.length) : "",
  plan: [],
});

/** Describes the node's running or last drain; undefined when there was none. */
export const drainProgressOf = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  nowMs: number,
): DrainProgress | undefined => {
  const drain = cluster.state.nodes[node]?.drain;
  if (drain === undefined) return undefined;
  const view = viewDrain(cluster, seen, node, { drain, nowMs });
  return {
    node,
    moved: view.moved,
    failed: view.failed,
    remaining: remainingOf(view),
    notices: noticesOf(cluster, seen, node, view, drain),
    ...ended(drain, "draining", nowMs),
  };
};

const comingOf = (view: ReturnView): DrainItem[] => [
  ...view.moving,
  ...view.arrivals.map(({ container, mode }) =>
    drainItem(nameOf(container), {
      mode,
      reason: `to be moved, from ${container.allocation?.node ?? "no node"}`,
    }),
  ),
  ...view.waiting,
  ...view.staying,
];

/** Describes what a return would do if it began now. */
export const plannedReturn = (cluster: Cluster, seen: ObservedMoves, node: string): DrainProgress => {
  const view = viewReturn(cluster, seen, node, {});
  const said = (items: readonly DrainItem[], action: string): DrainPlanItem[] =>
    items.map(({ container, reason }) => planItem(container, { action, reason }));
  const arriving = view.arrivals.map(({ container, mode }) =>
    planItem(nameOf(container), {
      containerId: container.id,
      action: isAsleep(container) ? "asleep" : mode === MigrationMode.COLD ? "cold" : "live",
      to: node,
      reason: `from ${container.allocation?.node ?? "no node"}`,
    }),
  );
  return {
    node,
    state: "planned",
    moved: [],
    failed: view.failed,
    remaining: comingOf(view),
    totalMs: 0,
    error: "",
    plan: [
      ...arriving,
      ...said([...view.moving, ...view.waiting], "wait"),
      ...said([...view.failed, ...view.staying], "stay"),
    ].sort(inOrder),
  };
};

/** Describes the node's running or last return; undefined when there was none. */
export const returnProgressOf = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  nowMs: number,
): DrainProgress | undefined => {
  const back = cluster.state.nodes[node]?.return;
  if (back === undefined) return undefined;
  const view = viewReturn(cluster, seen, node, { back });
  return {
    node,
    moved: view.moved,
    failed: view.failed,
    remaining: comingOf(view),
    ...ended(back, "returning", nowMs),
  };
};
