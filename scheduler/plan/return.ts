/** Plans returns: moves containers back to the node from which they were evacuated. Pure functions. */

import type { DrainItem } from "../../proto/gen/godwit/v1/api.ts";
import type { Command, Container, LeftAlone, NodeReturn } from "../../proto/gen/godwit/v1/log.ts";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { someOf } from "../model/quantity.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { evacuatedFrom } from "../state/evacuation.ts";
import { nodeStateObstacle } from "../state/fit/node-state.ts";
import { command } from "../state/command.ts";
import { disruptionCheck, groupDisruptionCheck, PlannedDisruptions } from "./disruption.ts";
import { attemptsOf, drainItem, movedItem, type DrainRound } from "./drain.ts";
import { idleness, MOVE_ATTEMPTS } from "./drain-course.ts";
import { stayCheck, targetRefusals, usualMode } from "./movable.ts";
import type { ObservedMoves } from "./observed-cluster.ts";
import { sharersOf } from "../state/sharing.ts";
import { isAsleep } from "../state/sleep.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";

export interface ReturnView {
  readonly moved: DrainItem[];
  readonly failed: DrainItem[];
  readonly moving: DrainItem[];
  /** `goesAlong`: the container shares a volume with an earlier one, whose move takes it along. */
  readonly arrivals: {
    readonly container: Container;
    readonly mode: MigrationMode;
    readonly goesAlong?: true;
  }[];
  readonly waiting: DrainItem[];
  /** Containers that stay where they are and do not keep the return from ending. */
  readonly staying: DrainItem[];
}

export interface ReturnContext {
  /** Absent for a plan, which assumes that a return begins now. */
  readonly back?: NodeReturn | undefined;
  readonly disruptions?: PlannedDisruptions | undefined;
}

const aloneItem = ({ containerName, reason }: LeftAlone): DrainItem =>
  drainItem(containerName, { reason: `${reason}: left alone` });

