/** Writes audit records as lines of a table, JSON, CSV or syslog. Pure. */

import { type AuditGap, AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { jsonText } from "../output.ts";
import { oneLine } from "../../local/say.ts";
import { isoTime } from "./iso-time.ts";

export type AuditFormat = "table" | "json" | "csv" | "syslog";

/** The facility "log audit" of RFC 5424. */
const FACILITY = 13;
const [WARNING, NOTICE] = [4, 5];

/** The widths of the columns who, from, result and call. */
export const TABLE_WIDTHS = [20, 15, 9, 16];

function rowOf(record: AuditRecord) {
  const { about, atMs, call, endedAtMs, error, from, hash, id, number, previousHash, result, who } = record;
  return {
    number,
    at: isoTime(atMs),
    endedAt: isoTime(endedAtMs),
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
    const cells = [who, from, result || "open", call].map((text, at) => text.padEnd(TABLE_WIDTHS[at] ?? 0));
    const columns = `${isoTime(atMs)}  ${cells.join("  ")}`;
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
