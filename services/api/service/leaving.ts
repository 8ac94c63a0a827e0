/** Handles notices that a node's host goes down, from operators and from that host itself. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import { isInbox, leavingSubject, nodeOf } from "../../../proto/contract/subjects.ts";
import {
  type AnnounceLeavingRequest,
  LeavingAnswer,
  LeavingQuestion,
  type LeavingStatus,
  type MoveTimes,
} from "../../../proto/gen/godwit/v1/leaving.ts";
import { type MigrationForecast, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isStolen, isVerified, type Scheduler, withAuthor } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type Handlers, inCluster } from "../access/policy.ts";
import type { Calls } from "../calls.ts";
import { findNode } from "../find.ts";
import { askForecast } from "../session/forecast.ts";
import { FORECASTS_AT_A_TIME } from "./maintenance.ts";

/** Forecasts may take this share of a notice, and at most this long. The plan guesses those that are missing. */
const FORECASTS = { share: 0.1, mostMs: 5_000 };
/** Preparing the target and restoring take about this long, whatever is copied. */
const FIXED_MS = 1_000;
const LONGEST_MS = 2 ** 31;

const wholeMs = (ms: number): number => (ms >= 0 ? Math.min(LONGEST_MS, Math.ceil(ms)) : LONGEST_MS);

/** Derives the times of the other modes from a pre-copy's forecast, because measuring each would take time from the moves. */
function timesOf(containerId: string, forecast: MigrationForecast, graceMs: number): MoveTimes {
  const { copyBytesPerSecond, filesystemBytes, memoryBytes, mode, refusal, totalMs } = forecast;
  if (mode === MigrationMode.COLD) return { containerId, onePassMs: 0, coldMs: wholeMs(totalMs) };
  const copyMs = (bytes: number): number => FIXED_MS + (bytes / copyBytesPerSecond) * 1_000;
  return {
    containerId,
    precopyMs: refusal === "" ? wholeMs(totalMs) : 0,
    onePassMs: wholeMs(copyMs(memoryBytes + filesystemBytes)),
    coldMs: wholeMs(graceMs + copyMs(filesystemBytes)),
  };
}

export class LeavingService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  #nameOf(node: string): string {
    return findNode(this.#scheduler.state(), node).name;
  }

  /** Returns the plan. The time counts from the request's arrival. */
  async announce({ dryRun, inMs, node: asked }: AnnounceLeavingRequest): Promise<LeavingStatus> {
    const beganMs = performance.now();
    const node = this.#nameOf(asked);
    const forecasts = await this.#forecasts(node, inMs);
    const notice = { node, forecasts, inMs: Math.max(0, Math.round(inMs - (performance.now() - beganMs))) };
    const plan = this.#scheduler.leaving.plan(notice);
    if (!dryRun) await this.#scheduler.leaving.announce(notice);
    return plan;
  }

  status(node: string): LeavingStatus {
    return this.#scheduler.leaving.status(this.#nameOf(node));
  }

  async cancel(node: string): Promise<LeavingStatus> {
    await this.#scheduler.leaving.cancel(this.#nameOf(node));
    return this.status(node);
  }

  async #forecasts(node: string, inMs: number): Promise<MoveTimes[]> {
    const moves = this.#scheduler.leaving.movesToForecast(node, inMs);
    const found: MoveTimes[] = [];
    const ask = async (): Promise<void> => {
      for (const { containerId, to } of moves) {
        const times = await this.#forecast(containerId, node, to);
        if (times !== undefined) found.push(times);
      }
    };
    const late = Promise.withResolvers<void>();
    using _ = setTimeout(late.resolve, Math.min(FORECASTS.mostMs, inMs * FORECASTS.share));
    await Promise.race([Promise.all(Array.from({ length: FORECASTS_AT_A_TIME }, ask)), late.promise]);
    moves.return(undefined);
    return [...found];
  }

  /** A container that cannot be dumped gets the forecast of a cold move. Returns undefined if its agent gives none. */
  async #forecast(containerId: string, from: string, to: string): Promise<MoveTimes | undefined> {
    const state = this.#scheduler.state();
    const spec = state.containers[containerId]?.spec;
    const ask = (mode: MigrationMode) =>
      askForecast(this.#connection, containerId, {
        ...{ from, to, mode, blackoutBudgetMs: spec?.blackoutBudgetMs ?? 0, bandwidthBytesPerSecond: 0 },
        brief: true,
        verify: isVerified(state, spec, { mode }),
      }).then(
        ({ forecast }) => forecast && timesOf(containerId, forecast, stopGraceMs(spec)),
        () => "refused" as const,
      );
    const live = await ask(MigrationMode.PRECOPY);
    if (live !== "refused") return live;
    const cold = await ask(MigrationMode.COLD);
    return cold === "refused" ? undefined : cold;
  }

  /** Answers what a host asks about itself. NATS lets only that host send on its subject. */
  serveHosts(logger: Pick<Logger, "error">): Disposable {
    const subscription = this.#connection.subscribe(leavingSubject("*"), {
      callback: (error, message) => {
        if (error !== null) return logger.error({ err: error }, "cannot receive the notices of hosts");
        if (!this.#scheduler.leads || !isInbox(message.reply)) return;
        const node = nodeOf(message.subject);
        void withAuthor(`host ${node}`, () => this.#answer(node, message.data))
          .then(
            (status): Partial<LeavingAnswer> => ({ status }),
            (thrown: unknown) => {
              const { code, message: why } = GodwitError.from(thrown);
              return { errorCode: code, error: why };
            },
          )
          .then((answer) => message.respond(LeavingAnswer.encode(LeavingAnswer.create(answer)).finish()))
          .catch((err: unknown) => logger.error({ err, node }, "could not answer a host's notice"));
      },
    });
    return { [Symbol.dispose]: () => subscription.unsubscribe() };
  }

  async #answer(node: string, data: Uint8Array): Promise<LeavingStatus> {
    const state = this.#scheduler.state();
    // A name is not looked up here, because that would also find a node whose name begins with it.
    if (state.nodes[node] === undefined || isStolen(state, node))
      throw new GodwitError("denied", `${node} is not a node of this cluster`);
    const { question } = LeavingQuestion.decode(data);
    if (question?.$case === "announce") return await this.announce({ ...question.value, node });
    if (question?.$case === "cancel") return await this.cancel(node);
    return this.status(node);
  }
}

export const leavingHandlers = (calls: Calls, leaving: LeavingService, scheduler: Scheduler) =>
  ({
    announceLeaving: [inCluster("hosts"), calls.change((request) => leaving.announce(request))],
    inspectLeaving: [inCluster("hosts"), calls.unary(({ node }) => Promise.resolve(leaving.status(node)))],
    cancelLeaving: [inCluster("hosts"), calls.change(({ node }) => leaving.cancel(node))],
    setShutdownDrain: [
      inCluster("admin"),
      calls.change(async ({ deadlineSeconds, enabled }) => {
        await scheduler.leaving.setShutdownDrain(enabled, deadlineSeconds);
        return {};
      }),
    ],
  }) satisfies Handlers;
