/** Packet sockets (packet(7)): they capture Ethernet frames on an interface and send frames on one. */

import { close } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import {
  BPF_INSTRUCTION_BYTES,
  ETHERTYPE_IPV4,
  ETHERTYPE_IPV6,
  IPPROTO_TCP,
  IPPROTO_UDP,
  MSG_DONTWAIT,
  SOCK_CLOEXEC,
  SOCK_RAW,
  SOL_SOCKET,
  TCP_ACK,
  TCP_SYN,
} from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load("libc.so.6");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const bind = libc.func("int bind(int fd, const void *address, uint32_t length)");
const setsockopt = libc.func(
  "int setsockopt(int fd, int level, int name, const void *value, uint32_t length)",
);
const recvfrom = libc.func(
  "intptr_t recvfrom(int fd, _Out_ uint8_t *buffer, size_t length, int flags, _Out_ uint8_t *address, _Inout_ uint32_t *address_length)",
);
const sendto = libc.func(
  "intptr_t sendto(int fd, const void *buffer, size_t length, int flags, const void *address, uint32_t address_length)",
);

const AF_PACKET = 17;
/** All protocols, in network byte order as the kernel expects it here. */
const ETH_P_ALL = 0x0300;
const SOL_PACKET = 263;
const SO_ATTACH_FILTER = 26;
const SO_RCVBUFFORCE = 33;
const PACKET_VNET_HDR = 15;
const MSG_TRUNC = 0x20;
const ADDRESS_BYTES = 20;
/** Offset of sll_pkttype in struct sockaddr_ll. */
const PACKET_TYPE_AT = 10;
const MAC_BYTES = 6;
/**
 * Size of struct virtio_net_hdr. It describes checksums and segments that were left to the hardware; the
 * socket passes it on unchanged.
 */
export const VNET_HEADER_BYTES = 10;
/** Size of the largest segment that a kernel passes on in one piece, with its headers. */
export const FRAME_BYTES = VNET_HEADER_BYTES + 128 + 65_536;
/**
 * Buffer for packets that wait for a container, as the kernel counts them. If more arrive in a blackout, the
 * rest is lost, as on any full link.
 */
export const HOLD_BYTES = 16 * 1024 * 1024;
/**
 * Older packets are dropped: no network delivers them any more (RFC 1122 limits a segment's life to two
 * minutes), and nobody waits for an answer to them.
 */
export const LONGEST_HOLD_MS = 60_000;

/** A watcher takes at most this many frames in a row, so that a flood cannot occupy the agent. */
export const FRAMES_AT_A_TIME = 256;

/** The types of IPv4 and IPv6 frames that one host returns to another. IEEE 802 has left these two for local use. */
export const RETURNED_TYPES: readonly number[] = [0x88b5, 0x88b6];

export interface HeardPacket {
  /** A struct virtio_net_hdr, followed by the Ethernet frame. */
  readonly packet: Buffer;
  /** This host has sent the frame out on the interface. */
  readonly isOutgoing: boolean;
}

/** One instruction of a classic BPF program (linux/filter.h). */
type Instruction = readonly [code: number, ifTrue: number, ifFalse: number, value: number];
/** Size of struct sock_fprog, which precedes its program. */
const FPROG_BYTES = 16;
const LOAD_WORD = 0x20;
const LOAD_HALF = 0x28;
const LOAD_BYTE = 0x30;
const AND = 0x54;
const JUMP_EQUAL = 0x15;
const RETURN = 0x06;
const WHOLE = 0xffff_ffff;
/**
 * Offset that makes a filter load the frame's direction (linux/if_packet.h) and not a part of the frame:
 * SKF_AD_PKTTYPE.
 */
const WAY = 0xffff_f004;
const OUTGOING = 4;
const ETHERTYPE_AT = 12;
/** Offset of the IPv4 protocol number, counted from the start of the Ethernet header. */
const PROTOCOL_AT = 23;
/** Offset of the TCP flags behind an IPv4 header without options. */
const TCP_FLAGS_AT = 47;
/** Offsets of the protocol number and the TCP flags in IPv6 without extension headers. */
const NEXT_HEADER_AT = 20;
const TCP6_FLAGS_AT = 67;
const TCP_PUSH = 0x08;
const IPPROTO_IGMP = 2;
const IPPROTO_ICMPV6 = 58;
const ICMPV6_TYPE_AT = 54;
const ICMPV6_ECHO_REQUEST = 128;

