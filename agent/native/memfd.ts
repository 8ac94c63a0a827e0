/** Makes files in memory that have no name in any folder, and reads their seals. */

import koffi from "koffi";

const libc = koffi.load(null);
const memfdCreate: (name: Buffer, flags: number) => number = libc.func(
  "int memfd_create(const uint8_t *name, unsigned int flags)",
);
const fcntl: (descriptor: number, command: number) => number = libc.func("int fcntl(int fd, int command)");

const [MFD_CLOEXEC, MFD_ALLOW_SEALING] = [1, 2];
const F_GET_SEALS = 1034;
const F_SEAL_SEAL = 1;

export function makeMemfd(name: Uint8Array, isSealable: boolean): number {
  const descriptor = memfdCreate(
    Buffer.concat([name, Buffer.of(0)]),
    MFD_CLOEXEC + (isSealable ? MFD_ALLOW_SEALING : 0),
  );
  if (descriptor < 0) throw new Error(`memfd_create: errno ${koffi.errno()}`);
  return descriptor;
}

/** Whether recreating a file with these seals needs MFD_ALLOW_SEALING. Anonymous shared memory does not. */
export const needsSealing = (descriptor: number): boolean => fcntl(descriptor, F_GET_SEALS) !== F_SEAL_SEAL;
