/** Sends complete IPv4 packets, including their headers (raw(7)). The kernel routes them. */

import { closeSync } from "node:fs";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { AF_INET, SOCK_CLOEXEC, SOCK_RAW } from "../../shared/linux/kernel-constants.ts";
import { withinNetwork } from "./within-namespace.ts";

const libc = koffi.load("libc.so.6");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const sendto = libc.func(
  "intptr_t sendto(int fd, const void *buffer, size_t length, int flags, const void *address, uint32_t address_length)",
);

const IPPROTO_RAW = 255;
const ADDRESS_BYTES = 16;
/** Offset of the destination address in an IPv4 header. */
const TARGET_AT = 16;

/**
 * Sends the packets from a network namespace. A packet without a route is lost.
 * @param path Path of the namespace, such as /run/netns/NAME.
 */
export function sendPacketsFrom(path: string, packets: readonly Buffer[]): void {
  const descriptor = withinNetwork(path, () => Number(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW)));
  if (descriptor < 0) throw failed("socket(SOCK_RAW)");
  using opened = new DisposableStack();
  opened.adopt(descriptor, closeSync);
  for (const packet of packets) {
    const to = Buffer.alloc(ADDRESS_BYTES);
    to.writeUInt16LE(AF_INET, 0);
    packet.copy(to, 4, TARGET_AT, TARGET_AT + 4);
    sendto(descriptor, packet, packet.byteLength, 0, to, ADDRESS_BYTES);
  }
}
