/** Reads the headers of Ethernet frames. No I/O. */

import { ETHERTYPE_IPV4, ETHERTYPE_IPV6, IPPROTO_TCP } from "../../shared/linux/kernel-constants.ts";

export const MAC_BYTES = 6;
export const ETHERNET_BYTES = 14;
const IPV4_BYTES = 20;
const IPV6_BYTES = 40;
export const TCP_BYTES = 20;
const FRAGMENT_BITS = 0x3fff;
export const TcpOption = { end: 0, nothing: 1, segmentBytes: 2, scale: 3, sack: 4, timestamps: 8 } as const;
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
  for (let at = 0; at + TIMESTAMPS_BYTES <= options.byteLength && options[at] !== TcpOption.end;) {
    if (options[at] === TcpOption.timestamps)
      return [options.readUInt32BE(at + 2), options.readUInt32BE(at + 6)];
    at += options[at] === TcpOption.nothing ? 1 : Math.max(2, options.readUInt8(at + 1));
  }
  return undefined;
}
