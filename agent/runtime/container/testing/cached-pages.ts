/** Sets and reads which pages of a file are in the page cache, without the code that moves them. */

import { closeSync, fstatSync, fsyncSync, openSync, readSync } from "node:fs";

import koffi from "koffi";

import { PAGE_BYTES } from "../../../model/page-size.ts";

const libc = koffi.load("libc.so.6");
const mmap = libc.func("void *mmap(void *at, size_t length, int access, int flags, int file, long offset)");
const munmap = libc.func("int munmap(void *at, size_t length)");
const mincore = libc.func("int mincore(void *at, size_t length, void *pages)");
const advise = libc.func("int posix_fadvise(int file, long offset, long length, int advice)");
const [PROT_READ, MAP_SHARED, RANDOM, DONTNEED] = [1, 1, 1, 4];

export const pagesFrom = (first: number, length: number): number[] =>
  Array.from({ length }, (_, at) => first + at);

export function cachedPages(path: string): number[] {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  const { size } = fstatSync(file);
  const pages = Buffer.alloc(Math.ceil(size / PAGE_BYTES));
  const mapped: unknown = mmap(null, size, PROT_READ, MAP_SHARED, file, 0);
  if (mincore(mapped, size, pages) !== 0) throw new Error(`mincore has failed on ${path}`);
  munmap(mapped, size);
  return [...pages.keys()].filter((page) => pages[page] === 1);
}

export function cacheOnly(path: string, pages: readonly number[]): void {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  fsyncSync(file);
  for (const advice of [DONTNEED, RANDOM]) advise(file, 0, 0, advice);
  for (const page of pages) readSync(file, Buffer.alloc(1), 0, 1, page * PAGE_BYTES);
}
