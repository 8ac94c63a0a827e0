/** Maps memory outside V8's heap. */

import koffi from "koffi";

import type { AddressRange } from "./pagemap-scan.ts";

const libc = koffi.load(null);
const mmap = libc.func("intptr_t mmap(void *at, size_t length, int access, int flags, int fd, long offset)");
const munmap = libc.func("int munmap(uintptr_t address, size_t length)");

const PROT = { read: 1, write: 3 } as const;
const MAP_PRIVATE_ANONYMOUS = 0x22;

export function mapMemory(bytes: number, access: keyof typeof PROT): AddressRange & Disposable {
  const start = Number(mmap(null, bytes, PROT[access], MAP_PRIVATE_ANONYMOUS, -1, 0));
  if (start < 0) throw new Error(`mmap: errno ${koffi.errno()}`);
  return { start, end: start + bytes, [Symbol.dispose]: () => void munmap(start, bytes) };
}
