/** Converts addresses of the container network to the bytes that a frame has. No I/O. */

import { withoutPrefix } from "../../shared/net/ipv4.ts";

/** @param address IPv4, with or without prefix length */
export const addressBytes = (address: string): Buffer =>
  Buffer.from(withoutPrefix(address).split(".").map(Number));

/** @param mac such as "02:57:0a:50:00:02" */
export const macBytes = (mac: string): Buffer => Buffer.from(mac.replaceAll(":", ""), "hex");

const IPV4_MAPPED = Buffer.from("00000000000000000000ffff", "hex");

/** An IPv6 socket that speaks IPv4 reports its addresses in a mapped form. This returns their four bytes. */
export const withoutMapping = (address: Buffer): Buffer =>
  IPV4_MAPPED.equals(address.subarray(0, IPV4_MAPPED.byteLength))
    ? address.subarray(IPV4_MAPPED.byteLength)
    : address;

export const withMapping = (address: Buffer): Buffer =>
  address.byteLength === 4 ? Buffer.concat([IPV4_MAPPED, address]) : address;

const BROADCAST = Buffer.alloc(6, 0xff);
/** The type of an ARP frame, then Ethernet, IPv4, the lengths of their addresses, and the code of a request. */
const ARP_REQUEST = Buffer.from([0x08, 0x06, 0, 1, 0x08, 0, 6, 4, 0, 1]);

/** Returns a gratuitous ARP, which tells switches and neighbours where an address is. */
export function announcementOf(address: string, mac: string): Buffer {
  const [ip, hardware] = [addressBytes(address), macBytes(mac)];
  return Buffer.concat([BROADCAST, hardware, ARP_REQUEST, hardware, ip, BROADCAST, ip]);
}

/** @param address IPv6 in hexadecimal groups, with or without prefix length */
export function addressBytes6(address: string): Buffer {
  const [head = "", tail = ""] = withoutPrefix(address)
    .split("::")
    .map((half) =>
      half
        .split(":")
        .map((group) => group.padStart(4, "0"))
        .join(""),
    );
  return Buffer.from(head.padEnd(32 - tail.length, "0") + tail, "hex");
}

/** Writes an IPv6 address as one number, for a field that nft has no name for. */
export const hexOf6 = (address: string): string => `0x${addressBytes6(address).toString("hex")}`;

/** Returns the multicast group in which neighbours ask for an IPv6 address. */
export const solicitedNodeOf = (address: string): string =>
  addressBytes6(address).toString("hex", 13).replace(/^../, "ff02::1:ff$&:");

const ALL_NODES = "ff02::1";
const ICMPV6 = 58;

/** Returns an unsolicited neighbour advertisement, which is the gratuitous ARP of IPv6. */
export function announcementOf6(address: string, mac: string): Buffer {
  const [ip, hardware, to] = [addressBytes6(address), macBytes(mac), addressBytes6(ALL_NODES)];
  // Its type, a place for the checksum, the flag "override", the target, and an option with the MAC address.
  const message = Buffer.concat([
    Buffer.from([136, 0, 0, 0, 0x20, 0, 0, 0]),
    ip,
    Buffer.from([2, 1]),
    hardware,
  ]);
  const summed = Buffer.concat([ip, to, Buffer.from([0, message.length, 0, ICMPV6]), message]);
  let sum = 0;
  for (let at = 0; at < summed.length; at += 2) sum += summed.readUInt16BE(at);
  message.writeUInt16BE(0xffff - (sum % 0xffff || 0xffff), 2);
  const header = Buffer.from([0x86, 0xdd, 0x60, 0, 0, 0, 0, message.length, ICMPV6, 255]);
  return Buffer.concat([macBytes("33:33:00:00:00:01"), hardware, header, ip, to, message]);
}
