/** Finds the difference between two states of a large file. */

import { BLOCK_BYTES, blockLength, type FileBlocks } from "./file-blocks.ts";
import { PATCH, type PaxRecords, SPARSE_MAP, SPARSE_SIZE } from "../../../shared/tar/pax.ts";
import { encodeRanges, encodeSegments, type Segment } from "../../../shared/tar/sparse.ts";

/** Brings a file from the state in which it was sent to its present one. */
export interface Patch {
  /** All data of the blocks that changed. */
  readonly segments: readonly Segment[];
  readonly bodyBytes: number;
  readonly pax: PaxRecords;
  /** Whether all blocks are as they were. */
  readonly isEmpty: boolean;
}

/**
 * Returns the difference between two states of a file, or undefined when it has so many parts that the whole
 * file is sent instead. Pure.
 */
export function patchOf(
  before: FileBlocks,
  now: FileBlocks,
  data: readonly Segment[],
  { sizeBytes }: { readonly sizeBytes: number },
): Patch | undefined {
  const { changed, emptied } = before.compare(now);
  const rangeOf = (block: number): Segment => ({
    offset: block * BLOCK_BYTES,
    length: blockLength(block, sizeBytes),
  });
  const segments = common(data, joined(changed.map(rangeOf)));
  const gone = emptied.filter((block) => block * BLOCK_BYTES < sizeBytes).map(rangeOf);
  // A hole in a changed block may have been data before, so it must be cleared.
  const holes = joined([...gone, ...changed.map(rangeOf)].toSorted((a, b) => a.offset - b.offset));
  const cleared = encodeRanges(gapsIn(holes, segments));
  if (cleared === undefined || encodeRanges(segments) === undefined) return undefined;
  return {
    segments,
    isEmpty: changed.length + emptied.length === 0,
    bodyBytes: segments.reduce((sum, { length }) => sum + length, 0),
    pax: { [PATCH]: cleared, [SPARSE_MAP]: encodeSegments(segments), [SPARSE_SIZE]: String(sizeBytes) },
  };
}

/** Joins ranges that touch each other. They must be in order. */
function joined(ranges: readonly Segment[]): Segment[] {
  const all: { offset: number; length: number }[] = [];
  for (const { offset, length } of ranges) {
    const last = all.at(-1);
    if (last !== undefined && last.offset + last.length === offset) last.length += length;
    else all.push({ offset, length });
  }
  return all;
}

/** Returns the intersection of two lists of ranges, each in order and without overlaps. */
function common(a: readonly Segment[], b: readonly Segment[]): Segment[] {
  const both: Segment[] = [];
  for (let [left, right] = [0, 0]; ;) {
    const [one, other] = [a[left], b[right]];
    if (one === undefined || other === undefined) return both;
    const offset = Math.max(one.offset, other.offset);
    const [oneEnd, otherEnd] = [one.offset + one.length, other.offset + other.length];
    const length = Math.min(oneEnd, otherEnd) - offset;
    if (length > 0) both.push({ offset, length });
    if (oneEnd <= otherEnd) left += 1;
    else right += 1;
  }
}

/** Returns the parts of the ranges that have no data. Both lists must be in order. */
function gapsIn(ranges: readonly Segment[], data: readonly Segment[]): Segment[] {
  const gaps: Segment[] = [];
  let next = 0;
  for (const { offset, length } of ranges) {
    let at = offset;
    const end = offset + length;
    for (; next < data.length && (data[next] as Segment).offset < end; next += 1) {
      const piece = data[next] as Segment;
      if (piece.offset > at) gaps.push({ offset: at, length: piece.offset - at });
      at = piece.offset + piece.length;
    }
    if (at < end) gaps.push({ offset: at, length: end - at });
  }
  return gaps;
}
