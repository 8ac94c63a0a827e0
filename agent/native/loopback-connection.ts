/**
 * TCP connections to 127.0.0.1 in another network namespace. Node creates its sockets asynchronously, so they
 * could not be placed there.
 */

import { closeSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { errorName, failed } from "../../shared/linux/errno.ts";
import { AF_INET, SOCK_CLOEXEC, SOCK_STREAM, SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";
import { withinNetwork } from "./within-namespace.ts";

const libc = koffi.load("libc.so.6");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const connect = libc.func("int connect(int fd, const void *address, uint32_t length)");
const poll = libc.func("int poll(_Inout_ uint8_t *fds, unsigned long count, int timeoutMs)");
const getsockopt = libc.func(
  "int getsockopt(int fd, int level, int name, _Out_ uint8_t *value, _Inout_ uint32_t *length)",
);

const SOCK_NONBLOCK = 0o4000;
const SO_ERROR = 4;
const POLLOUT = 4;
const LOOK_AGAIN_MS = 5;

/**
 * Returns a connected, non-blocking descriptor, which the caller has to close.
 * @throws GodwitError `unavailable` when nothing listens on the port, and the signal's reason when it aborts.
 */
export async function connectLoopback(
  networkPath: string,
  port: number,
  signal: AbortSignal,
): Promise<number> {
  const descriptor = withinNetwork(networkPath, () =>
    socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
  ) as number;
  if (descriptor < 0) throw failed("socket(AF_INET)");
  try {
    // struct sockaddr_in: the family in host byte order, port and address in network byte order.
    const address = Buffer.alloc(16);
    address.writeUInt16LE(AF_INET, 0);
    address.writeUInt16BE(port, 2);
    address.set([127, 0, 0, 1], 4);
    if (connect(descriptor, address, address.length) !== 0) {
      const errno = koffi.errno();
      if (errno !== constants.errno.EINPROGRESS) throw refused(port, errno);
      await connected(descriptor, port, signal);
    }
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

const refused = (port: number, errno: number): GodwitError =>
  new GodwitError("unavailable", `nothing answers on port ${port}: ${errorName(errno)}`);

/**
 * Waits until the connection is made. Within one host that is immediate, unless the listener's queue is full.
 */
async function connected(descriptor: number, port: number, signal: AbortSignal): Promise<void> {
  for (;;) {
    // struct pollfd: descriptor, requested events, returned events.
    const look = Buffer.alloc(8);
    look.writeInt32LE(descriptor, 0);
    look.writeInt16LE(POLLOUT, 4);
    if (poll(look, 1, 0) > 0) break;
    await delay(LOOK_AGAIN_MS, undefined, { signal });
  }
  const value = Buffer.alloc(4);
  if (getsockopt(descriptor, SOL_SOCKET, SO_ERROR, value, [4]) !== 0) throw failed("getsockopt(SO_ERROR)");
  const errno = value.readInt32LE();
  if (errno !== 0) throw refused(port, errno);
}
