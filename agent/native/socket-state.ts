/** Inspects a socket that belongs to another process, without changing its state. */

import koffi from "koffi";

import { SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load("libc.so.6");
const getsockopt = libc.func("int getsockopt(int fd, int level, int name, void *value, void *length)");
const getsockname = libc.func("int getsockname(int fd, void *address, void *length)");
const poll = libc.func("int poll(void *descriptors, unsigned long count, int timeout)");
const ioctl = libc.func("int ioctl(int fd, unsigned long request, void *argument)");

const VALUE_BYTES = 128;
const SO_TYPE = 3;
const SO_ACCEPTCONN = 30;
const SOCK_DGRAM = 2;
const POLLIN = 1;
const POLLERR = 8;
const POLLRDHUP = 0x2000;
const FIONREAD = 0x541b;

/** Returns what a call writes into a buffer, padded with zeros. All is zero if the call fails. */
function answerOf(call: (value: Buffer, length: Uint32Array) => unknown): Buffer {
  const value = Buffer.alloc(VALUE_BYTES);
  call(value, Uint32Array.of(VALUE_BYTES));
  return value;
}

export const optionOf = (socket: number, level: number, name: number): Buffer =>
  answerOf((value, length) => getsockopt(socket, level, name, value, length));

/** Returns a struct sockaddr. */
export const localAddressOf = (socket: number): Buffer =>
  answerOf((value, length) => getsockname(socket, value, length));

/** Returns the size of the next datagram, or of all unread data in a stream. */
const nextBytes = (socket: number): number =>
  answerOf((value) => ioctl(socket, FIONREAD, value)).readInt32LE(0);

function eventsOf(socket: number): number {
  // struct pollfd: the descriptor, the events of interest, and those that have happened.
  const asked = Buffer.alloc(8);
  asked.writeInt32LE(socket, 0);
  asked.writeUInt16LE(POLLIN | POLLRDHUP, 4);
  poll(asked, 1, 0);
  return asked.readUInt16LE(6);
}

export const hasError = (socket: number): boolean => (eventsOf(socket) & POLLERR) !== 0;

export function hasUnread(socket: number): boolean {
  const events = eventsOf(socket);
  // A socket that is shut down always counts as readable, and so does a listener with waiting connections.
  if ((events & POLLRDHUP) !== 0) return nextBytes(socket) > 0;
  return (events & POLLIN) !== 0 && optionOf(socket, SOL_SOCKET, SO_ACCEPTCONN).readInt32LE(0) === 0;
}

/** Returns whether the next message of a unix socket is empty and hides the rest of the queue from CRIU. */
export const readsEmptyMessage = (socket: number): boolean =>
  hasUnread(socket) &&
  nextBytes(socket) === 0 &&
  optionOf(socket, SOL_SOCKET, SO_TYPE).readInt32LE(0) === SOCK_DGRAM;
