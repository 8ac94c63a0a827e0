/** Formats quantities and lists for messages. */

export { formatFineBytes as formatBytes } from "../../shared/text/quantity.ts";

/** Formats thousandths of a CPU: 500 becomes "0.5 cpus". */
export const formatCpus = (millis: number): string => `${millis / 1000} cpus`;

export const formatSeconds = (ms: number): string => `${Number((ms / 1000).toFixed(1))} s`;

/** Formats a share of 0.25 as "25%". */
export const formatPercent = (share: number): string => `${Math.round(share * 100)}%`;
/** Formats a difference of two shares in percentage points: 0.25 becomes "25 points". */
export const formatPoints = (difference: number): string => `${Math.round(difference * 100)} points`;

export { someOf } from "../../shared/text/shorten.ts";

/** Example: "2026-01-31T12:00:00.000Z". The linter allows no other use of `Date` in pure code. */
// oxlint-disable-next-line no-restricted-globals
export const formatTime = (ms: number): string => new Date(ms).toISOString();
