/** Describes which parts of a file have data. */

import { GodwitError } from "../error.ts";

/** A run of data in a file. What lies between runs is a hole. */
export interface Segment {
  readonly offset: number;
  readonly length: number;
}

/**
 * Largest number of runs, which keeps their map within a PAX header. A file with more runs loses its smallest
 * holes.
 */
export const MAX_SEGMENTS = 16_384;

/** Joins runs across the smallest holes until there are at most `maximum`. The runs must be in order. */
export function boundSegments(segments: readonly Segment[], maximum = MAX_SEGMENTS): Segment[] {
  let joined = [...segments];
  for (let holeBytes = 4096; joined.length > maximum; holeBytes *= 2) {
    const next: Segment[] = [];
    for (const segment of joined) {
      const previous = next.at(-1);
      if (previous !== undefined && segment.offset - (previous.offset + previous.length) <= holeBytes) {
        next[next.length - 1] = {
          offset: previous.offset,
          length: segment.offset + segment.length - previous.offset,
        };
      } else next.push(segment);
    }
    joined = next;
  }
  return joined;
}

export const encodeSegments = (segments: readonly Segment[]): string =>
  segments.map(({ offset, length }) => `${offset},${length}`).join(",");

/** Encodes ranges that have no body. Returns undefined when there are too many. */
export function encodeRanges(ranges: readonly Segment[]): string | undefined {
  return ranges.length > MAX_SEGMENTS ? undefined : encodeSegments(ranges);
}

/** Pairs offsets with lengths. */
export const pairsOf = (numbers: readonly number[]): Segment[] =>
  Array.from({ length: Math.ceil(numbers.length / 2) }, (_, index) => ({
    offset: numbers[2 * index] ?? Number.NaN,
    length: numbers[2 * index + 1] ?? Number.NaN,
  }));

/** Returns whether the runs are in order, within the file, and together as long as their body, if they have one. */
export function isSparseMap(segments: readonly Segment[], sizeBytes: number, bodyBytes?: number): boolean {
  let [end, total] = [0, 0];
  for (const { length, offset } of segments) {
    if (!Number.isSafeInteger(offset) || !Number.isSafeInteger(length) || length <= 0 || offset < end)
      return false;
    end = offset + length;
    total += length;
  }
  return Number.isSafeInteger(sizeBytes) && end <= sizeBytes && total === (bodyBytes ?? total);
}

export function decodeSegments(text: string, sizeBytes: number, bodyBytes?: number): Segment[] {
  const segments = pairsOf(text === "" ? [] : text.split(",", 2 * MAX_SEGMENTS + 1).map(Number));
  if (segments.length > MAX_SEGMENTS || !isSparseMap(segments, sizeBytes, bodyBytes))
    throw new GodwitError("corrupt", "a tar entry has a malformed sparse map");
  return segments;
}
