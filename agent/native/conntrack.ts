/**
 * Reads and writes the kernel's conntrack table, for TCP and UDP over IPv4. The `conntrack` program cannot restore NAT
 * state, and starting it would add to a container's blackout.
 */

import { closeSync } from "node:fs";
import { constants } from "node:os";

import { GodwitError } from "../../shared/error.ts";
import {
  AF_INET,
  IPPROTO_TCP,
  IPPROTO_UDP,
  NETLINK_NETFILTER,
  NLMSG_DONE,
  NLMSG_ERROR,
} from "../../shared/linux/kernel-constants.ts";
import {
  acknowledgement,
  attribute,
  attributesOf,
  bigEndian,
  message,
  messagesOf,
  nested,
  NLM_F_ACK,
  NLM_F_CREATE,
} from "./netlink-message.ts";
import { openNetlink, openNetlinkIn, receiveNetlink, sendNetlink } from "./netlink-socket.ts";

/** The ends of a flow in one direction. Addresses are numbers. */
export interface Tuple {
  readonly from: number;
  readonly fromPort: number;
  readonly to: number;
  readonly toPort: number;
}

/** A TCP connection, or the UDP datagrams between two ports. */
export interface Flow {
  readonly protocol: number;
  /** The tuples of the first packet and of replies. They mirror each other unless the flow has NAT. */
  readonly original: Tuple;
  readonly reply: Tuple;
  readonly mark: number;
  readonly timeoutSeconds: number;
  readonly status: number;
  /** 0 for UDP. */
  readonly tcpState: number;
}

/** The states of a TCP flow (linux/netfilter/nf_conntrack_tcp.h). The FIN of a flow in `closeWait` is acknowledged. */
export const FlowState = {
  synSent: 1,
  synReceived: 2,
  established: 3,
  finWait: 4,
  closeWait: 5,
  lastAck: 6,
  timeWait: 7,
  reset: 8,
} as const;

/** Whether a flow is TCP, and has not ended in both directions. */
export const isLive = (tcpState: number): boolean =>
  tcpState >= FlowState.synSent && tcpState <= FlowState.lastAck;

/** From linux/netfilter/nfnetlink_conntrack.h and nf_conntrack_common.h. */
const Message = { new: 0x100, get: 0x101, delete: 0x102 } as const;
const Attribute = {
  original: 1,
  reply: 2,
  status: 3,
  protocolInfo: 4,
  sourceNat: 6,
  timeout: 7,
  mark: 8,
  destinationNat: 13,
} as const;
const SEEN_REPLY_AND_ASSURED = 0x6;
const CONFIRMED = 0x8;
/** Makes conntrack accept any sequence number, because the TCP windows are not moved. */
const TCP_BE_LIBERAL = Buffer.from([0x08, 0x08]);
const NLM_F_DUMP = 0x300;
const NLM_F_EXCL = 0x200;
/** struct nfgenmsg. */
const FAMILY = Buffer.from([AF_INET, 0, 0, 0]);
const DATAGRAM_BYTES = 32 * 1024;

export const hasOtherSource = ({ original, reply }: Flow): boolean =>
  reply.to !== original.from || reply.toPort !== original.fromPort;
export const hasOtherDestination = ({ original, reply }: Flow): boolean =>
  reply.from !== original.to || reply.fromPort !== original.toPort;

function readTuple(bytes: Buffer | undefined): Tuple & { protocol: number } {
  const [, addresses, ports] = attributesOf(bytes);
  const [, from, to] = attributesOf(addresses);
  const [, protocol, fromPort, toPort] = attributesOf(ports);
  return {
    protocol: protocol?.readUInt8() ?? 0,
    from: from?.readUInt32BE() ?? 0,
    fromPort: fromPort?.readUInt16BE() ?? 0,
    to: to?.readUInt32BE() ?? 0,
    toPort: toPort?.readUInt16BE() ?? 0,
  };
}

/** Reads only the state, and allocates nothing: on a busy host most flows have ended, and are skipped by it. */
function tcpStateIn(body: Buffer): number {
  for (
    let at = FAMILY.byteLength;
    at + 4 <= body.byteLength;
    at += Math.max(4, (body.readUInt16LE(at) + 3) & ~3)
  )
    // The state is the first attribute within that of TCP, which has the type 1.
    if (body[at + 2] === Attribute.protocolInfo && body[at + 6] === 1) return body[at + 12] ?? 0;
  return 0;
}

