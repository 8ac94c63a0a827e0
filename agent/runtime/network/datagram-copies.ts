/**
 * Removes duplicates of datagrams that were captured at two places on their way. TCP discards duplicates
 * itself, but UDP does not. Pure. Packets have the form in which packet sockets return them: a struct
 * virtio_net_hdr and an Ethernet frame.
 */

import { ETHERTYPE_IPV4, ETHERTYPE_IPV6, IPPROTO_UDP } from "../../../shared/linux/kernel-constants.ts";
import { VNET_HEADER_BYTES } from "../../native/packet-socket.ts";

const ETHERNET_BYTES = 14;
const ETHERTYPE_AT = VNET_HEADER_BYTES + 12;
const IP_AT = VNET_HEADER_BYTES + ETHERNET_BYTES;
const MIN_IP_BYTES = 20;
const IPV6_BYTES = 40;
const FRAGMENT_OFFSET = 0x1fff;
const CHECKSUM_AT = 6;
const CHECKSUM_BYTES = 2;

/**
 * Returns a text that is the same for all copies of a datagram, or undefined for other packets. It leaves out
 * the checksum, which may be left to the hardware at one place and be there at another.
 */
function fingerprintOf(packet: Buffer): string | undefined {
  if (packet.byteLength < IP_AT + MIN_IP_BYTES) return undefined;
  const type = packet.readUInt16BE(ETHERTYPE_AT);
  if (type === ETHERTYPE_IPV6) return ipv6FingerprintOf(packet.subarray(IP_AT));
  return type === ETHERTYPE_IPV4 ? ipv4FingerprintOf(packet.subarray(IP_AT)) : undefined;
}

function ipv6FingerprintOf(head: Buffer): string | undefined {
  if (head.readUInt8(6) !== IPPROTO_UDP) return undefined;
  const datagram = Buffer.from(head.subarray(0, IPV6_BYTES + head.readUInt16BE(4)));
  datagram.subarray(IPV6_BYTES + CHECKSUM_AT, IPV6_BYTES + CHECKSUM_AT + CHECKSUM_BYTES).fill(0);
  return datagram.toString("latin1");
}

function ipv4FingerprintOf(head: Buffer): string | undefined {
  if (head.readUInt8(9) !== IPPROTO_UDP) return undefined;
  // Frames may be padded, so the length comes from the IP header.
  const datagram = Buffer.from(head.subarray(0, head.readUInt16BE(2)));
  const checksumAt = 4 * (head.readUInt8(0) & 0x0f) + CHECKSUM_AT;
  // The datagram may be too short for a checksum: anybody who reaches the container can send one.
  if ((head.readUInt16BE(6) & FRAGMENT_OFFSET) === 0)
    datagram.subarray(checksumAt, checksumAt + CHECKSUM_BYTES).fill(0);
  return datagram.toString("latin1");
}

/**
 * Returns the packets without those that have a copy among `others`. Each copy removes one packet: of two
 * equal packets and one copy, one packet is left.
 */
export function withoutCopies(packets: readonly Buffer[], others: Iterable<Buffer>): Buffer[] {
  const counts = new Map<string, number>();
  for (const other of others) {
    const fingerprint = fingerprintOf(other);
    if (fingerprint !== undefined) counts.set(fingerprint, (counts.get(fingerprint) ?? 0) + 1);
  }
  if (counts.size === 0) return [...packets];
  return packets.filter((packet) => {
    const fingerprint = fingerprintOf(packet);
    const count = (fingerprint === undefined ? undefined : counts.get(fingerprint)) ?? 0;
    if (fingerprint === undefined || count === 0) return true;
    counts.set(fingerprint, count - 1);
    return false;
  });
}
