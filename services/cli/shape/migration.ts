/** Shows migrations as JSON and as tables. Pure. */

import type { MigrationInfo } from "../../../proto/gen/godwit/v1/api.ts";
import {
  type CopyProgress,
  type EndedConnections,
  type MigrationForecast,
  MigrationMode,
} from "../../../proto/gen/godwit/v1/spec.ts";
import type { Column } from "../output.ts";
import { formatAge, formatBytes, formatDuration } from "../../../shared/text/quantity.ts";
import { balanceDocument, gainWords } from "./balance.ts";
import { howWord, modeWord, textOrNull, timeOrNull } from "../../text/words.ts";

/** Returns the fields that scripts rely on, the same for `move` and `migrations`. */
export function migrationRow(info: MigrationInfo): Record<string, unknown> {
  const { figures } = info;
  return {
    id: info.id,
    container: info.container,
    from: info.from,
    to: info.to,
    mode: modeWord(info.mode),
    state: info.state,
    rounds: figures?.rounds ?? 0,
    blackoutMs: rounded(figures?.blackoutMs),
    totalMs: rounded(figures?.totalMs),
    memoryBytes: figures?.memoryBytes ?? 0,
    sentBytes: figures?.sentBytes ?? 0,
    reusedBytes: figures?.reusedBytes ?? 0,
    filesystemBytes: figures?.filesystemBytes ?? 0,
    verified: figures?.verified ?? false,
    verifyMs: rounded(figures?.verifyMs),
    way: wayOf(info),
    error: textOrNull(info.error),
    errorCode: textOrNull(info.errorCode ?? ""),
    predicted: predictedDocument(info.predicted),
    asleep: info.asleep === true,
    ...connectionsDocument(figures?.connections),
    ...(info.state === "planned"
      ? { remark: textOrNull(info.remark ?? ""), rehearsal: textOrNull(info.rehearsal ?? "") }
      : {}),
  };
}

export const connectionsDocument = (connections: EndedConnections | undefined): Record<string, number> => ({
  endedConnections: connections?.ended ?? 0,
  resetConnections: connections?.reset ?? 0,
});

/** Returns undefined if the move has ended none. */
export function connectionsWords(connections: EndedConnections | undefined): string | undefined {
  const { ended = 0, reset = 0 } = connections ?? {};
  if (ended === 0) return undefined;
  return `ended ${ended} ${ended === 1 ? "connection" : "connections"}${reset > 0 ? `, ${reset} by a reset` : ""}`;
}

function predictedDocument(forecast: MigrationForecast | undefined): Record<string, unknown> | null {
  if (forecast === undefined) return null;
  return {
    mode: modeWord(forecast.mode),
    rounds: forecast.rounds,
    blackoutMs: rounded(forecast.blackoutMs),
    totalMs: rounded(forecast.totalMs),
    memoryBytes: forecast.memoryBytes,
    sentBytes: forecast.sentBytes,
    filesystemBytes: forecast.filesystemBytes,
    processes: forecast.processes,
    dirtyBytesPerSecond: Math.round(forecast.dirtyBytesPerSecond),
    copyBytesPerSecond: Math.round(forecast.copyBytesPerSecond),
    cpuPercent: forecast.cpuPercent,
    refusal: textOrNull(forecast.refusal),
  };
}

/** Adds the phases and times that `migrations` shows. */
export function migrationDetail(info: MigrationInfo): Record<string, unknown> {
  const { figures } = info;
  return {
    ...migrationRow(info),
    containerId: info.containerId,
    reason: info.reason,
    balance: balanceDocument(info),
    phase: textOrNull(info.phase),
    bytesDone: info.bytesDone,
    bytesTotal: info.bytesTotal,
    copy: info.copy === undefined ? null : copyDocument(info.copy),
    startedAt: timeOrNull(info.startedAtMs),
    endedAt: timeOrNull(info.endedAtMs),
    phases: {
      freezeMs: rounded(figures?.freezeMs),
      dumpMs: rounded(figures?.dumpMs),
      transferMs: rounded(figures?.transferMs),
      restoreMs: rounded(figures?.restoreMs),
      resumeMs: rounded(figures?.resumeMs),
    },
  };
}

const copyDocument = (copy: CopyProgress): Record<string, unknown> => ({
  round: copy.round,
  dirtyBytesPerSecond: Math.round(copy.dirtyBytesPerSecond),
  copyBytesPerSecond: Math.round(copy.copyBytesPerSecond),
  remainingMs: rounded(copy.remainingMs),
  cpuPercent: copy.cpuPercent,
});

