/** Lists the TCP connections of a network namespace (sock_diag(7)). */

import { closeSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import {
  AF_INET,
  AF_INET6,
  IPPROTO_TCP,
  NLMSG_DONE,
  NLMSG_ERROR,
  TcpState,
} from "../../shared/linux/kernel-constants.ts";
import { withoutMapping } from "../model/addresses.ts";
import { message, messagesOf } from "./netlink-message.ts";
import { openNetlinkIn, receiveNetlink, sendNetlink } from "./netlink-socket.ts";

const NETLINK_SOCK_DIAG = 4;
const SOCK_DIAG_BY_FAMILY = 20;
const NLM_F_DUMP = 0x300;
const REQUEST_BYTES = 56;
const ANSWER_BYTES = 32 * 1024;
/** Offsets in inet_diag_msg. */
const Inet = { state: 1, ownPort: 4, peerPort: 6, own: 8, peer: 24, sendQueue: 60 } as const;

const maskOf = (...states: number[]): number => states.reduce((mask, state) => mask | (1 << state), 0);

export const Connections = {
  /** The socket can still send. */
  open: maskOf(TcpState.established, TcpState.closeWait),
  /** It is closed, and its peer has not acknowledged that. */
  closing: maskOf(TcpState.finWait1, TcpState.lastAck, TcpState.closing),
  /** It has sent everything, and may wait for an answer. */
  closed: maskOf(TcpState.finWait2),
} as const;
const PEER_CLOSED = maskOf(TcpState.closeWait, TcpState.lastAck, TcpState.closing);

/** The address has 4 or 16 bytes. */
export interface Endpoint {
  readonly address: Buffer;
  readonly port: number;
}

export interface TcpConnection {
  readonly own: Endpoint;
  readonly peer: Endpoint;
  /** What the peer has not acknowledged yet. A FIN counts as one byte. */
  readonly unsentBytes: number;
  readonly hasPeerClosed: boolean;
}

/** The kernel walks through the table of all namespaces for each family, which takes about a millisecond. */
export function* tcpConnectionsOf(namespacePath: string, states: number): Generator<TcpConnection> {
  using opened = new DisposableStack();
  const descriptor = opened.adopt(openNetlinkIn(namespacePath, NETLINK_SOCK_DIAG), closeSync);
  for (const family of [AF_INET, AF_INET6]) {
    const request = Buffer.alloc(REQUEST_BYTES);
    request.set([family, IPPROTO_TCP]);
    request.writeUInt32LE(states, 4);
    sendNetlink(descriptor, message(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, request));
    yield* answersOn(descriptor);
  }
}

function* answersOn(descriptor: number): Generator<TcpConnection> {
  const buffer = Buffer.allocUnsafe(ANSWER_BYTES);
  for (;;)
    for (const { body, type } of messagesOf(buffer.subarray(0, receiveNetlink(descriptor, buffer)))) {
      if (type === NLMSG_DONE) return;
      if (type === NLMSG_ERROR)
        throw new GodwitError("internal", `cannot list TCP connections: errno ${-body.readInt32LE()}`);
      yield {
        own: { address: addressAt(body, Inet.own), port: body.readUInt16BE(Inet.ownPort) },
        peer: { address: addressAt(body, Inet.peer), port: body.readUInt16BE(Inet.peerPort) },
        unsentBytes: body.readUInt32LE(Inet.sendQueue),
        hasPeerClosed: ((1 << body.readUInt8(Inet.state)) & PEER_CLOSED) !== 0,
      };
    }
}

const addressAt = (answer: Buffer, at: number): Buffer =>
  withoutMapping(Buffer.from(answer.subarray(at, at + (answer[0] === AF_INET ? 4 : 16))));
