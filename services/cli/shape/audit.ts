/** Writes audit records as lines of a table, JSON, CSV or syslog. Pure. */

import { AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { jsonText } from "../output.ts";
import { oneLine } from "../say.ts";

export type AuditFormat = "table" | "json" | "csv" | "syslog";

/** The facility "log audit" of RFC 5424. */
const FACILITY = 13;
const [WARNING, NOTICE] = [4, 5];

const time = (ms: number): string => new Date(ms).toISOString();

function rowOf({ atMs, endedAtMs, ...record }: AuditRecord) {
  const { about, call, error, from, hash, id, number, previousHash, result, who } = record;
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
  const row = rowOf(record);
  if (format === "json") return jsonText(row);
  if (format === "csv") return Object.values(row).map(cell).join();
  const { about, at, call, error, from, result, who } = row;
  if (format === "syslog")
    return `<${8 * FACILITY + (result === "ok" ? NOTICE : WARNING)}>1 ${at} ${host} godwit - audit - ${jsonText(row)}`;
  const columns = [at, who.padEnd(20), from.padEnd(15), (result || "open").padEnd(9), call.padEnd(16), about];
  return oneLine(`${columns.join("  ")}${error && `  (${error})`}`).trimEnd();
}