/** A condition for a field of the frame: it must have this value or, with `isNot`, must not have it. */
interface Condition {
  readonly load: number;
  readonly at: number;
  /** Only these bits are compared. */
  readonly mask?: number;
  readonly value: number;
  readonly isNot?: boolean;
}

/**
 * Which frames to capture: all for an address, only UDP, only TCP, only the first packets of new TCP connections,
 * only those that come in on the interface, or only those that another host returns.
 */
export type Heard = "all" | "datagrams" | "segments" | "connections" | "incoming" | "returned";

const IPV4: Condition = { load: LOAD_HALF, at: ETHERTYPE_AT, value: ETHERTYPE_IPV4 };
const IPV6: Condition = { load: LOAD_HALF, at: ETHERTYPE_AT, value: ETHERTYPE_IPV6 };
const byteIs = (at: number, value: number): Condition => ({ load: LOAD_BYTE, at, value });
const isSyn = (at: number): Condition => ({ load: LOAD_BYTE, at, mask: TCP_SYN | TCP_ACK, value: TCP_SYN });

const byteIsNot = (at: number, value: number): Condition => ({ ...byteIs(at, value), isNot: true });
/** The last segment of each write has the flag PSH. Acknowledgements and keepalive probes do not. */
const isSynOrPush = (at: number): Condition => ({ ...byteIsNot(at, 0), mask: TCP_SYN | TCP_PUSH });
const INCOMING: Condition = { load: LOAD_WORD, at: WAY, value: OUTGOING, isNot: true };

/** Matches the frames that programs cause, as opposed to those that a kernel sends by itself. */
const WORK: readonly (readonly Condition[])[] = [
  [IPV4, byteIs(PROTOCOL_AT, IPPROTO_TCP), isSynOrPush(TCP_FLAGS_AT)],
  [IPV4, byteIsNot(PROTOCOL_AT, IPPROTO_TCP), byteIsNot(PROTOCOL_AT, IPPROTO_IGMP)],
  [IPV6, byteIs(NEXT_HEADER_AT, IPPROTO_TCP), isSynOrPush(TCP6_FLAGS_AT)],
  [IPV6, byteIs(NEXT_HEADER_AT, IPPROTO_ICMPV6), byteIs(ICMPV6_TYPE_AT, ICMPV6_ECHO_REQUEST)],
  // Next header 0 (hop-by-hop options) is left out, because multicast listener reports use it.
  [IPV6, ...[0, IPPROTO_TCP, IPPROTO_ICMPV6].map((header) => byteIsNot(NEXT_HEADER_AT, header))],
];

/** A frame is captured if it meets all conditions of one list. */
const ALTERNATIVES: Record<Heard, readonly (readonly Condition[])[]> = {
  all: [[]],
  datagrams: [
    [IPV4, byteIs(PROTOCOL_AT, IPPROTO_UDP)],
    [IPV6, byteIs(NEXT_HEADER_AT, IPPROTO_UDP)],
  ],
  segments: [
    [IPV4, byteIs(PROTOCOL_AT, IPPROTO_TCP)],
    [IPV6, byteIs(NEXT_HEADER_AT, IPPROTO_TCP)],
  ],
  connections: [
    [IPV4, byteIs(PROTOCOL_AT, IPPROTO_TCP), isSyn(TCP_FLAGS_AT)],
    [IPV6, byteIs(NEXT_HEADER_AT, IPPROTO_TCP), isSyn(TCP6_FLAGS_AT)],
  ],
  incoming: [[INCOMING]],
  returned: RETURNED_TYPES.map((value) => [INCOMING, { load: LOAD_HALF, at: ETHERTYPE_AT, value }]),
};

