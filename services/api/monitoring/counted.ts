/** The metrics that are counted as things happen. */

import { Counter, Histogram, type Registry } from "prom-client";

import type { OnLimited } from "../access/call-limiter.ts";
import { migrationInfo, type MigrationRecord } from "../view/migration.ts";
import type { Delivery } from "./hooks.ts";

const SHORT_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5];

export interface Counted {
  readonly onAppended: (ms: number) => void;
  readonly onCall: (call: string, result: string, ms: number) => void;
  readonly onLimited: OnLimited;
  readonly onDelivery: (hook: string, result: Delivery) => void;
  readonly onMove: (move: MigrationRecord) => void;
}

export function counted(registry: Registry, hooks: readonly string[]): Counted {
  const counter = (name: string, help: string, ...labelNames: string[]): Counter =>
    new Counter({ name: `godwit_${name}`, help, labelNames, registers: [registry] });
  const histogram = (name: string, help: string, buckets: number[], ...labelNames: string[]): Histogram =>
    new Histogram({ name: `godwit_${name}`, help, buckets, labelNames, registers: [registry] });
  const appends = histogram("log_append_seconds", "Time to store an entry of the log.", SHORT_SECONDS);
  const calls = counter("api_calls_total", "Calls of the API that have ended.", "call", "result");
  const callTimes = histogram("api_call_seconds", "Time of calls, with streams.", SHORT_SECONDS, "call");
  const limited = counter(
    "api_calls_limited_total",
    "Calls that a project's limits have delayed or refused.",
    "project",
    "result",
  );
  const waited = counter("api_call_wait_seconds_total", "Time for which those calls have waited.", "project");
  const deliveries = counter(
    "hook_deliveries_total",
    "Attempts to hand an event to a hook.",
    "hook",
    "result",
  );
  const moves = counter("moves_total", "Moves that have ended.", "result");
  const sent = counter("move_sent_bytes_total", "Bytes that moves have sent.");
  const blackoutSeconds = [0.025, 0.05, 0.075, 0.1, 0.15, 0.2, 0.3, 0.5, 1, 2, 5, 15];
  const blackouts = histogram(
    "move_blackout_seconds",
    "Time for which a moved container stood still.",
    blackoutSeconds,
  );
  const misses = histogram(
    "move_forecast_error_ratio",
    "Difference between the blackout and its forecast, as a share of the blackout.",
    [0.05, 0.1, 0.15, 0.25, 0.5, 1, 2],
  );
  // Prometheus sees an increase only in a series that it has seen before.
  for (const result of ["finished", "cancelled", "aborted", "lost"]) moves.inc({ result }, 0);
  for (const hook of hooks)
    for (const result of ["delivered", "failed", "dropped"]) deliveries.inc({ hook, result }, 0);
  calls.inc({ call: "unknown", result: "unauthenticated" }, 0);
  return {
    onAppended: (ms) => appends.observe(ms / 1_000),
    onCall: (call, result, ms) => {
      calls.inc({ call, result });
      callTimes.observe({ call }, ms / 1_000);
    },
    onLimited: (project, result, waitedMs) => {
      limited.inc({ project, result });
      waited.inc({ project }, waitedMs / 1_000);
    },
    onDelivery: (hook, result) => deliveries.inc({ hook, result }),
    onMove: (move) => {
      const { figures, predicted, state } = migrationInfo(move, undefined);
      moves.inc({ result: state === "aborted" && move.cancelRequested ? "cancelled" : state });
      if (state !== "finished" || figures === undefined) return;
      sent.inc(figures.sentBytes);
      if (!figures.blackoutMs) return;
      blackouts.observe(figures.blackoutMs / 1_000);
      if (predicted?.blackoutMs) misses.observe(Math.abs(predicted.blackoutMs / figures.blackoutMs - 1));
    },
  };
}
