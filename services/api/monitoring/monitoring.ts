/** Starts those of the metrics, hooks and traces that the configuration asks for. */

import type { Logger } from "pino";
import { Registry } from "prom-client";

import { messageOf } from "../../../shared/error.ts";
import { metricsServer } from "../../../shared/daemon/gauges.ts";
import { fetchOutside } from "../../../shared/net/outbound.ts";
import type { ApiConfig } from "../config.ts";
import { listenOn } from "../listen.ts";
import { containerMetrics } from "./container-metrics.ts";
import { type Counted, counted } from "./counted.ts";
import { watchEndedMoves } from "./ended-moves.ts";
import { runHook } from "./hooks.ts";
import { measured, type Sources } from "./measured.ts";
import { moveTrace } from "./move-trace.ts";

const TRACE_MS = 10_000;

type Config = Pick<ApiConfig, "hooks" | "metricsListen" | "tracesUrl">;

async function sendTrace(url: string, trace: object): Promise<void> {
  const { body, ok, status } = await fetchOutside(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(trace),
    signal: AbortSignal.timeout(TRACE_MS),
  });
  await body?.cancel();
  if (!ok) throw new Error(`the collector answered ${status}`);
}

/** It is made before the scheduler, which needs `counted`. */
export class Monitoring {
  readonly counted: Counted;
  readonly #registry = new Registry();
  readonly #config: Config;

  constructor(config: Config) {
    this.#config = config;
    this.counted = counted(this.#registry, config.hooks?.map(({ name }) => name) ?? []);
  }

  async start(sources: Sources, logger: Logger): Promise<AsyncDisposable> {
    const { hooks = [], metricsListen, tracesUrl } = this.#config;
    const { onDelivery, onMove } = this.counted;
    const { scheduler } = sources;
    await using stack = new AsyncDisposableStack();
    if (metricsListen !== undefined) {
      const [measure, measureContainers] = [
        measured(this.#registry, sources, logger),
        containerMetrics(this.#registry, scheduler),
      ];
      const server = metricsServer(this.#registry, "api", () => measure().then(measureContainers));
      logger.info({ address: await listenOn(server, metricsListen, stack) }, "metrics are served");
    }
    stack.use(
      watchEndedMoves(scheduler, (move) => {
        onMove(move);
        if (tracesUrl !== undefined)
          sendTrace(tracesUrl, moveTrace(move, scheduler.id)).catch((error: unknown) =>
            logger.warn({ migration: move.id, reason: messageOf(error) }, "the trace of a move was not sent"),
          );
      }),
    );
    const stopping = new AbortController();
    const running = hooks.map((hook) => runHook({ scheduler, logger, onDelivery }, hook, stopping.signal));
    stack.defer(async () => {
      stopping.abort();
      await Promise.all(running);
    });
    return stack.move();
  }
}
