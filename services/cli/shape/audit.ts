/** Writes audit records as lines of a table, JSON, CSV or syslog. Pure. */

import { type AuditGap, AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { jsonText } from "../output.ts";
import { oneLine } from "../say.ts";

export type AuditFormat = "table" | "json" | "csv" | "syslog";

/** The facility "log audit" of RFC 5424. */
const FACILITY = 13;
const [WARNING, NOTICE] = [4, 5];

const HOUR_MS = 3_600_000;
let hour = { ms: NaN, text: "" };

/** Does the same as `toISOString`, which would take a third of the time of a long list. */
function time(ms: number): string {
  const rest = ms % HOUR_MS;
  if (ms - rest !== hour.ms) hour = { ms: ms - rest, text: new Date(ms).toISOString().slice(0, -10) };
  // The leading 1 keeps the zeros, and is cut off.
  const digits = String(1e7 + Math.floor(rest / 60_000) * 1e5 + (rest % 60_000));
  return `${hour.text}${digits.slice(1, 3)}:${digits.slice(3, 5)}.${digits.slice(5)}Z`;
}

function rowOf(record: AuditRecord) {
  const { about, atMs, call, endedAtMs, error, from, hash, id, number, previousHash, result, who } = record;
  return {
    number,
    at: time(atMs),
    endedAt: time(endedAtMs),
    who,
    from,
    call,
    about,
    result,
    error,
    id,
    previousHash,
    hash,
  };
}

/** Reads a line of JSON back. */
export function recordOfLine(line: string): AuditRecord {
  const { at, endedAt, ...rest } = JSON.parse(line) as ReturnType<typeof rowOf>;
  return AuditRecord.create({ ...rest, atMs: Date.parse(at), endedAtMs: Date.parse(endedAt) });
}

/** Spreadsheets run a cell that begins with one of these signs as a formula, even in quotes. */
const cell = (value: string | number): string =>
  `"${oneLine(String(value))
    .replace(/^\s*[=+@-]/, "'$&")
    .replaceAll('"', '""')}"`;

export const CSV_HEADER = Object.keys(rowOf(AuditRecord.create())).join();

export function auditLine(format: AuditFormat, record: AuditRecord, host: string): string {
  const { about, atMs, call, error, from, result, who } = record;
  if (format === "table") {
    const columns = `${time(atMs)}  ${who.padEnd(20)}  ${from.padEnd(15)}  ${(result || "open").padEnd(9)}  ${call.padEnd(16)}`;
    return oneLine(`${columns}  ${about}${error && `  (${error})`}`).trimEnd();
  }
  const row = rowOf(record);
  if (format === "json") return jsonText(row);
  if (format === "csv") return Object.values(row).map(cell).join();
  return `<${8 * FACILITY + (result === "ok" ? NOTICE : WARNING)}>1 ${row.at} ${host} godwit - audit - ${jsonText(row)}`;
}

export function gapText({ first, last, names, reason }: AuditGap): string {
  const whose = names.length > 3 ? `${names.slice(0, 3).join(", ")} and others` : names.join(", ");
  const why =
    reason === "lost"
      ? "LOST, because nats-server's store lacks them or has damaged them"
      : reason === "share"
        ? `dropped, because the share of ${whose} was full`
        : "dropped as the oldest";
  return oneLine(`the cluster no longer has the records ${first} to ${last}: ${why}`);
}
