/** Finds a process's own pages by reading its pagemap, on kernels without PAGEMAP_SCAN (before 6.7). */

import { closeSync, openSync, readSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { mapMemory } from "../native/anonymous-memory.ts";
import type { AddressRange, RangeFound } from "../native/pagemap-scan.ts";
import { PAGE_BYTES } from "../model/page-size.ts";

/** Bits in the upper half of an entry (Documentation/admin-guide/mm/pagemap.rst). */
const PRESENT = 1 << 31;
const SWAPPED = 1 << 30;
const FILE_OR_SHARED = 1 << 29;
const GUARD = 1 << 26;
const EXCLUSIVE = 1 << 24;
const SOFT_DIRTY = 1 << 23;
const ENTRY_BYTES = 8;
const WINDOW_PAGES = 8192;

/**
 * Largest amount of memory that a process may have reserved on such a kernel. Its pagemap has 8 bytes for
 * each reserved page, used or not. CRIU reads all of them while the container is frozen, and keeps those of
 * the largest mapping in memory: half a gigabyte for this amount.
 */
export const MAX_RESERVED_BYTES = 256 * 1024 ** 3;

/** @throws GodwitError `refused` when the process has reserved too much memory to read its pagemap. */
export function checkReserved(pid: number, mappings: readonly AddressRange[]): void {
  if (mappings.reduce((sum, { start, end }) => sum + end - start, 0) > MAX_RESERVED_BYTES)
    throw new GodwitError(
      "refused",
      `process ${pid} has reserved more than ${MAX_RESERVED_BYTES / 1024 ** 3} GiB of addresses, which needs Linux 6.7 or later`,
    );
}

const isShared = (entry: number): boolean => (entry & (PRESENT | EXCLUSIVE)) === PRESENT;

/**
 * Tells by the upper half of its entry whether a page has content of its own, and whether that may have changed since
 * the soft-dirty bits were cleared. Pure.
 *
 * A clear bit proves nothing for a page that other processes map too: it may be a zero page that `stateAt` does not
 * recognise, which the kernel puts in the place of a discarded page without setting the bit.
 */
export function stateOf(entry: number): "none" | "unchanged" | "written" {
  if ((entry & (PRESENT | SWAPPED)) === 0 || (entry & (FILE_OR_SHARED | GUARD)) !== 0) return "none";
  return isShared(entry) || (entry & SOFT_DIRTY) !== 0 ? "written" : "unchanged";
}

const window = new Int32Array(WINDOW_PAGES * 2);
const frameAt = (index: number): number =>
  ((window[index * 2 + 1] ?? 0) & (SOFT_DIRTY - 1)) * 2 ** 32 + ((window[index * 2] ?? 0) >>> 0);

/**
 * The kernel maps one page of zeros wherever a process reads memory that it has never written. That costs the process
 * nothing, but a restore would give it a copy for each place. The huge zero page is reported as a file's.
 */
let zeroFrame: number | undefined;

/** Returns NaN if the kernel hides frames from this process, as it does without CAP_SYS_ADMIN. */
function findZeroFrame(): number {
  using opened = new DisposableStack();
  const open = (name: string): number => opened.adopt(openSync(`/proc/self/${name}`, "r"), closeSync);
  const { start } = opened.use(mapMemory(PAGE_BYTES, "read"));
  readSync(open("mem"), window, 0, 1, start);
  return (readEntries(open("pagemap"), start, 1) === 1 && isShared(window[1] ?? 0) && frameAt(0)) || NaN;
}

function stateAt(index: number): ReturnType<typeof stateOf> {
  const entry = window[index * 2 + 1] ?? 0;
  return isShared(entry) && frameAt(index) === zeroFrame ? "none" : stateOf(entry);
}

/**
 * Finds the pages in a range, as PagemapScanner.steps does. `written` follows the soft-dirty bits.
 * @param pagemap An open /proc/PID/pagemap.
 */
export function* readSteps(pagemap: number, { start, end }: AddressRange, tell: RangeFound): Generator<void> {
  zeroFrame ??= findZeroFrame();
  for (let address = start; address < end;) {
    const pages = readEntries(pagemap, address, Math.min(WINDOW_PAGES, (end - address) / PAGE_BYTES));
    if (pages === 0) return;
    for (let index = 0; index < pages;) {
      const first = index;
      const state = stateAt(index);
      do index += 1;
      while (index < pages && stateAt(index) === state);
      if (state !== "none")
        tell(address + first * PAGE_BYTES, address + index * PAGE_BYTES, state === "written");
    }
    yield;
    address += pages * PAGE_BYTES;
  }
}

export const isSoftDirty = (pagemap: number, address: number): boolean =>
  readEntries(pagemap, address, 1) === 1 && ((window[1] ?? 0) & SOFT_DIRTY) !== 0;

/** Returns the number of entries that it has read into the window. */
function readEntries(pagemap: number, address: number, pages: number): number {
  try {
    return (
      readSync(pagemap, window, 0, pages * ENTRY_BYTES, (address / PAGE_BYTES) * ENTRY_BYTES) / ENTRY_BYTES
    );
  } catch {
    return 0; // the process has ended in the meantime
  }
}
