/**
 * System calls on sockets and pipes for which Node has no API. CRIU's RPC needs a SOCK_SEQPACKET pair, which
 * keeps messages apart. A container's output needs pipes whose ends can be passed to other processes.
 */

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import {
  AF_UNIX,
  MSG_DONTWAIT,
  O_CLOEXEC,
  SOCK_CLOEXEC,
  SOCK_STREAM,
  SOL_SOCKET,
} from "../../shared/linux/kernel-constants.ts";
import { callOnThread } from "../../shared/linux/system-call.ts";
import { readable, wake } from "./readiness.ts";

const libc = koffi.load("libc.so.6");
const socketpair = libc.func("int socketpair(int domain, int type, int protocol, _Out_ int *pair)");
const pipe2 = libc.func("int pipe2(_Out_ int *pair, int flags)");
const sendSync = libc.func("intptr_t send(int fd, const void *buffer, size_t length, int flags)");
const recv = libc.func("intptr_t recv(int fd, _Out_ uint8_t *buffer, size_t length, int flags)");
const shutdown = libc.func("int shutdown(int fd, int how)");

const recvInto = libc.func("intptr_t recv(int fd, uintptr_t buffer, size_t length, int flags)");
const setsockopt = libc.func(
  "int setsockopt(int fd, int level, int name, const void *value, uint32_t length)",
);

const SO_SNDBUFFORCE = 32;
const SOCK_SEQPACKET = 5;
const MSG_NOSIGNAL = 0x4000;
const SHUT_RDWR = 2;

/** Returns two connected descriptors that keep packets apart, both closed on exec. */
export function openPacketPair(): [number, number] {
  const pair = [0, 0];
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) !== 0) throw failed("socketpair");
  return [pair[0] as number, pair[1] as number];
}

/** Returns two connected stream descriptors, with buffers of `bufferBytes`. */
export function openStreamPair(bufferBytes: number): [number, number] {
  const pair = [0, 0];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) !== 0) throw failed("socketpair");
  const size = Buffer.alloc(4);
  size.writeInt32LE(bufferBytes);
  for (const descriptor of pair) setsockopt(descriptor, SOL_SOCKET, SO_SNDBUFFORCE, size, 4);
  return [pair[0] as number, pair[1] as number];
}

/** Returns a pipe's read and write ends, both closed on exec. */
export function openPipe(): [read: number, write: number] {
  const pair = [0, 0];
  if (pipe2(pair, O_CLOEXEC) !== 0) throw failed("pipe2");
  return [pair[0] as number, pair[1] as number];
}

export function sendPacket(descriptor: number, packet: Uint8Array): void {
  const sent = Number(sendSync(descriptor, packet, packet.byteLength, MSG_NOSIGNAL));
  if (sent !== packet.byteLength) throw failed("send");
}

/** Waits for a packet. An empty result means that the other side is gone. */
export async function receivePacket(descriptor: number, maximumBytes: number): Promise<Uint8Array> {
  await readable(descriptor);
  const buffer = new Uint8Array(maximumBytes);
  const received = Number(recv(descriptor, buffer, maximumBytes, MSG_DONTWAIT));
  if (received < 0) throw failed("recv");
  return buffer.subarray(0, received);
}

/** Returns the address of a buffer for receiveInto. The buffer must not be resized or transferred. */
export function addressOf(buffer: Uint8Array): number {
  return Number(koffi.address(buffer));
}

/** Copying this much takes less time than handing the work to another thread. */
const FEW_BYTES = 64 * 1024;

/**
 * Waits for at least one byte and returns the number received; 0 means that the other side is gone. A thread
 * of libuv's pool copies the data if it is large.
 */
export async function receiveInto(
  descriptor: number,
  address: number,
  maximumBytes: number,
): Promise<number> {
  const first = Number(recvInto(descriptor, address, Math.min(FEW_BYTES, maximumBytes), MSG_DONTWAIT));
  if (first === FEW_BYTES && first < maximumBytes)
    return first + Math.max(0, await takeInto(descriptor, address + first, maximumBytes - first));
  if (first >= 0) return first;
  await readable(descriptor);
  const received = Number(recvInto(descriptor, address, maximumBytes, MSG_DONTWAIT));
  if (received < 0) throw failed("recv");
  return received;
}

/** Resolves with a negative number when there is no data yet. */
async function takeInto(descriptor: number, address: number, maximumBytes: number): Promise<number> {
  return (await callOnThread(recvInto, descriptor, address, maximumBytes, MSG_DONTWAIT)).result;
}

/** Shuts a socket down and wakes whoever waits on it, which closing alone would not do. */
export function shutdownSocket(descriptor: number): void {
  shutdown(descriptor, SHUT_RDWR);
  wake(descriptor);
}
