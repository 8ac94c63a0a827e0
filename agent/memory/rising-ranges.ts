/** Finds address ranges in a list that is sorted and without overlaps. Pure. */

import type { AddressRange } from "../native/pagemap-scan.ts";

/** Returns the index of the range that holds the address, or of the first one after it. */
export function indexFrom(ranges: readonly AddressRange[], address: number): number {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ranges[middle]?.end ?? 0) <= address) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function rangeAt<R extends AddressRange>(ranges: readonly R[], address: number): R | undefined {
  const range = ranges[indexFrom(ranges, address)];
  return range !== undefined && range.start <= address ? range : undefined;
}

/** Yields the ranges that overlap the one from `start` to `end`. */
export function* within<R extends AddressRange>(
  ranges: readonly R[],
  start: number,
  end: number,
): Generator<R> {
  for (let at = indexFrom(ranges, start); at < ranges.length; at += 1) {
    const range = ranges[at];
    if (range === undefined || range.start >= end) return;
    yield range;
  }
}
