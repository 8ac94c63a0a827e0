/** Sets the sizes of a TCP socket's buffers beyond the limits of the host's sysctls, for which Node has no API. */

import type { Socket } from "node:net";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";

const setsockopt = koffi
  .load("libc.so.6")
  .func("int setsockopt(int fd, int level, int name, const void *value, uint32_t length)");

const FORCE = { send: 32, receive: 33 };

/**
 * A buffer takes memory only for what it holds. Set the one for receiving before the socket connects: the handshake
 * fixes the largest window that it can announce.
 */
export function forceBuffer(socket: Socket, which: keyof typeof FORCE, bytes: number): void {
  const descriptor = (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
  const size = Buffer.alloc(4);
  size.writeInt32LE(bytes);
  if (setsockopt(descriptor, SOL_SOCKET, FORCE[which], size, 4) !== 0)
    throw failed(`setsockopt(the size of the ${which} buffer)`);
}
