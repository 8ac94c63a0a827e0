/**
 * Set operations on runs of memory pages. Pure.
 *
 * A gigabyte may have ten thousand runs, of which a few change while the container is frozen. Unchanged runs
 * are skipped by binary search and copied unread, because code that runs once per move is never optimized.
 */

import { PAGE_BYTES } from "../model/page-size.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";

export interface Pages {
  readonly address: number;
  readonly pages: number;
}

export const endOf = ({ address, pages }: Pages): number => address + pages * PAGE_BYTES;

/** Counts the pages of all runs. */
export const pagesOf = (runs: readonly Pages[]): number => runs.reduce((sum, { pages }) => sum + pages, 0);

/** Tells whether the runs are sorted by address and do not overlap. */
export function rises(runs: readonly Pages[]): boolean {
  return runs.every((run, index) => index === 0 || endOf(runs[index - 1] as Pages) <= run.address);
}

/** Returns the same pages sorted by address, with adjacent and overlapping runs joined. Pure. */
export function joined(runs: readonly Pages[]): Pages[] {
  const all: Pages[] = [];
  for (const run of rises(runs) ? runs : runs.toSorted((a, b) => a.address - b.address)) append(all, run);
  return all;
}

/** Appends a run, or joins it with the last one. A run that is not joined stays the same object. */
export function append(all: Pages[], run: Pages): void {
  const last = all.at(-1);
  if (last === undefined || endOf(last) < run.address) all.push(run);
  else all[all.length - 1] = spanning(last, run);
}

const spanning = (first: Pages, second: Pages): Pages =>
  between(first.address, Math.max(endOf(first), endOf(second)));

/** Returns the index of the first run that ends after the address. The search begins at `from`. */
function firstBehind(runs: readonly Pages[], address: number, from: number): number {
  let low = from;
  let high = from;
  // Exponential search, which is fast if the run is near.
  for (let step = 1; high < runs.length && endOf(runs[high] as Pages) <= address; step *= 2) {
    low = high + 1;
    high = Math.min(runs.length, high + step);
  }
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (endOf(runs[middle] as Pages) <= address) low = middle + 1;
    else high = middle;
  }
  return low;
}

function copy(runs: readonly Pages[], from: number, to: number, into: Pages[]): void {
  for (let at = from; at < to; at += 1) into.push(runs[at] as Pages);
}

/**
 * Unites two lists, each sorted and without overlaps. So is the result. Each run of `b` is joined with those
 * that it touches. Fastest if `b` is the shorter list.
 */
export function union(a: readonly Pages[], b: readonly Pages[]): readonly Pages[] {
  if (b.length === 0) return a;
  const all: Pages[] = [];
  let at = 0;
  for (const run of b) {
    const touching = firstBehind(a, run.address - 1, at);
    copy(a, at, touching, all);
    at = touching;
    for (; at < a.length && (a[at] as Pages).address < run.address; at += 1) append(all, a[at] as Pages);
    append(all, run);
    const end = endOf(run);
    for (; at < a.length && (a[at] as Pages).address <= end; at += 1) append(all, a[at] as Pages);
  }
  copy(a, at, a.length, all);
  return all;
}

/** Returns the parts of `a` that are not in `b`. Both must be sorted and without overlaps. */
export function without(a: readonly Pages[], b: readonly Pages[]): readonly Pages[] {
  if (b.length === 0) return a;
  const rest: Pages[] = [];
  let at = 0;
  // The remainder of the run that the last hole has cut. It comes before a[at].
  let cut: Pages | undefined;
  for (const hole of b) {
    const first = cut ?? a[at];
    if (first === undefined) break;
    if (cut === undefined && first.address === hole.address && first.pages === hole.pages) {
      at += 1;
      continue;
    }
    if (cut !== undefined && endOf(cut) <= hole.address) {
      rest.push(cut);
      cut = undefined;
    }
    if (cut === undefined) {
      const touched = firstBehind(a, hole.address, at);
      copy(a, at, touched, rest);
      at = touched;
    }
    const end = endOf(hole);
    for (let run = cut ?? a[at]; run !== undefined && run.address < end; run = cut ?? a[at]) {
      if (cut === undefined) at += 1;
      if (run.address < hole.address) rest.push(between(run.address, hole.address));
      cut = endOf(run) > end ? between(end, endOf(run)) : undefined;
    }
  }
  if (cut !== undefined) rest.push(cut);
  copy(a, at, a.length, rest);
  return rest;
}

/** Returns the parts of the sorted runs that lie between two addresses. */
export function clipped(runs: readonly Pages[], start: number, end: number): Pages[] {
  const from = firstBehind(runs, start, 0);
  if ((runs[from]?.address ?? end) >= end) return [];
  const last = firstBehind(runs, end, from);
  const parts = runs.slice(from, (runs[last]?.address ?? end) < end ? last + 1 : last);
  for (const at of [0, parts.length - 1]) {
    const run = parts[at];
    if (run !== undefined) parts[at] = between(Math.max(run.address, start), Math.min(endOf(run), end));
  }
  return parts;
}

/** Returns the parts of the runs that lie in the ranges. Both lists must be sorted and without overlaps. */
export function inRanges(runs: readonly Pages[], ranges: readonly AddressRange[]): Pages[] {
  const inside: Pages[] = [];
  for (const { start, end } of ranges) {
    const parts = clipped(runs, start, end);
    copy(parts, 0, parts.length, inside);
  }
  return inside;
}

/** Returns the run from one address up to another. */
export const between = (address: number, end: number): Pages => ({
  address,
  pages: (end - address) / PAGE_BYTES,
});
