/**
 * Sets and reads which pages of a file are in the page cache, without the code that moves them. The kernel may evict a
 * page at any time, with DAMON also when memory is free. So a test pins the pages that it needs, and counts evicted ones.
 */

import { closeSync, fstatSync, fsyncSync, openSync } from "node:fs";

import koffi from "koffi";

import { PAGE_BYTES } from "../../agent/model/page-size.ts";

const libc = koffi.load("libc.so.6");
const mmap = libc.func("void *mmap(void *at, size_t length, int access, int flags, int file, long offset)");
const munmap = libc.func("int munmap(void *at, size_t length)");
const mincore = libc.func("int mincore(void *at, size_t length, void *pages)");
const advise = libc.func("int posix_fadvise(int file, long offset, long length, int advice)");
const pipe2 = libc.func("int pipe2(void *ends, int flags)");
const fcntl = libc.func("int fcntl(int file, int command, int value)");
const splice = libc.func("long splice(int from, void *offset, int to, void *none, size_t length, int flags)");
const syscall = libc.func("long syscall(long number, int file, void *range, void *counts, int flags)");
const [PROT_READ, MAP_SHARED, RANDOM, DONTNEED] = [1, 1, 1, 4];
const [O_CLOEXEC, F_SETPIPE_SZ, CACHESTAT] = [0o2000000, 1031, 451];
/** A larger pipe needs CAP_SYS_RESOURCE. */
const PIPE_PAGES = 2 ** 20 / PAGE_BYTES;

export const pagesFrom = (first: number, length: number): number[] =>
  Array.from({ length }, (_, at) => first + at);

/** Before Linux 6.5 there is no cachestat(2), and the answer is always no. */
function wasEvicted(file: number, page: number): boolean {
  const counts = new BigUint64Array(5);
  syscall(CACHESTAT, file, BigUint64Array.from([page * PAGE_BYTES, PAGE_BYTES], BigInt), counts, 0);
  return counts[3] !== 0n;
}

/** With `orEvicted`, pages also count that the kernel has evicted by itself since the last `dropCached`. */
export function cachedPages(path: string, { orEvicted = false } = {}): number[] {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  const { size } = fstatSync(file);
  const pages = Buffer.alloc(Math.ceil(size / PAGE_BYTES));
  const mapped: unknown = mmap(null, size, PROT_READ, MAP_SHARED, file, 0);
  if (mincore(mapped, size, pages) !== 0) throw new Error(`mincore has failed on ${path}`);
  munmap(mapped, size);
  return [...pages.keys()].filter((page) => pages[page] === 1 || (orEvicted && wasEvicted(file, page)));
}

export function dropCached(path: string): void {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  fsyncSync(file);
  advise(file, 0, 0, DONTNEED);
}

/** Reads exactly these pages, and keeps them cached until the result is disposed. Pipes hold them, which keeps no mount busy. */
export function pinCached(path: string, pages: readonly number[]): Disposable {
  using opened = new DisposableStack();
  using pipes = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  advise(file, 0, 0, RANDOM);
  const ends = new Int32Array(2);
  for (const [index, page] of pages.entries()) {
    if (index % PIPE_PAGES === 0) {
      if (pipe2(ends, O_CLOEXEC) !== 0) throw new Error("pipe2 has failed");
      for (const end of ends) pipes.adopt(end, closeSync);
      if (fcntl(ends[1], F_SETPIPE_SZ, PIPE_PAGES * PAGE_BYTES) < 0) throw new Error("fcntl has failed");
    }
    const offset = BigInt64Array.of(BigInt(page * PAGE_BYTES));
    if (splice(file, offset, ends[1], null, 1, 0) < 0) throw new Error(`splice has failed on ${path}`);
  }
  return pipes.move();
}
