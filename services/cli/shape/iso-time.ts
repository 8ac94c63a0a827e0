/** Formats the times of audit records and events, of which a list may have 100,000. */

const HOUR_MS = 3_600_000;
let hour = { ms: NaN, text: "" };

/** Does the same as `toISOString`, which would take a third of the time of a long list. */
export function isoTime(ms: number): string {
  const rest = ms % HOUR_MS;
  if (ms - rest !== hour.ms) hour = { ms: ms - rest, text: new Date(ms).toISOString().slice(0, -10) };
  // The leading 1 keeps the zeros, and is cut off.
  const digits = String(1e7 + Math.floor(rest / 60_000) * 1e5 + (rest % 60_000));
  return `${hour.text}${digits.slice(1, 3)}:${digits.slice(3, 5)}.${digits.slice(5)}Z`;
}