export const viewReturn = (
  cluster: Cluster,
  seen: ObservedMoves,
  node: string,
  { back, disruptions = new PlannedDisruptions(cluster) }: ReturnContext,
): ReturnView => {
  const { state } = cluster;
  const view: ReturnView = { moved: [], failed: [], moving: [], arrivals: [], waiting: [], staying: [] };
  const id = back?.id;
  const { moved, aborted } = attemptsOf(cluster, ({ returnId }) => id !== undefined && returnId === id);
  view.moved.push(...moved.map(movedItem));
  // Switched migrations count as moving too: the return is not over until their containers run.
  for (const migrationId of id === undefined ? [] : cluster.index.moving) {
    const migration = state.migrations[migrationId];
    if (migration?.returnId === id)
      view.moving.push(
        drainItem(migration?.containerName ?? "", {
          ...{ to: node, reason: "is moving", migrationId, mode: migration?.mode },
        }),
      );
  }
  const { waiting, leftAlone } = evacuatedFrom(cluster, node);
  // A return begins by uncordoning the node, so a plan ignores a cordon, and nothing else.
  const home = state.nodes[node];
  const cordon =
    back === undefined && home?.state === NodeState.READY
      ? nodeStateObstacle(node, home)?.message
      : undefined;
  view.staying.push(...[...leftAlone, ...(back?.outcome ? back.leftAlone : [])].map(aloneItem));
  for (const container of waiting) {
    const name = nameOf(container);
    const put = (list: DrainItem[], reason: string, rest: Partial<DrainItem> = {}): void =>
      void list.push(drainItem(name, { to: node, reason, ...rest }));
    const migration = state.migrations[container.migrationId];
    if (migration !== undefined) {
      if (id === undefined || migration.returnId !== id) put(view.waiting, `is moving to ${migration.to}`);
      continue;
    }
    const idle = idleness(container);
    if (idle !== undefined) {
      const list = { wait: view.waiting, stay: view.staying, failed: view.failed }[idle.kind];
      put(list, idle.kind === "stay" ? idle.why.replace("on its node", "where it is") : idle.why, { to: "" });
      continue;
    }
    if (state.nodes[container.allocation?.node ?? ""]?.state === NodeState.LOST) {
      put(view.waiting, "its node is lost");
      continue;
    }
    if (container.allocation?.asleep?.wakesAfterBoot === true) {
      put(view.waiting, "is saved on its node, and wakes there first");
      continue;
    }
    const attempts = aborted.get(container.id) ?? [];
    const last = attempts.at(-1);
    if (last !== undefined && (last.cancelRequested || attempts.length >= MOVE_ATTEMPTS)) {
      const why = last.cancelRequested
        ? "its move was cancelled"
        : `failed to move ${attempts.length} times, last: ${last.error}`;
      put(view.failed, why, { migrationId: last.id });
      continue;
    }
    const sharers = sharersOf(cluster, container);
    const busy = sharers.find((one) => one.migrationId !== "" || idleness(one)?.kind === "wait");
    if (busy !== undefined) {
      put(view.waiting, `shares a volume with ${nameOf(busy)}, which ${idleness(busy)?.why ?? "is moving"}`);
      continue;
    }
    const mode = usualMode(container);
    const refused =
      stayCheck(cluster, seen, container, false, mode) ??
      targetRefusals(cluster, seen, container, node, mode).find(({ message }) => message !== cordon);
    if (refused !== undefined) {
      put(view.failed, refused.message);
      continue;
    }
    const goesAlong = view.arrivals.some((one) => sharers.includes(one.container));
    const disrupts = goesAlong
      ? undefined
      : ((mode === MigrationMode.COLD ? disruptionCheck(cluster, disruptions, container) : undefined) ??
        groupDisruptionCheck(cluster, disruptions, container, mode));
    if (disrupts !== undefined) {
      put(view.waiting, disrupts.message);
      continue;
    }
    if (mode === MigrationMode.COLD) disruptions.add(container);
    view.arrivals.push({
      container,
      mode: mode === MigrationMode.COLD ? mode : MigrationMode.AUTO,
      ...(goesAlong && { goesAlong }),
    });
  }
  return view;
};

const ending = (view: ReturnView): string | undefined => {
  if (view.moving.length + view.arrivals.length + view.waiting.length > 0) return undefined;
  if (view.failed.length === 0) return "returned";
  return `failed: cannot be moved back: ${someOf(view.failed.map((one) => `${one.container} (${one.reason})`))}`;
};

/** Plans the next step of every running return. */
export const planReturns = (cluster: Cluster, seen: ObservedMoves, round: DrainRound): Command[] =>
  [...cluster.index.returning].flatMap((node) => {
    const back = cluster.state.nodes[node]?.return;
    if (back === undefined) return [];
    const view = viewReturn(cluster, seen, node, { back, disruptions: round.disruptions });
    const outcome = ending(view);
    if (outcome !== undefined) return command("returnEnded", { node, returnId: back.id, outcome });
    const commands: Command[] = [];
    let begun = 0;
    for (const { container, mode } of view.arrivals.filter(({ goesAlong }) => !goesAlong)) {
      const { node: from = "", epoch = 0 } = container.allocation ?? {};
      const tenant = tenantOf(container.spec);
      if (begun >= round.limits.free(back.parallel, view.moving, tenant)) continue;
      if (!round.limits.allows(from, node, back.perLink, tenant)) continue;
      round.limits.add(from, node);
      begun += 1;
      commands.push(
        command("migrationStarted", {
          id: round.newId(),
          containerId: container.id,
          from,
          to: node,
          epoch: epoch + 1,
          mode,
          blackoutBudgetMs: container.spec?.blackoutBudgetMs ?? 0,
          drainId: "",
          returnId: back.id,
          bandwidthBytesPerSecond: 0,
          reason: "return",
          ...(isAsleep(container) && { asleep: true }),
        }),
      );
    }
    return commands;
  });
