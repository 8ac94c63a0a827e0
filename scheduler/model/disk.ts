/** Decides when a disk counts as nearly full. Pure functions. */

import { formatBytes } from "./quantity.ts";

export interface DiskUse {
  readonly bytes: number;
  readonly freeBytes: number;
}

const GIB = 2 ** 30;
/**
 * Share of a disk below which free space counts as scarce. That would be plenty on a huge disk and quickly
 * filled on a small one, so MAX_BYTES and MIN_BYTES limit the result.
 */
const SHARE = 0.05;
const MAX_BYTES = 10 * GIB;
const MIN_BYTES = GIB;
/** Replaces MIN_BYTES on a disk so small that MIN_BYTES would be a large part of it. */
const SMALL_SHARE = 0.1;

/** Returns the number of free bytes below which a warning is due. */
export const scarceBelow = (bytes: number): number =>
  Math.max(Math.min(bytes * SHARE, MAX_BYTES), Math.min(MIN_BYTES, bytes * SMALL_SHARE));

/** Returns a text such as "1.2 GiB of 40 GiB left", or undefined when there is enough room or nothing is known. */
export const scarcityOf = ({ bytes, freeBytes }: DiskUse): string | undefined =>
  bytes > 0 && freeBytes < scarceBelow(bytes)
    ? `${formatBytes(freeBytes)} of ${formatBytes(bytes)} left`
    : undefined;
