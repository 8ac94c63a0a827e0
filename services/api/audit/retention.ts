/**
 * Decides which records the archive drops. A caller loses records only by age, or when it has more than its share. The
 * share shrinks only if the whole archive is full, and the callers with the most bytes lose records first. Pure.
 */

import type { Segment } from "../../../proto/contract/audit-trail.ts";

export interface Retention {
  readonly keepDays: number;
  readonly maxBytes: number;
  readonly shareBytes: number;
}

export const DEFAULT_RETENTION: Retention = { keepDays: 365, maxBytes: 2 ** 30, shareBytes: 2 ** 27 };

/** A segment is full at this size. Together with one more record it still fits a NATS message. */
export const SEGMENT_BYTES = 256 * 1024;
const DAY_MS = 86_400_000;
/** Records may outlive their age by this much, so that the oldest segment is not written again for each of them. */
const GRACE_MS = 3_600_000;

/** Neighbouring segments become one, without the records that are not to be kept. */
export interface Rewrite {
  readonly segments: readonly Segment[];
  /** Records that ended earlier are dropped. */
  readonly sinceMs: number;
  /** These names keep only their newest records in the segments, up to this many bytes. */
  readonly keepBytes: ReadonlyMap<string, number>;
}

/** Returns the largest share with which the names' records fit into the archive. */
function shareOf(totals: readonly number[], { maxBytes, shareBytes }: Retention): number {
  let left = maxBytes;
  for (const [at, total] of totals.toSorted((a, b) => a - b).entries()) {
    const share = Math.min(shareBytes, Math.floor(left / (totals.length - at)));
    if (total > share) return share;
    left -= total;
  }
  return shareBytes;
}

/** Returns the next step of keeping the archive within its limits, or undefined if there is nothing to do. */
export function nextRewrite(
  segments: readonly Segment[],
  retention: Retention,
  nowMs: number,
): Rewrite | undefined {
  const sinceMs = nowMs - retention.keepDays * DAY_MS;
  const byAge = { sinceMs, keepBytes: new Map<string, number>() };
  const small = segments.findIndex(
    ({ bytes }, at) => bytes + (segments[at + 1]?.bytes ?? Infinity) <= SEGMENT_BYTES,
  );
  if (small >= 0) return { ...byAge, segments: segments.slice(small, small + 2) };
  const old = segments.find(({ oldestMs }) => oldestMs > 0 && oldestMs < sinceMs - GRACE_MS);
  if (old !== undefined) return { ...byAge, segments: [old] };

  const totals = new Map<string, number>();
  for (const { usage } of segments)
    for (const { bytes, name } of usage) totals.set(name, (totals.get(name) ?? 0) + bytes);
  const share = shareOf([...totals.values()], retention);
  const excessOf = (name: string): number => (totals.get(name) ?? 0) - share;
  for (const segment of segments) {
    const over = segment.usage.filter(({ bytes, name }) => bytes > 0 && excessOf(name) > 0);
    if (over.length === 0) continue;
    const keepBytes = new Map(over.map(({ bytes, name }) => [name, Math.max(0, bytes - excessOf(name))]));
    return { sinceMs, keepBytes, segments: [segment] };
  }
  return undefined;
}