const rounded = (ms: number | undefined): number => Number((ms ?? 0).toFixed(3));
export const known = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined || value === 0 ? "-" : format(value);

export function migrationColumns(nowMs: number): Column<MigrationInfo>[] {
  return [
    { title: "ID", cell: (info) => info.id },
    { title: "CONTAINER", cell: (info) => info.container },
    { title: "FROM", cell: (info) => info.from },
    { title: "TO", cell: (info) => info.to },
    { title: "MODE", cell: (info) => howWord(info) },
    { title: "STATE", cell: (info) => (info.phase === "" ? info.state : `${info.state} (${info.phase})`) },
    { title: "BLACKOUT", cell: (info) => known(info.figures?.blackoutMs, formatDuration), right: true },
    { title: "TOTAL", cell: (info) => known(info.figures?.totalMs, formatDuration), right: true },
    { title: "MEMORY", cell: (info) => known(info.figures?.memoryBytes, formatBytes), right: true },
    { title: "SENT", cell: (info) => known(info.figures?.sentBytes, formatBytes), right: true },
    { title: "AGE", cell: (info) => formatAge(nowMs - info.startedAtMs), right: true },
    {
      title: "FORECAST",
      cell: (info) => known(info.predicted?.blackoutMs, formatDuration),
      right: true,
      wide: true,
    },
    { title: "OFF BY", cell: offBy, right: true, wide: true },
    {
      title: "FREEZE",
      cell: (info) => known(info.figures?.freezeMs, formatDuration),
      right: true,
      wide: true,
    },
    { title: "DUMP", cell: (info) => known(info.figures?.dumpMs, formatDuration), right: true, wide: true },
    {
      title: "TRANSFER",
      cell: (info) => known(info.figures?.transferMs, formatDuration),
      right: true,
      wide: true,
    },
    {
      title: "RESTORE",
      cell: (info) => known(info.figures?.restoreMs, formatDuration),
      right: true,
      wide: true,
    },
    {
      title: "RESUME",
      cell: (info) => known(info.figures?.resumeMs, formatDuration),
      right: true,
      wide: true,
    },
    { title: "REASON", cell: (info) => info.reason, wide: true },
    { title: "ERROR", cell: (info) => info.error, wide: true },
    { title: "VERIFIED", cell: (info) => (info.figures?.verified ? "yes" : "no"), wide: true },
    { title: "WAY", cell: (info) => wayOf(info) ?? "-", wide: true },
    {
      title: "ENDED",
      cell: (info) => known(info.figures?.connections?.ended, String),
      right: true,
      wide: true,
    },
  ];
}

/** "fallback": a direct link was allowed, but NATS had to take over. Null for a move without figures. */
function wayOf({ figures }: MigrationInfo): "nats" | "direct" | "fallback" | null {
  if (figures === undefined) return null;
  if (figures.direct === undefined) return "nats";
  return figures.direct ? "direct" : "fallback";
}

/** Compares the forecast blackout with the actual one: "+12%" means that the forecast was too long. */
function offBy({ figures, predicted }: MigrationInfo): string {
  const [actual, expected] = [figures?.blackoutMs ?? 0, predicted?.blackoutMs ?? 0];
  if (actual === 0 || expected === 0) return "-";
  const percent = Math.round(((expected - actual) / actual) * 100);
  return `${percent > 0 ? "+" : ""}${percent}%`;
}

const rate = (bytesPerSecond: number): string => `${formatBytes(Math.round(bytesPerSecond))}/s`;

/** Returns the fields of one migration, for people. */
export function migrationFields(info: MigrationInfo, nowMs: number): [string, string][] {
  const { copy, figures, predicted } = info;
  const fields: [string, string][] = [
    ["id", info.id],
    ["container", info.container],
    ["from", info.from],
    ["to", info.to],
    ["mode", howWord(info)],
    ["state", info.phase === "" ? info.state : `${info.state} (${info.phase})`],
    ["reason", info.reason],
    ["started", `${formatAge(nowMs - info.startedAtMs)} ago`],
  ];
  if (info.bytesDone > 0)
    fields.push(["copied", `${formatBytes(info.bytesDone)} of about ${formatBytes(info.bytesTotal)}`]);
  if (copy !== undefined) fields.push(["copying", copyWords(copy)]);
  for (const [title, value] of [
    ["blackout", figures?.blackoutMs],
    ["  freeze", figures?.freezeMs],
    ["  dump", figures?.dumpMs],
    ["  transfer", figures?.transferMs],
    ["  restore", figures?.restoreMs],
    ["  resume", figures?.resumeMs],
    ["total", figures?.totalMs],
  ] as const)
    fields.push([title, known(value, formatDuration)]);
  fields.push(
    ["rounds", String(figures?.rounds ?? 0)],
    ["memory", known(figures?.memoryBytes, formatBytes)],
    ["files", known(figures?.filesystemBytes, formatBytes)],
    ["sent", known(figures?.sentBytes, formatBytes)],
    ["reused", known(figures?.reusedBytes, formatBytes)],
    ["way", wayOf(info) ?? "-"],
  );
  const connections = connectionsWords(figures?.connections);
  if (connections !== undefined) fields.push(["connections", connections]);
  const verification = verificationWords(info);
  if (verification !== undefined) fields.push(["verification", verification]);
  if (predicted !== undefined) fields.push(["forecast", forecastWords(predicted)], ["off by", offBy(info)]);
  const gain = gainWords(info);
  if (gain !== undefined) fields.push(["balance", gain]);
  if (info.error !== "") fields.push(["error", info.error]);
  return fields;
}

