/** Writes IP packets with a TCP segment, a datagram or an ICMP error. No I/O. */

import { IPPROTO_TCP, IPPROTO_UDP, TCP_ACK } from "../../shared/linux/kernel-constants.ts";
import { ETHERNET_BYTES, type IpPacket, MAC_BYTES, type Segment, TCP_BYTES, TcpOption } from "./frames.ts";

const IPV4_BYTES = 20;
const DONT_FRAGMENT = 0x4000;
const HOPS = 64;
const [IPPROTO_ICMP, IPPROTO_ICMPV6] = [1, 58];
const NOTHING = Buffer.alloc(0);

/** The addresses have 4 or 16 bytes. */
export interface Way {
  readonly from: Buffer;
  readonly to: Buffer;
  readonly fromPort: number;
  readonly toPort: number;
}

export interface SegmentFields {
  /** Sequence numbers are taken modulo 2^32. */
  readonly sequence: number;
  readonly acknowledged: number;
  readonly flags: number;
  readonly window: number;
  /** Their length must be a multiple of four. */
  readonly options?: readonly number[];
  readonly data?: Buffer;
}

export function tcpPacket(way: Way, fields: SegmentFields): Buffer {
  const { data = NOTHING, options = [] } = fields;
  const segment = Buffer.concat([portsOf(way), Buffer.alloc(TCP_BYTES - 4), Buffer.from(options), data]);
  segment.writeUInt32BE(fields.sequence >>> 0, 4);
  segment.writeUInt32BE(fields.acknowledged >>> 0, 8);
  segment.set([((TCP_BYTES + options.length) / 4) << 4, fields.flags], 12);
  segment.writeUInt16BE(fields.window, 14);
  segment.writeUInt16BE(checksumOf(pseudoHeaderOf(way, IPPROTO_TCP, segment), segment), 16);
  return ipPacket(way, IPPROTO_TCP, segment);
}

export function udpPacket(way: Way, data: Buffer): Buffer {
  const datagram = Buffer.concat([portsOf(way), Buffer.from([...half(8 + data.byteLength), 0, 0]), data]);
  // In UDP, 0 would say that there is no checksum.
  datagram.writeUInt16BE(checksumOf(pseudoHeaderOf(way, IPPROTO_UDP, datagram), datagram) || 0xffff, 6);
  return ipPacket(way, IPPROTO_UDP, datagram);
}

/** The codes of "destination unreachable" in ICMP and in ICMPv6. Linux takes each of them for final. */
const UNREACHABLE = { port: [3, 4], network: [6, 0], host: [13, 3] } as const;

/** Returns the error with which the destination of a TCP segment or a datagram refuses it. */
export function unreachablePacket(
  refused: Way & { readonly protocol: number; readonly sequence: number },
  what: keyof typeof UNREACHABLE,
): Buffer {
  const [back, isIpv6] = [{ from: refused.to, to: refused.from }, refused.to.byteLength > 4];
  const start = Buffer.concat([portsOf(refused), Buffer.from(bigEndian(refused.sequence))]);
  const header = Buffer.from([isIpv6 ? 1 : 3, UNREACHABLE[what][isIpv6 ? 1 : 0], 0, 0, 0, 0, 0, 0]);
  const message = Buffer.concat([header, ipPacket(refused, refused.protocol, start)]);
  message.writeUInt16BE(
    checksumOf(isIpv6 ? pseudoHeaderOf(back, IPPROTO_ICMPV6, message) : NOTHING, message),
    2,
  );
  return ipPacket(back, isIpv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP, message);
}

/**
 * Returns a frame that acknowledges a segment. It goes back to the MAC address that the segment came from, and so
 * through the same gateway. It repeats the timestamp that the peer has seen last, so the peer accepts later ones.
 */
export function acknowledgementOf(
  frame: Buffer,
  { from, to }: IpPacket,
  { acknowledged, fromPort, timestamps, toPort }: Segment,
  { nextSequence, window }: { readonly nextSequence: number; readonly window: number },
): Buffer {
  const { nothing, timestamps: kind } = TcpOption;
  const options = timestamps
    ? [nothing, nothing, kind, 10, ...timestamps.toReversed().flatMap(bigEndian)]
    : [];
  return Buffer.concat([
    frame.subarray(MAC_BYTES, 2 * MAC_BYTES),
    frame.subarray(0, MAC_BYTES),
    frame.subarray(2 * MAC_BYTES, ETHERNET_BYTES),
    tcpPacket(
      { from: to, to: from, fromPort: toPort, toPort: fromPort },
      { sequence: acknowledged, acknowledged: nextSequence, flags: TCP_ACK, window, options },
    ),
  ]);
}

type Addresses = Pick<Way, "from" | "to">;

const half = (value: number): number[] => [(value >> 8) & 0xff, value & 0xff];
const bigEndian = (value: number): number[] => [...half(value >> 16), ...half(value)];
const portsOf = ({ fromPort, toPort }: Way): Buffer => Buffer.from([...half(fromPort), ...half(toPort)]);

const pseudoHeaderOf = ({ from, to }: Addresses, protocol: number, body: Buffer): Buffer =>
  Buffer.concat([from, to, Buffer.from([0, protocol, ...half(body.byteLength)])]);

function ipPacket({ from, to }: Addresses, protocol: number, body: Buffer): Buffer {
  if (from.byteLength > 4)
    return Buffer.concat([
      Buffer.from([0x60, 0, 0, 0, ...half(body.byteLength), protocol, HOPS]),
      from,
      to,
      body,
    ]);
  const start = [
    0x45,
    0,
    ...half(IPV4_BYTES + body.byteLength),
    0,
    0,
    ...half(DONT_FRAGMENT),
    HOPS,
    protocol,
    0,
    0,
  ];
  const header = Buffer.concat([Buffer.from(start), from, to]);
  header.writeUInt16BE(checksumOf(header), 10);
  return Buffer.concat([header, body]);
}

/** Returns the Internet checksum (RFC 1071). Only the last part may have an odd length. */
function checksumOf(...parts: readonly Buffer[]): number {
  let sum = 0;
  for (const part of parts)
    for (let at = 0; at < part.byteLength; at += 2) sum += 256 * (part[at] ?? 0) + (part[at + 1] ?? 0);
  return 0xffff - (sum % 0xffff || 0xffff);
}
