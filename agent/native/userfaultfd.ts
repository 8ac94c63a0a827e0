/**
 * userfaultfd(2) in its asynchronous write-protect mode (Linux 6.7), in which the kernel itself notes which
 * pages are written.
 */

import koffi from "koffi";

import { O_CLOEXEC } from "../../shared/linux/kernel-constants.ts";
import type { AddressRange } from "./pagemap-scan.ts";
import { syscall } from "../../shared/linux/system-call.ts";

const libc = koffi.load(null);
const ioctl = libc.func("int ioctl(int fd, unsigned long request, void *argument)");

export const SYS_USERFAULTFD = 323;
const UFFD_USER_MODE_ONLY = 1;
/** These flags need no privilege inside the process. Asynchronous protection never asks user space anyway. */
export const USERFAULTFD_FLAGS = O_CLOEXEC | UFFD_USER_MODE_ONLY;

const UFFDIO_API = 0xc018_aa3f;
const UFFDIO_REGISTER = 0xc020_aa00;
const UFFDIO_WRITEPROTECT = 0xc018_aa06;
const UFFD_API = 0xaan;
const FEATURE_WP_UNPOPULATED = 1n << 13n;
const FEATURE_WP_ASYNC = 1n << 15n;
/** The userfaultfd event features: fork, mremap, madvise that drops pages, and munmap. */
const FEATURES_OF_EVENTS = 0b100_1110n;
const REGISTER_MODE_WP = 2n;

/**
 * Creates a userfaultfd of this very process, to test what the kernel supports.
 * @throws when the kernel has none.
 */
export function openUserfaultfd(): number {
  const descriptor = Number(syscall(SYS_USERFAULTFD, "int", USERFAULTFD_FLAGS));
  if (descriptor < 0) throw new Error(`userfaultfd: errno ${koffi.errno()}`);
  return descriptor;
}

/**
 * Chooses asynchronous write protection.
 * @throws on a kernel without it.
 */
export const enableWriteTracking = (userfaultfd: number): void =>
  chooseFeatures(userfaultfd, FEATURE_WP_ASYNC | FEATURE_WP_UNPOPULATED);

/** Like `enableWriteTracking`, but the process blocks for a reader whenever it copies or drops a tracked range. */
export const enableWriteTrackingWithEvents = (userfaultfd: number): void =>
  chooseFeatures(userfaultfd, FEATURE_WP_ASYNC | FEATURE_WP_UNPOPULATED | FEATURES_OF_EVENTS);

/**
 * Chooses the features of a userfaultfd. This must be the first call on it.
 * @throws on a kernel without one of them.
 */
export function chooseFeatures(userfaultfd: number, features: bigint): void {
  const api = Buffer.alloc(24);
  api.writeBigUInt64LE(UFFD_API, 0);
  api.writeBigUInt64LE(features, 8);
  if (ioctl(userfaultfd, UFFDIO_API, api) !== 0) throw new Error(`UFFDIO_API: errno ${koffi.errno()}`);
}

/**
 * Starts to track writes to a range. Returns whether that is possible. Repeating it for a tracked range
 * changes nothing.
 */
export const trackWrites = (userfaultfd: number, range: AddressRange): boolean =>
  register(userfaultfd, range, REGISTER_MODE_WP);

/**
 * Removes the write protection from a range, so that all of its pages count as written. Returns false if a
 * mapping in it is not tracked.
 */
export const unprotect = (userfaultfd: number, { start, end }: AddressRange): boolean =>
  ioctl(userfaultfd, UFFDIO_WRITEPROTECT, BigUint64Array.of(BigInt(start), BigInt(end - start), 0n)) === 0;

/**
 * Registers a range under the descriptor in a mode of linux/userfaultfd.h. Returns whether the kernel
 * accepted it.
 */
export function register(userfaultfd: number, range: AddressRange, mode: bigint): boolean {
  const argument = Buffer.alloc(32);
  argument.writeBigUInt64LE(BigInt(range.start), 0);
  argument.writeBigUInt64LE(BigInt(range.end - range.start), 8);
  argument.writeBigUInt64LE(mode, 16);
  return ioctl(userfaultfd, UFFDIO_REGISTER, argument) === 0;
}