/**
 * Returns "round 2, about 1.2 s left, writes 12 MiB/s, copies 180 MiB/s". The most useful part comes
 * first, because a narrow terminal cuts off the end.
 */
export function copyWords(copy: CopyProgress): string {
  const parts = [`round ${copy.round}`];
  if (copy.remainingMs > 0) parts.push(`about ${formatDuration(copy.remainingMs)} left`);
  parts.push(`writes ${rate(copy.dirtyBytesPerSecond)}`, `copies ${rate(copy.copyBytesPerSecond)}`);
  if (copy.cpuPercent < 100) parts.push(`throttled to ${copy.cpuPercent}% CPU`);
  return parts.join(", ");
}

function forecastWords(forecast: MigrationForecast): string {
  if (forecast.mode === MigrationMode.COLD)
    return [
      "down from its stop until it has started again",
      `total ${formatDuration(forecast.totalMs)} plus the time that it takes to stop`,
      `files ${formatBytes(forecast.filesystemBytes)}`,
    ].join(", ");
  const parts = [
    `blackout ${formatDuration(forecast.blackoutMs)}`,
    `total ${formatDuration(forecast.totalMs)}`,
    `${forecast.rounds} rounds`,
    `memory ${formatBytes(forecast.memoryBytes)}`,
    `sent ${formatBytes(forecast.sentBytes)}`,
  ];
  if (forecast.cpuPercent < 100) parts.push(`throttled to ${forecast.cpuPercent}% CPU`);
  return parts.join(", ");
}

/** Returns undefined when neither a flag nor a setting has asked for verification. */
function verificationWords({ figures, state, verify, whyUnverified }: MigrationInfo): string | undefined {
  if (whyUnverified !== undefined) return `not verified, because ${whyUnverified}`;
  if (figures?.verified) return `verified, which added ${formatDuration(figures.verifyMs)} to the blackout`;
  if (verify !== true) return undefined;
  return state === "planned" || state === "running" ? "to be verified" : "not verified";
}

/** Returns the line that `move` prints at the end. */
export function migrationSummary(info: MigrationInfo): string {
  const fallback = wayOf(info) === "fallback" ? "the direct link failed, so NATS took over" : undefined;
  const along = info.togetherWith && `it shares volumes, and would take along ${info.togetherWith}`;
  return [
    moveWords(info),
    connectionsWords(info.figures?.connections),
    fallback,
    verificationWords(info),
    along,
  ]
    .filter((words) => words !== undefined)
    .join("; ");
}

function moveWords(info: MigrationInfo): string {
  const { figures, predicted } = info;
  if (info.state === "planned") {
    const would = `${info.container} would move from ${info.from} to ${info.to} (${howWord(info)})`;
    if (predicted === undefined) return info.remark ? `${would}; ${info.remark}` : would;
    if (predicted.mode === MigrationMode.COLD) return `${would}: ${forecastWords(predicted)}`;
    const writes = `it writes ${rate(predicted.dirtyBytesPerSecond)}, ${rate(predicted.copyBytesPerSecond)} can be copied`;
    const tried = info.rehearsal ? `; ${info.rehearsal}` : "";
    return `${would}: ${forecastWords(predicted)} (${writes})${tried}`;
  }
  const parts = [
    ...(info.asleep === true ? [] : [`blackout ${known(figures?.blackoutMs, formatDuration)}`]),
    `total ${known(figures?.totalMs, formatDuration)}`,
    `memory ${known(figures?.memoryBytes, formatBytes)}`,
    `sent ${known(figures?.sentBytes, formatBytes)}`,
  ];
  return `${info.container} moved from ${info.from} to ${info.to} (${howWord(info)}): ${parts.join(", ")}`;
}
