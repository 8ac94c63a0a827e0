/** Keeps the lines of a log that were written in a period. Pure. */

import type { LogFlags } from "./log-flags.ts";

const NEWLINE = 10;
/** Length of "2026-01-31T12:00:00.000Z ". */
const STAMP_BYTES = 25;

/**
 * Returns a filter for one stream of a log that was read with times, which it removes unless `timestamps` is set. A
 * piece may end within a line, but not within its time. A line without a time is kept if the line before it is.
 */
export function periodFilter({
  since = -Infinity,
  timestamps,
  until = Infinity,
}: Pick<LogFlags, "since" | "timestamps" | "until">): (piece: Buffer) => Buffer {
  let isWithinLine = false;
  let isKept = since === -Infinity;
  return (piece) => {
    const kept: Buffer[] = [];
    for (let start = 0; start < piece.length;) {
      const end = piece.indexOf(NEWLINE, start) + 1 || piece.length;
      const stamp = isWithinLine ? "" : piece.toString("latin1", start, start + STAMP_BYTES);
      if (/^\d{4}-[\d-]{5}T[\d:.]{12}Z $/.test(stamp)) {
        const atMs = Date.parse(stamp.trimEnd());
        isKept = atMs >= since && atMs < until;
        if (!timestamps) start += STAMP_BYTES;
      }
      if (isKept) kept.push(piece.subarray(start, end));
      isWithinLine = piece[end - 1] !== NEWLINE;
      start = end;
    }
    return Buffer.concat(kept);
  };
}