function readFlow(body: Buffer): Flow {
  const values = attributesOf(body.subarray(FAMILY.byteLength));
  const { protocol, ...original } = readTuple(values[Attribute.original]);
  const { protocol: _, ...reply } = readTuple(values[Attribute.reply]);
  return {
    ...{ protocol, original, reply },
    mark: values[Attribute.mark]?.readUInt32BE() ?? 0,
    timeoutSeconds: values[Attribute.timeout]?.readUInt32BE() ?? 0,
    status: (values[Attribute.status]?.readUInt32BE() ?? 0) & SEEN_REPLY_AND_ASSURED,
    tcpState: tcpStateIn(body),
  };
}

const tuple = (type: number, protocol: number, { from, fromPort, to, toPort }: Tuple): Buffer =>
  nested(
    type,
    nested(1, bigEndian(1, from), bigEndian(2, to)),
    nested(2, bigEndian(1, protocol, 1), bigEndian(2, fromPort, 2), bigEndian(3, toPort, 2)),
  );

const translation = (type: number, address: number, port: number): Buffer =>
  nested(
    type,
    bigEndian(1, address),
    bigEndian(2, address),
    nested(3, bigEndian(1, port, 2), bigEndian(2, port, 2)),
  );

/** The kernel expects the tuples without NAT plus the NAT attributes, and derives the real reply tuple from them. */
function creationOf(flow: Flow): Buffer {
  const { mark, original, protocol, reply, status, tcpState, timeoutSeconds } = flow;
  const mirrored = {
    from: original.to,
    fromPort: original.toPort,
    to: original.from,
    toPort: original.fromPort,
  };
  const tcp = nested(
    1,
    bigEndian(1, tcpState, 1),
    attribute(4, TCP_BE_LIBERAL),
    attribute(5, TCP_BE_LIBERAL),
  );
  return message(
    Message.new,
    NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL,
    FAMILY,
    tuple(Attribute.original, protocol, original),
    tuple(Attribute.reply, protocol, mirrored),
    bigEndian(Attribute.status, (status & SEEN_REPLY_AND_ASSURED) | CONFIRMED),
    bigEndian(Attribute.timeout, timeoutSeconds),
    bigEndian(Attribute.mark, mark),
    ...(protocol === IPPROTO_TCP ? [nested(Attribute.protocolInfo, tcp)] : []),
    ...(hasOtherSource(flow) ? [translation(Attribute.sourceNat, reply.to, reply.toPort)] : []),
    ...(hasOtherDestination(flow) ? [translation(Attribute.destinationNat, reply.from, reply.fromPort)] : []),
  );
}

function openIn(namespacePath: string | undefined): { descriptor: number } & Disposable {
  const descriptor =
    namespacePath === undefined
      ? openNetlink(NETLINK_NETFILTER)
      : openNetlinkIn(namespacePath, NETLINK_NETFILTER);
  return { descriptor, [Symbol.dispose]: () => closeSync(descriptor) };
}

/**
 * Yields the flows of a network namespace. There are at most nf_conntrack_max of them.
 * @param namespacePath undefined stands for this process's own
 * @param isWanted chooses flows by their `tcpState`
 */
export function* flowsOf(namespacePath?: string, isWanted?: (tcpState: number) => boolean): Generator<Flow> {
  using socket = openIn(namespacePath);
  sendNetlink(socket.descriptor, message(Message.get, NLM_F_DUMP, FAMILY));
  const buffer = Buffer.allocUnsafe(DATAGRAM_BYTES);
  for (;;)
    for (const { body, type } of messagesOf(buffer.subarray(0, receiveNetlink(socket.descriptor, buffer)))) {
      if (type === NLMSG_DONE) return;
      if (type === NLMSG_ERROR)
        throw new GodwitError("internal", `cannot list tracked connections: errno ${-body.readInt32LE()}`);
      if (isWanted?.(tcpStateIn(body)) === false) continue;
      const flow = readFlow(body);
      if (flow.protocol === IPPROTO_TCP || flow.protocol === IPPROTO_UDP) yield flow;
    }
}

function sendAll(namespacePath: string | undefined, messages: Iterable<Buffer>, harmless: number): void {
  using socket = openIn(namespacePath);
  for (const one of messages) {
    sendNetlink(socket.descriptor, one);
    const errno = acknowledgement(socket.descriptor);
    if (errno !== 0 && errno !== harmless)
      throw new GodwitError("internal", `the kernel refused to change a tracked connection: errno ${errno}`);
  }
}

/** Flows that exist already are left unchanged. */
export function addFlows(namespacePath: string, flows: readonly Flow[]): void {
  sendAll(namespacePath, flows.values().map(creationOf), constants.errno.EEXIST);
}

export function removeFlows(namespacePath: string | undefined, flows: readonly Flow[]): void {
  const removal = ({ original, protocol }: Flow): Buffer =>
    message(Message.delete, NLM_F_ACK, FAMILY, tuple(Attribute.original, protocol, original));
  sendAll(namespacePath, flows.values().map(removal), constants.errno.ENOENT);
}
