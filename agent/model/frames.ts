/** Reads the headers of Ethernet frames, and writes TCP segments without data. No I/O. */

import { ETHERTYPE_IPV4, ETHERTYPE_IPV6, IPPROTO_TCP, TCP_ACK } from "../../shared/linux/kernel-constants.ts";

const MAC_BYTES = 6;
const ETHERNET_BYTES = 14;
const IPV4_BYTES = 20;
const IPV6_BYTES = 40;
const TCP_BYTES = 20;
const FRAGMENT_BITS = 0x3fff;
const DONT_FRAGMENT = 0x4000;
const HOPS = 64;
const Option = { end: 0, nothing: 1, timestamps: 8 } as const;
const TIMESTAMPS_BYTES = 10;

export interface IpPacket {
  /** The addresses have 4 or 16 bytes. */
  readonly from: Buffer;
  readonly to: Buffer;
  /** This is undefined for a fragment of IPv4, whose body may have no header. */
  readonly protocol: number | undefined;
  readonly body: Buffer;
}

export interface Segment {
  readonly fromPort: number;
  readonly toPort: number;
  readonly sequence: number;
  readonly acknowledged: number;
  readonly flags: number;
  readonly dataBytes: number;
  /** The sender's clock, and the last value that it has seen of the receiver's (RFC 7323). */
  readonly timestamps: readonly [own: number, echoed: number] | undefined;
}

/** Returns undefined for a frame that is too short, or has another protocol, such as ARP. */
export function ipPacketOf(frame: Buffer): IpPacket | undefined {
  const ip = frame.subarray(ETHERNET_BYTES);
  if (ip.byteLength < IPV4_BYTES) return undefined;
  const type = frame.readUInt16BE(2 * MAC_BYTES);
  // Frames may be padded, so the length comes from the IP header.
  if (type === ETHERTYPE_IPV4)
    return {
      from: ip.subarray(12, 16),
      to: ip.subarray(16, 20),
      protocol: (ip.readUInt16BE(6) & FRAGMENT_BITS) === 0 ? ip.readUInt8(9) : undefined,
      body: ip.subarray(4 * (ip.readUInt8(0) & 0x0f), ip.readUInt16BE(2)),
    };
  if (type !== ETHERTYPE_IPV6 || ip.byteLength < IPV6_BYTES) return undefined;
  return {
    from: ip.subarray(8, 24),
    to: ip.subarray(24, 40),
    protocol: ip.readUInt8(6),
    body: ip.subarray(IPV6_BYTES, IPV6_BYTES + ip.readUInt16BE(4)),
  };
}

/** Returns undefined unless the packet has a complete TCP header. */
export function segmentOf({ body, protocol }: IpPacket): Segment | undefined {
  if (protocol !== IPPROTO_TCP || body.byteLength < TCP_BYTES) return undefined;
  const headerBytes = 4 * (body.readUInt8(12) >> 4);
  if (headerBytes < TCP_BYTES || headerBytes > body.byteLength) return undefined;
  return {
    fromPort: body.readUInt16BE(0),
    toPort: body.readUInt16BE(2),
    sequence: body.readUInt32BE(4),
    acknowledged: body.readUInt32BE(8),
    flags: body.readUInt8(13),
    dataBytes: body.byteLength - headerBytes,
    timestamps: timestampsIn(body.subarray(TCP_BYTES, headerBytes)),
  };
}

function timestampsIn(options: Buffer): Segment["timestamps"] {
  for (let at = 0; at + TIMESTAMPS_BYTES <= options.byteLength && options[at] !== Option.end;) {
    if (options[at] === Option.timestamps)
      return [options.readUInt32BE(at + 2), options.readUInt32BE(at + 6)];
    at += options[at] === Option.nothing ? 1 : Math.max(2, options.readUInt8(at + 1));
  }
  return undefined;
}

/**
 * Returns a frame that acknowledges a segment. It goes back to the MAC address that the segment came from, and so
 * through the same gateway. It repeats the timestamp that the peer has seen last, so the peer accepts later ones.
 */
export function acknowledgementOf(
  frame: Buffer,
  { from, to }: IpPacket,
  segment: Segment,
  { nextSequence, window }: { readonly nextSequence: number; readonly window: number },
): Buffer {
  const tcp = Buffer.alloc(TCP_BYTES + (segment.timestamps === undefined ? 0 : 2 + TIMESTAMPS_BYTES));
  tcp.writeUInt16BE(segment.toPort, 0);
  tcp.writeUInt16BE(segment.fromPort, 2);
  tcp.writeUInt32BE(segment.acknowledged, 4);
  tcp.writeUInt32BE(nextSequence, 8);
  tcp.set([(tcp.byteLength / 4) << 4, TCP_ACK], 12);
  tcp.writeUInt16BE(window, 14);
  if (segment.timestamps !== undefined) {
    tcp.set([Option.nothing, Option.nothing, Option.timestamps, TIMESTAMPS_BYTES], TCP_BYTES);
    tcp.writeUInt32BE(segment.timestamps[1], TCP_BYTES + 4);
    tcp.writeUInt32BE(segment.timestamps[0], TCP_BYTES + 8);
  }
  tcp.writeUInt16BE(checksumOf(to, from, Buffer.from([0, IPPROTO_TCP, 0, tcp.byteLength]), tcp), 16);
  return Buffer.concat([
    frame.subarray(MAC_BYTES, 2 * MAC_BYTES),
    frame.subarray(0, MAC_BYTES),
    frame.subarray(2 * MAC_BYTES, ETHERNET_BYTES),
    ipHeaderOf(to, from, tcp.byteLength),
    tcp,
  ]);
}

function ipHeaderOf(from: Buffer, to: Buffer, tcpBytes: number): Buffer {
  if (from.byteLength > 4)
    return Buffer.concat([Buffer.from([0x60, 0, 0, 0, 0, tcpBytes, IPPROTO_TCP, HOPS]), from, to]);
  const start = [0x45, 0, 0, IPV4_BYTES + tcpBytes, 0, 0, DONT_FRAGMENT >> 8, 0, HOPS, IPPROTO_TCP, 0, 0];
  const header = Buffer.concat([Buffer.from(start), from, to]);
  header.writeUInt16BE(checksumOf(header), 10);
  return header;
}

/** Returns the Internet checksum (RFC 1071) of parts whose lengths are even. */
export function checksumOf(...parts: readonly Buffer[]): number {
  let sum = 0;
  for (const part of parts) for (let at = 0; at < part.byteLength; at += 2) sum += part.readUInt16BE(at);
  return 0xffff - (sum % 0xffff || 0xffff);
}
