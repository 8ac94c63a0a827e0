/** Blocking unix sockets that receive descriptors, for a program that waits for many things at once. */

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { AF_UNIX, SOCK_CLOEXEC, SOCK_STREAM, SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";
import { addressOf } from "./sockets.ts";

const libc = koffi.load(null);
const socket = libc.func("int socket(int domain, int type, int protocol)");
const bind = libc.func("int bind(int fd, const void *address, uint32_t length)");
const listen = libc.func("int listen(int fd, int backlog)");
const accept4 = libc.func("int accept4(int fd, void *address, void *length, int flags)");
const recvmsg = libc.func("intptr_t recvmsg(int fd, void *message, int flags)");
const pollCall = libc.func("int poll(void *descriptors, unsigned long count, int timeout)");

const MSG_CMSG_CLOEXEC = 0x4000_0000;
const SCM_RIGHTS = 1;
const MAX_PATH_BYTES = 107;
const POLLIN = 1;

/**
 * Creates a listening socket.
 * @param path At most 107 bytes long, a limit of the kernel. It may be relative to the working folder.
 */
export function listenAt(path: string): number {
  const address = Buffer.alloc(2 + MAX_PATH_BYTES + 1);
  address.writeUInt16LE(AF_UNIX, 0);
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) throw new Error(`the socket's path ${path} is too long`);
  address.write(path, 2);
  const descriptor = Number(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (descriptor < 0) throw failed("socket");
  if (bind(descriptor, address, 2 + Buffer.byteLength(path) + 1) !== 0) throw failed(`bind(${path})`);
  if (listen(descriptor, 1) !== 0) throw failed(`listen(${path})`);
  return descriptor;
}

/** Waits for a connection and returns its descriptor. */
export function acceptFrom(listener: number): number {
  const descriptor = Number(accept4(listener, null, null, SOCK_CLOEXEC));
  if (descriptor < 0) throw failed("accept");
  return descriptor;
}

export interface Received {
  readonly bytes: number;
  /** A descriptor that came with the bytes; the caller has to close it. */
  readonly descriptor: number | undefined;
}

/** Waits for at least one byte. 0 bytes mean that the other side is gone. */
export function receiveWithDescriptor(connection: number, buffer: Buffer): Received {
  // The message points to the other two. In buffers of their own, they could be collected before the call.
  const whole = Buffer.alloc(96);
  const [message, vector, control] = [whole.subarray(0, 56), whole.subarray(56, 72), whole.subarray(72)];
  vector.writeBigUInt64LE(BigInt(addressOf(buffer)), 0);
  vector.writeBigUInt64LE(BigInt(buffer.byteLength), 8);
  message.writeBigUInt64LE(BigInt(addressOf(vector)), 16);
  message.writeBigUInt64LE(1n, 24);
  // This has room for one descriptor: cmsghdr (16 bytes), the number, padding.
  message.writeBigUInt64LE(BigInt(addressOf(control)), 32);
  message.writeBigUInt64LE(BigInt(control.byteLength), 40);
  const bytes = Number(recvmsg(connection, message, MSG_CMSG_CLOEXEC));
  if (bytes < 0) throw failed("recvmsg");
  const hasDescriptor =
    message.readBigUInt64LE(40) >= 20n &&
    control.readInt32LE(8) === SOL_SOCKET &&
    control.readInt32LE(12) === SCM_RIGHTS;
  return { bytes, descriptor: hasDescriptor ? control.readInt32LE(16) : undefined };
}

/** Each struct pollfd is two words: the descriptor, then `events` in the low half and `revents` in the high half. */
let entries = new Int32Array(64);

/**
 * Blocks the whole process until one of the descriptors has data or has ended, or until the time is over.
 * Returns those descriptors.
 * @param timeoutMs -1 waits without a limit.
 */
export function waitForAny(descriptors: readonly number[], timeoutMs: number): Set<number> {
  if (entries.length < 2 * descriptors.length) entries = new Int32Array(4 * descriptors.length);
  descriptors.forEach((descriptor, index) => {
    entries[2 * index] = descriptor;
    entries[2 * index + 1] = POLLIN;
  });
  const count = Number(pollCall(entries, descriptors.length, timeoutMs));
  // A signal has interrupted the call, or the time is over: no descriptor is ready.
  if (count <= 0) return new Set();
  return new Set(descriptors.filter((_, index) => entries[2 * index + 1] !== POLLIN));
}
