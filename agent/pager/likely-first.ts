/** Guesses which memory a restored process will access first. */

import type { AddressRange } from "../native/pagemap-scan.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import type { RoundIndex } from "./page-index.ts";

/** Size of the area around a written page. Allocators keep together what is used together. */
const NEIGHBOURHOOD_BYTES = 512 * 1024;
/** Largest number of areas for a process that writes much: 16 MB in total. */
const MAX_NEIGHBOURHOODS = 32;

/**
 * Returns where a process is likely to access its memory first after the move: around the pages that it wrote
 * last. Pure.
 *
 * Measured with redis: before its first answer, an instance of 128 or 2,048 MB accesses 32 to 54 missing
 * pages one after the other. Only 5 to 11 of them are outside the 3 MB around the 40 pages that it has
 * written since the first round.
 * @param rounds Rounds of the process's memory. The first one brings all pages and so tells nothing.
 * @returns Areas without duplicates, those written last first.
 */
export function likelyFirst(rounds: readonly RoundIndex[]): AddressRange[] {
  const starts = new Set<number>();
  for (const start of writtenSinceTheFirst(rounds)) {
    starts.add(start);
    if (starts.size === MAX_NEIGHBOURHOODS) break;
  }
  return Array.from(starts, (start) => ({ start, end: start + NEIGHBOURHOOD_BYTES }));
}

/**
 * Yields the start addresses of the written areas. Lazy, because the container is frozen and no more should
 * be computed than the caller takes.
 */
function* writtenSinceTheFirst(rounds: readonly RoundIndex[]): Generator<number> {
  for (const { runs } of rounds.slice(1).toReversed())
    for (const { address, pages } of runs) {
      const end = address + pages * PAGE_BYTES;
      const first = address - (address % NEIGHBOURHOOD_BYTES);
      for (let start = first; start < end; start += NEIGHBOURHOOD_BYTES) yield start;
    }
}