/** Accepts a frame that meets all conditions. For any other, it goes on with the instruction after its last. */
function acceptIf(conditions: readonly Condition[]): Instruction[] {
  let program: Instruction[] = [[RETURN, 0, 0, WHOLE]];
  for (const { load, at, mask, value, isNot = false } of conditions.toReversed()) {
    const beyond = program.length;
    program = [
      [load, 0, 0, at],
      ...(mask === undefined ? [] : [[AND, 0, 0, mask] as const]),
      isNot ? [JUMP_EQUAL, beyond, 0, value] : [JUMP_EQUAL, 0, beyond, value],
      ...program,
    ];
  }
  return program;
}

/** A container's MAC addresses in all its networks begin with 02 or 06, and have the same last three bytes. */
const FIRST_BYTE_MASK = 0xfb;
const TAIL_MASK = 0xff_ffff;

/** Whether an Ethernet frame is for the container with this MAC address, in any of its networks. */
export const isFrameFor = (mac: Buffer, frame: Buffer): boolean =>
  frame.byteLength >= MAC_BYTES &&
  (frame.readUInt8(0) & FIRST_BYTE_MASK) === mac.readUInt8(0) &&
  (frame.readUInt32BE(2) & TAIL_MASK) === (mac.readUInt32BE(2) & TAIL_MASK);

const addressedTo = (mac: Buffer): Condition[] => [
  { load: LOAD_WORD, at: 2, mask: TAIL_MASK, value: mac.readUInt32BE(2) & TAIL_MASK },
  { load: LOAD_BYTE, at: 0, mask: FIRST_BYTE_MASK, value: mac.readUInt8(0) },
];

/** All sockets read into this buffer, because a host with many sleepers has hundreds of them. */
const received = Buffer.alloc(FRAME_BYTES);

/** Captures frames of one interface, from the first call of `hear` on, and keeps them until they are taken. */
export class PacketSocket implements Disposable {
  readonly #descriptor: number;
  readonly #interface: Buffer;
  readonly #from = Buffer.alloc(ADDRESS_BYTES);
  #poll: ReturnType<typeof koffi.node.poll> | undefined;

  private constructor(descriptor: number, interfaceIndex: number) {
    this.#descriptor = descriptor;
    this.#interface = linkAddress(interfaceIndex);
  }

