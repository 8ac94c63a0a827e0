/** Copies pages from a dump into a process. */

import type { FaultDescriptor, Placing } from "../native/fault-descriptor.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import { addressOf } from "../native/sockets.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import type { DumpFiles } from "./dump-files.ts";
import type { DumpPages } from "./dump-pages.ts";
import type { PendingRange } from "./pending-pages.ts";

/**
 * Largest number of pages that are put in place in one step while no thread waits. It takes less than a millisecond, and
 * about three from a sleeper's sealed file. That is the longest that a page fault then has to wait.
 */
export const BLOCK_PAGES = 256;
/** The answer to a page fault brings the aligned block of this size around the page. */
const AROUND_BYTES = 16 * PAGE_BYTES;

const content = Buffer.allocUnsafeSlow(BLOCK_PAGES * PAGE_BYTES);
const contentAddress = addressOf(content);

/** Returns the part of the range that lies in the same aligned block as the address. */
export function around(address: number, range: PendingRange): PendingRange {
  const from = address - (address % AROUND_BYTES);
  const start = Math.max(range.start, from);
  const page = range.page + (start - range.start) / PAGE_BYTES;
  return { start, end: Math.min(range.end, from + AROUND_BYTES), page };
}

/** Reads a block of pages. The result is valid until the next call. */
export function readBlock(dump: DumpPages, files: DumpFiles, { end, page, start }: PendingRange): Buffer {
  let read = 0;
  for (const part of dump.locate(page, (end - start) / PAGE_BYTES)) {
    files.read(part, content, read);
    read += part.bytes;
  }
  return content.subarray(0, read);
}

/**
 * Puts the block that was read last at these addresses. Also returns the address that it has reached.
 * @param placed is told of each part that is in place; `wasThere` means that the process had that page already
 */
export function placeBlock(
  descriptor: FaultDescriptor,
  { end, start }: AddressRange,
  placed: (start: number, end: number, wasThere: boolean) => void,
): { readonly outcome: Placing; readonly end: number } {
  let most = end - start;
  for (let at = start; at < end;) {
    const wanted = Math.min(most, end - at);
    const { outcome, bytes } = descriptor.copy(at, contentAddress + (at - start), wanted);
    if (bytes > 0) placed(at, at + bytes, false);
    at += bytes;
    if (outcome === "done" || bytes > 0) continue;
    if (outcome === "exists") {
      placed(at, at + PAGE_BYTES, true);
      descriptor.wake(at, PAGE_BYTES);
      at += PAGE_BYTES;
    } else if (outcome === "nowhere" && wanted > PAGE_BYTES) {
      // The range may cross from one mapping into another, so try smaller pieces of what is left.
      most = Math.max(PAGE_BYTES, Math.floor(wanted / PAGE_BYTES / 2) * PAGE_BYTES);
    } else return { outcome, end: at };
  }
  return { outcome: "done", end };
}
