/** Netlink sockets (netlink(7)), in this process's network namespace or in another. */

import { constants } from "node:os";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { MSG_DONTWAIT, SOCK_CLOEXEC, SOCK_RAW } from "../../shared/linux/kernel-constants.ts";
import { callOnThread } from "../../shared/linux/system-call.ts";
import { withinNetwork } from "./within-namespace.ts";

const libc = koffi.load("libc.so.6");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const send = libc.func("intptr_t send(int fd, const void *buffer, size_t length, int flags)");
const recv = libc.func("intptr_t recv(int fd, _Out_ uint8_t *buffer, size_t length, int flags)");

const AF_NETLINK = 16;

/** Returns the descriptor of a new socket. */
export function openNetlink(protocol: number): number {
  const descriptor = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
  if (descriptor < 0) throw new GodwitError("internal", `socket(AF_NETLINK): errno ${koffi.errno()}`);
  return descriptor;
}

/**
 * Returns the descriptor of a new socket in another network namespace, where it stays.
 * @param path Path of the namespace, such as /run/netns/NAME.
 */
export function openNetlinkIn(path: string, protocol: number): number {
  return withinNetwork(path, () => openNetlink(protocol));
}

export function sendNetlink(descriptor: number, message: Buffer): void {
  if (Number(send(descriptor, message, message.byteLength, 0)) !== message.byteLength)
    throw new GodwitError("internal", `netlink send: errno ${koffi.errno()}`);
}

/** Sends on another thread. The kernel does the work within the call, which for some requests takes tens of milliseconds. */
export async function sendNetlinkOnThread(descriptor: number, message: Buffer): Promise<void> {
  const { result } = await callOnThread(send, descriptor, message, message.byteLength, 0);
  if (result !== message.byteLength) throw new GodwitError("internal", "netlink send failed");
}

/** Waits for one datagram and returns its length. What does not fit the buffer is lost. */
export function receiveNetlink(descriptor: number, buffer: Buffer): number {
  const bytes = Number(recv(descriptor, buffer, buffer.byteLength, 0));
  if (bytes < 0) throw new GodwitError("internal", `netlink recv: errno ${koffi.errno()}`);
  return bytes;
}

const bind = libc.func("int bind(int fd, const uint8_t *address, uint32_t length)");
const ADDRESS_BYTES = 12;

/** Subscribes the socket to multicast groups of its protocol. */
export function joinNetlinkGroups(descriptor: number, groups: readonly number[]): void {
  const address = Buffer.alloc(ADDRESS_BYTES);
  address.writeUInt16LE(AF_NETLINK, 0);
  address.writeUInt32LE(
    groups.reduce((mask, group) => mask + 2 ** (group - 1), 0),
    8,
  );
  if (bind(descriptor, address, ADDRESS_BYTES) !== 0)
    throw new GodwitError("internal", `bind(AF_NETLINK): errno ${koffi.errno()}`);
}

/** A flood of notifications must not block the event loop. */
const MAX_NOTIFICATIONS = 1_000;

/** Reads the waiting notifications. Returns true if one of them matters, or if the kernel has dropped some. */
export function takeNotifications(
  descriptor: number,
  buffer: Buffer,
  matters: (datagram: Buffer) => boolean,
): boolean {
  let isNews = false;
  for (let count = 0; count < MAX_NOTIFICATIONS; count += 1) {
    const bytes = Number(recv(descriptor, buffer, buffer.byteLength, MSG_DONTWAIT));
    if (bytes < 0 && koffi.errno() !== constants.errno.ENOBUFS) break;
    isNews ||= bytes < 0 || matters(buffer.subarray(0, bytes));
  }
  return isNews;
}
