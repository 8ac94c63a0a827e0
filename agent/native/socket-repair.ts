/** Ends the repair mode of TCP sockets (TCP_REPAIR in tcp(7)). */

import { closeSync } from "node:fs";

import koffi from "koffi";

import { copyDescriptors } from "./descriptors.ts";
import { SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load("libc.so.6");
const getsockopt = libc.func(
  "int getsockopt(int fd, int level, int name, _Out_ uint8_t *value, _Inout_ uint32_t *length)",
);
const setsockopt = libc.func(
  "int setsockopt(int fd, int level, int name, const void *value, uint32_t length)",
);

const SO_REUSEADDR = 2;
const SOL_TCP = 6;
const TCP_REPAIR = 19;

/**
 * Ends the repair mode that CRIU puts TCP sockets into while it reads them. A killed CRIU leaves them in it,
 * and the process would get an error for every read or write. Returns how many sockets were in repair mode.
 */
export function endSocketRepair(pids: Iterable<number>): number {
  let ended = 0;
  for (const pid of pids) {
    for (const socket of copyDescriptors(pid, "socket:")) {
      if (endRepair(socket)) ended += 1;
      closeSync(socket);
    }
  }
  return ended;
}

function endRepair(socket: number): boolean {
  const value = Buffer.alloc(4);
  const inRepair = getsockopt(socket, SOL_TCP, TCP_REPAIR, value, [4]) === 0 && value.readInt32LE(0) === 1;
  if (!inRepair || setsockopt(socket, SOL_TCP, TCP_REPAIR, Buffer.alloc(4), 4) !== 0) return false;
  // Ending the repair mode has cleared SO_REUSEADDR, and nothing tells which sockets had it. Set it on all,
  // because a server that had it could not listen again without it.
  return setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, Buffer.from([1, 0, 0, 0]), 4) === 0;
}