  /**
   * Opens a socket that captures nothing yet.
   * @param bytes Size of its buffer. The kernel counts some hundred bytes more for each frame.
   */
  static open(interfaceIndex: number, bytes: number): PacketSocket {
    const descriptor = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
    if (descriptor < 0) throw failed("socket(AF_PACKET)");
    using opened = new DisposableStack();
    const packets = opened.use(new PacketSocket(descriptor, interfaceIndex));
    packets.#set(SOL_PACKET, PACKET_VNET_HDR, number(1));
    packets.#set(SOL_SOCKET, SO_RCVBUFFORCE, number(bytes));
    packets.hearNothing();
    if (bind(descriptor, packets.#interface, ADDRESS_BYTES) !== 0) throw failed("bind(AF_PACKET)");
    opened.move();
    return packets;
  }

  /**
   * Captures frames for the container with this hardware address, in any of its networks.
   * @param mac The address, 6 bytes.
   */
  hear(mac: Buffer, what: Heard = "all"): void {
    this.#accept(ALTERNATIVES[what].map((one) => [...addressedTo(mac), ...one]));
  }

  /** On the host's end of a container's link, captures the WORK frames that it sends or that are unicast to it. */
  hearWork(mac: Buffer): void {
    this.#accept([[INCOMING], addressedTo(mac)].flatMap((way) => WORK.map((one) => [...way, ...one])));
  }

  #accept(alternatives: readonly (readonly Condition[])[]): void {
    this.#filter([...alternatives.flatMap(acceptIf), [RETURN, 0, 0, 0]]);
  }

  /** Calls `readable` from the event loop whenever there is a frame to take. This takes no thread. */
  watch(readable: () => void): void {
    this.unwatch();
    this.#poll = koffi.node.poll(this.#descriptor, { readable: true }, readable);
    this.#poll.unref();
  }

  unwatch(): void {
    this.#poll?.close();
    this.#poll = undefined;
  }

  /** Stops capturing. Frames captured before can still be taken. */
  hearNothing(): void {
    this.#accept([]);
  }

  /** Sends a frame on the socket's own interface. Returns whether the interface was up. */
  send(frame: Buffer): boolean {
    const message = Buffer.concat([Buffer.alloc(VNET_HEADER_BYTES), frame]);
    if (this.#put(message, this.#interface)) return true;
    if (koffi.errno() === constants.errno.ENETDOWN) return false;
    throw failed("sendto(AF_PACKET)");
  }

  /** Returns the frames captured so far, or the first `most` of them. */
  take(most = Infinity): HeardPacket[] {
    const heard: HeardPacket[] = [];
    for (let frame; heard.length < most && (frame = this.#next()) !== undefined;)
      if (frame.byteLength > 0)
        heard.push({
          packet: Buffer.from(frame),
          isOutgoing: this.#from.readUInt8(PACKET_TYPE_AT) === OUTGOING,
        });
    return heard;
  }

  /**
   * Sends a frame that a socket of this kind has captured on another interface. Returns whether the interface
   * accepted it.
   */
  putOn(interfaceIndex: number, frame: Buffer): boolean {
    return this.#put(frame, linkAddress(interfaceIndex));
  }

  /**
   * Returns the next frame, or undefined when there is none. An empty buffer stands for a frame that cannot
   * be passed on; it is lost, as can happen on a wire.
   */
  #next(): Buffer | undefined {
    const flags = MSG_DONTWAIT | MSG_TRUNC;
    const bytes = Number(
      recvfrom(this.#descriptor, received, FRAME_BYTES, flags, this.#from, [ADDRESS_BYTES]),
    );
    if (bytes >= 0) return received.subarray(0, bytes <= FRAME_BYTES ? bytes : 0);
    const errno = koffi.errno();
    if (errno === constants.errno.EAGAIN) return undefined;
    // EINVAL: the frame is of a kind that the header cannot describe. ENETDOWN: reported once after the
    // interface was down for a moment.
    if (errno === constants.errno.EINVAL || errno === constants.errno.ENETDOWN)
      return received.subarray(0, 0);
    throw failed("recvfrom(AF_PACKET)");
  }

  #put(message: Buffer, to: Buffer): boolean {
    return Number(sendto(this.#descriptor, message, message.byteLength, 0, to, ADDRESS_BYTES)) >= 0;
  }

  #filter(program: readonly Instruction[]): void {
    // The program and the pointer to it share one buffer, so that it is not garbage collected while the
    // kernel reads it.
    const whole = Buffer.alloc(FPROG_BYTES + program.length * BPF_INSTRUCTION_BYTES);
    whole.writeUInt16LE(program.length, 0);
    whole.writeBigUInt64LE(BigInt(koffi.address(whole)) + BigInt(FPROG_BYTES), 8);
    for (const [number, [operation, ifTrue, ifFalse, value]] of program.entries()) {
      const at = FPROG_BYTES + number * BPF_INSTRUCTION_BYTES;
      whole.writeUInt16LE(operation, at);
      whole.writeUInt8(ifTrue, at + 2);
      whole.writeUInt8(ifFalse, at + 3);
      whole.writeUInt32LE(value, at + 4);
    }
    this.#set(SOL_SOCKET, SO_ATTACH_FILTER, whole.subarray(0, FPROG_BYTES));
  }

  #set(level: number, name: number, value: Buffer): void {
    if (setsockopt(this.#descriptor, level, name, value, value.byteLength) !== 0)
      throw failed("setsockopt(AF_PACKET)");
  }

  [Symbol.dispose](): void {
    this.unwatch();
    // Close on another thread: it takes the kernel some tens of milliseconds, until no CPU uses the socket
    // any more.
    close(this.#descriptor);
  }
}

/** struct sockaddr_ll, for all protocols. */
function linkAddress(interfaceIndex: number): Buffer {
  const address = Buffer.alloc(ADDRESS_BYTES);
  address.writeUInt16LE(AF_PACKET, 0);
  address.writeUInt16LE(ETH_P_ALL, 2);
  address.writeInt32LE(interfaceIndex, 4);
  address.writeUInt8(MAC_BYTES, 11);
  return address;
}

function number(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}
