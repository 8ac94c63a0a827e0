/**
 * Describes an ended move as an OpenTelemetry trace, in the JSON of OTLP. Each host has measured the lengths of its own
 * phases. They are placed by the time of the switch in the log, so the hosts' clocks need not agree. Pure.
 */

import { MigrationState } from "../../../proto/gen/godwit/v1/log.ts";
import type { MigrationRecord } from "../view/migration.ts";

const STATUS_ERROR = 2;

type Phase = readonly [name: string, fromMs: number, toMs: number];

const nanoseconds = (ms: number): string => String(BigInt(Math.round(ms * 1_000)) * 1_000n);
const attributes = (values: Readonly<Record<string, string | number>>): object[] =>
  Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === "string" ? { stringValue: value } : { doubleValue: value },
  }));

function phasesOf({ figures, startedAtMs, switchedAtMs }: MigrationRecord): {
  source: Phase[];
  target: Phase[];
} {
  if (figures === undefined || switchedAtMs === 0) return { source: [], target: [] };
  const received = switchedAtMs - figures.restoreMs;
  const dumped = received - figures.transferMs;
  const frozen = dumped - figures.dumpMs;
  const freezing = frozen - figures.freezeMs;
  return {
    source: [
      ["copy", Math.min(startedAtMs, freezing), freezing],
      ["freeze", freezing, frozen],
      ["dump", frozen, dumped],
      ["transfer", dumped, received],
    ],
    target: [
      ["restore", received, switchedAtMs],
      ["resume", switchedAtMs, switchedAtMs + figures.resumeMs],
    ],
  };
}

export function moveTrace(move: MigrationRecord, schedulerId: string): object {
  const { containerName, endedAtMs, error, figures, from, id, mode, reason, startedAtMs, state, to } = move;
  let spans = 0;
  const spanId = (number: number): string => number.toString(16).padStart(16, "0");
  const span = ([name, fromMs, toMs]: Phase): object => ({
    traceId: id.padStart(32, "0"),
    spanId: spanId((spans += 1)),
    ...(spans > 1 && { parentSpanId: spanId(1) }),
    name,
    startTimeUnixNano: nanoseconds(fromMs),
    endTimeUnixNano: nanoseconds(toMs),
  });
  const resource = (service: string, host: string, own: readonly object[]): object => ({
    resource: { attributes: attributes({ "service.name": service, "host.name": host }) },
    scopeSpans: [{ scope: { name: "godwit" }, spans: own }],
  });
  const whole = {
    ...span(["move", startedAtMs, endedAtMs]),
    attributes: attributes({
      "container.name": containerName,
      "godwit.mode": mode.replace("MIGRATION_MODE_", "").toLowerCase(),
      "godwit.reason": reason,
      "godwit.rounds": figures?.rounds ?? 0,
      "godwit.blackout_ms": figures?.blackoutMs ?? 0,
      "godwit.sent_bytes": figures?.sentBytes ?? 0,
    }),
    ...(state !== MigrationState.FINISHED && { status: { code: STATUS_ERROR, message: error } }),
  };
  const { source, target } = phasesOf(move);
  return {
    resourceSpans: [
      resource("godwit-scheduler", schedulerId, [whole]),
      resource("godwit-agent", from, source.map(span)),
      resource("godwit-agent", to, target.map(span)),
    ],
  };
}
