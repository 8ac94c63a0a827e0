/**
 * Answers two kinds of requests: what a move of one of this host's containers would cost, and other hosts' probes.
 */

import type { Msg } from "@nats-io/transport-node";

import { GodwitError } from "../../../shared/error.ts";
import { isId, isName } from "../../../proto/contract/ids.ts";
import { forecastSubject } from "../../../proto/contract/subjects.ts";
import { ForecastReply, ForecastRequest } from "../../../proto/gen/godwit/v1/agent.ts";
import { type ContainerSpec, MigrationForecast, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import { findWriters } from "../../runtime/layer/writers.ts";
import { estimateTree } from "../files/estimate.ts";
import { Volumes } from "../parts/volumes.ts";
import { firstCopyMs, forecastMove, sumOf } from "../../model/forecast.ts";
import { bytesPerSecondTo, cappedRate, overheadMs, unmeasuredRate } from "../../model/move-costs.ts";
import { tellable } from "../../model/tellable.ts";
import type { RehearsalOutcome } from "../../model/rehearsal-course.ts";
import { refuseObstacles } from "../preflight/obstacles.ts";
import { forecastMessage, moveToForecast } from "../forecast/forecaster.ts";
import { serveProbes } from "../forecast/peer-probe.ts";
import { SMALL_PAGES, SubjectSampler } from "./subject-sampler.ts";
import { tenantOf } from "../../../proto/contract/tenant.ts";
import { ForecastTurns } from "./forecast-turns.ts";

/** Timeout of a forecast. The caller has given up by then. */
const LONGEST_MS = 15_000;

export interface RunningContainer {
  readonly initPid: number;
  readonly runtime: ContainerRuntime;
  readonly spec: ContainerSpec;
  /** Tries a dump of the container; see Allocation. */
  readonly rehearse: (budgetMs: number) => Promise<RehearsalOutcome>;
}

export interface ForecastServiceOptions {
  readonly host: MigrationHost;
  /** Returns undefined when the container does not run on this host. */
  readonly running: (containerId: string) => Promise<RunningContainer | undefined>;
  readonly signal: AbortSignal;
}

/** Serves requests until it is disposed. Resolves once the subscriptions are in place. */
export async function serveForecasts(options: ForecastServiceOptions): Promise<AsyncDisposable> {
  const { host } = options;
  const { connection, logger } = host;
  const stopping = new AbortController();
  const signal = AbortSignal.any([options.signal, stopping.signal]);
  const turns = new ForecastTurns();
  const under = new Set<Promise<void>>();
  const answer = async (message: Msg): Promise<void> => {
    const late = new AbortController();
    using _timer = setTimeout(
      () => late.abort(new GodwitError("deadline", "measuring the container takes too long")),
      LONGEST_MS,
    );
    let reply: Parameters<typeof ForecastReply.fromPartial>[0];
    try {
      reply = tellable(await forecast(options, turns, message.data, AbortSignal.any([signal, late.signal])));
    } catch (error) {
      const { code, message: text } = GodwitError.from(error);
      reply = { error: text, errorCode: code };
    }
    message.respond(ForecastReply.encode(ForecastReply.fromPartial(reply)).finish());
  };
  const subscription = connection.subscribe(forecastSubject(host.config.node), {
    callback: (error, message) => {
      if (error !== null) {
        logger.error({ err: error }, "cannot receive forecast requests");
        return;
      }
      const work = answer(message).catch((failure: unknown) => {
        logger.warn({ err: failure }, "could not answer a forecast request");
      });
      under.add(work);
      void work.finally(() => under.delete(work));
    },
  });
  const probes = serveProbes(connection, host.config.node, host.costs);
  // The server handles the subscriptions before it answers this flush, so requests are received from here on.
  await connection.flush();
  return {
    async [Symbol.asyncDispose]() {
      subscription.unsubscribe();
      probes[Symbol.dispose]();
      stopping.abort(new GodwitError("unavailable", "the agent is stopping"));
      await Promise.all(under);
    },
  };
}

async function forecast(
  { host, running }: ForecastServiceOptions,
  turns: ForecastTurns,
  data: Uint8Array,
  signal: AbortSignal,
): Promise<Partial<ForecastReply>> {
  const request = ForecastRequest.decode(data);
  if (!isId(request.containerId) || !isName(request.to))
    throw new GodwitError("invalid", "a forecast request needs the id of a container and the name of a node");
  const container = await running(request.containerId);
  if (container === undefined)
    throw new GodwitError("refused", `the container is not running on ${host.config.node} right now`);
  const { initPid, runtime, spec } = container;
  using _turn = turns.take(tenantOf(spec));
  if (request.mode === MigrationMode.COLD)
    return { forecast: await forecastCold(host, container, request, signal) };
  if (!request.isDecided) await refuseObstacles(runtime, spec, initPid);
  const rehearsal = request.rehearse ? toldOf(await container.rehearse(request.blackoutBudgetMs)) : undefined;
  using sampler = new SubjectSampler({ host, runtime, spec, to: request.to }, signal);
  await sampler.first;
  if (!request.brief || (sampler.subject()?.memoryPages ?? 0) > SMALL_PAGES) await sampler.done;
  const subject = sampler.subject();
  if (subject === undefined || subject.processes === 0)
    throw new GodwitError("refused", "the container has ended");
  const move = await moveToForecast(host.connection, host.costs, {
    subject,
    to: request.to,
    mode: request.mode,
    budgetMs: request.blackoutBudgetMs,
    canThrottle: runtime.cgroup.canLimitCpu,
    verify: request.verify,
    bandwidthBytesPerSecond: request.bandwidthBytesPerSecond || (host.config.moveBytesPerSecond ?? 0),
  });
  return {
    forecast: forecastMessage(move, forecastMove(move)),
    ...(rehearsal === undefined ? {} : { rehearsal }),
  };
}

/** Describes the outcome of a rehearsal. Throws `refused` if a move would fail for the same reason. */
function toldOf(outcome: RehearsalOutcome): string {
  switch (outcome.kind) {
    case "passed":
      return `a trial dump succeeded and froze it for ${Math.ceil(outcome.standstillMs)} ms`;
    case "refused":
      throw new GodwitError("refused", outcome.reason);
    case "put-off":
      return `no trial dump was made: ${outcome.why}`;
  }
}

/**
 * Forecasts a cold move: the grace period in which the programs stop, and the time to send all files. The
 * programs may stop sooner. Not included are files that change during the copy and are sent again after the
 * stop, and the time that the programs take to start, which this host cannot know.
 */
async function forecastCold(
  host: MigrationHost,
  { runtime, spec }: RunningContainer,
  request: ForecastRequest,
  signal: AbortSignal,
): Promise<MigrationForecast> {
  const layer = await estimateTree(
    { name: "", folder: runtime.paths.upper, place: "" },
    await findWriters([]),
    signal,
  );
  const stored = sumOf([layer, await Volumes.estimate({ host, signal, spec, to: request.to })]);
  const { filesystemBytes } = stored;
  const cap = request.bandwidthBytesPerSecond || (host.config.moveBytesPerSecond ?? 0);
  const rate = cappedRate(
    bytesPerSecondTo(host.costs.costs, request.to) ?? unmeasuredRate(undefined, 1),
    cap,
    1,
  );
  return MigrationForecast.fromPartial({
    mode: MigrationMode.COLD,
    totalMs: stopGraceMs(spec) + overheadMs(host.costs.costs) + firstCopyMs(host.costs.costs, stored, rate),
    sentBytes: filesystemBytes,
    filesystemBytes,
    copyBytesPerSecond: rate,
  });
}
