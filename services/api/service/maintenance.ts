/**
 * Handles the API's calls about drains, evacuations and returns. Each first sends the plan, with the expected
 * cost of its moves, and then carries it out.
 */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import type {
  DrainPlanItem,
  DrainRequest,
  DrainStatus,
  NodeRef,
  ReturnRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { comingImageSubject } from "../../../proto/contract/subjects.ts";
import { Image, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type DrainProgress, isVerified, type Scheduler } from "../../../scheduler/mod.ts";
import { findNode } from "../find.ts";
import { follow } from "../follow.ts";
import { askForecast } from "../session/forecast.ts";
import { type Handlers, inCluster } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

/** Number of forecasts that are asked for at once. An agent makes up to eight at once, each in about a second. */
export const FORECASTS_AT_A_TIME = 6;
/**
 * Longest time for all forecasts of a plan, in milliseconds. After it, the plan is shown without those that
 * are missing.
 */
const FORECASTS_MS = 15_000;
/** Throttles progress updates. Each computes a placement for all remaining containers, and every report would cause one. */
const PROGRESS_MS = 100;
const ANNOUNCE_MS = 1_000;

export class MaintenanceService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  /** Makes a plan, starts the drain and follows it to its end. The drain goes on when the client leaves. */
  async *drain(request: DrainRequest, signal: AbortSignal): AsyncGenerator<DrainStatus> {
    const { all = false, deadlineSeconds, dryRun, evacuate = false, force, parallel, perLink = 0 } = request;
    const { name } = findNode(this.#scheduler.state(), request.node);
    if (request.follow !== true) {
      const [deadlineMs, waitConnectionsMs] = [deadlineSeconds * 1000, request.waitConnectionsMs];
      const plan = await this.#withForecasts(
        this.#scheduler.maintenance.planDrain(name, { all, deadlineMs, force, waitConnectionsMs }),
        !dryRun,
        signal,
      );
      yield { ...plan, expectedMs: this.#scheduler.maintenance.expectedMs(plan.plan, { parallel, perLink }) };
      if (dryRun) return;
      signal.throwIfAborted();
      await this.#scheduler.maintenance.startDrain({
        ...{ node: name, all, deadlineMs, parallel, perLink, force, evacuate },
        waitConnectionsMs,
        plan: plan.plan
          .filter(({ containerId, to }) => containerId !== "" && to !== "")
          .map(({ containerId, to }) => ({ containerId, to })),
      });
    }
    yield* this.#follow(name, "drainProgress", signal);
  }

  /** Tells the targets of all drains which images to fetch ahead of their moves, until it is disposed. */
  announceImages(logger: Pick<Logger, "warn">): Disposable {
    return setInterval(() => {
      if (!this.#scheduler.leads) return;
      try {
        for (const [node, images] of this.#scheduler.maintenance.comingImages())
          for (const image of images)
            this.#connection.publish(comingImageSubject(node), Image.encode(image).finish());
      } catch (error) {
        logger.warn({ err: error }, "could not announce the images that a drain needs");
      }
    }, ANNOUNCE_MS);
  }

  async cancelDrain(request: NodeRef): Promise<DrainStatus> {
    const { name } = findNode(this.#scheduler.state(), request.node);
    await this.#scheduler.maintenance.cancelDrain(name);
    return this.#status(name, "drainProgress");
  }

  /** Plans the return of a node's containers, starts it and follows it to its end, like `drain`. */
  async *returnNode(request: ReturnRequest, signal: AbortSignal): AsyncGenerator<DrainStatus> {
    const { dryRun, parallel, perLink } = request;
    const { name } = findNode(this.#scheduler.state(), request.node);
    if (!request.follow) {
      yield await this.#withForecasts(this.#scheduler.maintenance.planReturn(name), !dryRun, signal);
      if (dryRun) return;
      signal.throwIfAborted();
      await this.#scheduler.maintenance.startReturn({ node: name, parallel, perLink });
    }
    yield* this.#follow(name, "returnProgress", signal);
  }

  async cancelReturn(request: NodeRef): Promise<DrainStatus> {
    const { name } = findNode(this.#scheduler.state(), request.node);
    await this.#scheduler.maintenance.cancelReturn(name);
    return this.#status(name, "returnProgress");
  }

  #follow(
    name: string,
    what: "drainProgress" | "returnProgress",
    signal: AbortSignal,
  ): AsyncIterable<DrainStatus> {
    this.#status(name, what);
    const read = (): DrainStatus | undefined => {
      const progress = this.#scheduler.maintenance[what](name);
      return progress === undefined ? undefined : statusOf(progress);
    };
    return follow(this.#scheduler, signal, read, {
      // A change of the elapsed time alone is not reported.
      key: (status) => JSON.stringify({ ...status, totalMs: 0 }),
      pauseMs: PROGRESS_MS,
      last: ({ state }) => state !== "draining" && state !== "returning",
    });
  }

  #status(name: string, what: "drainProgress" | "returnProgress"): DrainStatus {
    const progress = this.#scheduler.maintenance[what](name);
    if (progress !== undefined) return statusOf(progress);
    const never = what === "drainProgress" ? "was never drained" : "has had no return";
    throw new GodwitError("not-found", `node ${name} ${never}`);
  }

  /** Adds forecasts to the plan. Several agents are asked at once, and none after the time limit. */
  async #withForecasts(
    progress: DrainProgress,
    isDecided: boolean,
    signal: AbortSignal,
  ): Promise<DrainStatus> {
    const status = statusOf(progress);
    const untilMs = performance.now() + FORECASTS_MS;
    const waiting = status.plan.filter(({ action }) => action === "live" || action === "cold").values();
    const ask = async (): Promise<void> => {
      for (const item of waiting) {
        signal.throwIfAborted();
        if (performance.now() > untilMs)
          item.remark = `no forecast: it was not ready within ${FORECASTS_MS / 1000} s`;
        else await this.#forecast(item, isDecided);
      }
    };
    await Promise.all(Array.from({ length: FORECASTS_AT_A_TIME }, ask));
    return status;
  }

  async #forecast(item: DrainPlanItem, isDecided: boolean): Promise<void> {
    const state = this.#scheduler.state();
    const container = state.containers[item.containerId];
    const from = container?.allocation?.node;
    if (from === undefined) {
      item.remark = "no forecast: the container was removed";
      return;
    }
    const mode = item.action === "cold" ? MigrationMode.COLD : MigrationMode.AUTO;
    try {
      const { forecast, remark } = await askForecast(this.#connection, item.containerId, {
        from,
        to: item.to,
        mode,
        blackoutBudgetMs: container?.spec?.blackoutBudgetMs ?? 0,
        bandwidthBytesPerSecond: 0,
        brief: true,
        isDecided,
        verify: isVerified(state, container?.spec, { mode }),
      });
      item.forecast = forecast;
      item.remark = forecast?.refusal || remark;
    } catch (error) {
      // The plan is still shown if one of its moves would be refused now. The reason becomes a remark.
      item.remark = GodwitError.from(error).message;
    }
  }
}

const statusOf = (progress: DrainProgress): DrainStatus => ({
  ...progress,
  moved: progress.moved.map((item) => ({ ...item })),
  failed: progress.failed.map((item) => ({ ...item })),
  remaining: progress.remaining.map((item) => ({ ...item })),
  plan: progress.plan.map((item) => ({ ...item })),
  notices: [...(progress.notices ?? [])],
});

export const maintenanceHandlers = (calls: Calls, maintenance: MaintenanceService) =>
  ({
    drain: [inCluster("hosts"), calls.leaderStream((request, signal) => maintenance.drain(request, signal))],
    cancelDrain: [inCluster("hosts"), calls.change((request) => maintenance.cancelDrain(request))],
    returnNode: [
      inCluster("hosts"),
      calls.leaderStream((request, signal) => maintenance.returnNode(request, signal)),
    ],
    cancelReturn: [inCluster("hosts"), calls.change((request) => maintenance.cancelReturn(request))],
  }) satisfies Handlers;
