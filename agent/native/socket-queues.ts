/**
 * Asks the kernel what is queued in sockets (sock_diag(7)), mostly without a walk through its table of all connections.
 */

import { closeSync } from "node:fs";

import type { ConnectionEnds } from "../../proto/gen/godwit/v1/connection.ts";
import { GodwitError } from "../../shared/error.ts";
import {
  AF_INET,
  AF_INET6,
  AF_UNIX,
  IPPROTO_TCP,
  IPPROTO_UDP,
  NLMSG_DONE,
  NLMSG_ERROR,
  NLMSG_HEADER_BYTES,
  TcpState,
} from "../../shared/linux/kernel-constants.ts";
import { withoutMapping } from "../model/addresses.ts";
import type { TcpSocket } from "../model/tcp-socket.ts";
import { scopeOf } from "./inet-socket.ts";
import { attributesOf, message, messagesOf } from "./netlink-message.ts";
import { openNetlinkIn, receiveNetlink, sendNetlink } from "./netlink-socket.ts";

const NETLINK_SOCK_DIAG = 4;
const SOCK_DIAG_BY_FAMILY = 20;
const NLM_F_DUMP = 0x300;
const REQUEST_BYTES = 56;
/** Offsets in inet_diag_msg, from its beginning, and its size. */
const Inet = {
  ...{ state: 1, sourcePort: 4, targetPort: 6, source: 8, target: 24, link: 40, cookie: 44 },
  ...{ receiveQueue: 56, sendQueue: 60, inode: 68, bytes: 72 },
} as const;
/** The attribute that holds a struct tcp_info, and offsets in that. */
const INET_DIAG_INFO = 2;
const Info = {
  sentAgoMs: 44,
  receivedAgoMs: 52,
  segmentsReceived: 152,
  segmentsSent: 156,
  bytes: 160,
} as const;
const LISTEN_STATE = 1 << TcpState.listening;
/** Since Linux 6.8, this bit asks for sockets that are only bound. */
const BOUND_ONLY = 1 << 13;
const NO_CONNECTION = new Set<number>([TcpState.listening, TcpState.timeWait]);
const ANY_STATE = 0xffff_ffff;
/** Size of struct unix_diag_req, and the offset of its "show" field. */
const UNIX_REQUEST_BYTES = 24;
const UNIX_SHOW_AT = 12;
/** Attributes of the answer. Each is requested by the bit with its number. */
const Unix = { name: 0, file: 1, peer: 2, waiting: 3, queues: 4 } as const;
const UNIX_SHOWN = Object.values(Unix).reduce<number>((bits, attribute) => bits | (1 << attribute), 0);
const SOCK_DGRAM = 2;
const UNIX_MESSAGE_BYTES = 16;
const ANSWER_BYTES = 64 * 1024;

/** A unix socket. Other sockets are named by their inodes; 0 stands for none, or for one that was closed. */
export interface LocalSocket {
  readonly inode: number;
  readonly isDatagram: boolean;
  readonly isNamed: boolean;
  /** The kernel's number of the file system in which it is bound; undefined if it has no file. */
  readonly device: number | undefined;
  readonly peer: number;
  /** Clients of a listener that no process has accepted yet. */
  readonly waiting: readonly number[];
  /** Size of its next datagram, or of all that it has not read yet. For a listener, the waiting clients. */
  readonly unreadBytes: number;
  /** Size of what it has sent and nobody has read yet, as the kernel counts it. For a listener, its backlog. */
  readonly sentBytes: number;
}

interface DiagnosedSocket extends TcpSocket {
  /** A FIN counts as one byte. */
  readonly unacknowledgedBytes: number;
}

export class SocketQueues implements Disposable {
  readonly #descriptor: number;
  readonly #answer = Buffer.alloc(ANSWER_BYTES);

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** @param path Path of a network namespace, such as /run/netns/NAME. */
  static openIn(path: string): SocketQueues {
    return new SocketQueues(openNetlinkIn(path, NETLINK_SOCK_DIAG));
  }

  /** Counts complete TCP connections that no process has accepted yet. */
  connections(): number {
    return (
      this.#waiting(AF_INET, IPPROTO_TCP, LISTEN_STATE) + this.#waiting(AF_INET6, IPPROTO_TCP, LISTEN_STATE)
    );
  }

  /**
   * Returns the size of unread datagrams in bytes, as the kernel counts them; 0 also on a kernel without
   * udp_diag.
   */
  datagramBytes(): number {
    return this.#waiting(AF_INET, IPPROTO_UDP, ANY_STATE) + this.#waiting(AF_INET6, IPPROTO_UDP, ANY_STATE);
  }

  localSockets(): LocalSocket[] {
    const request = Buffer.alloc(UNIX_REQUEST_BYTES);
    request.writeUInt8(AF_UNIX, 0);
    request.writeUInt32LE(ANY_STATE, 4);
    request.writeUInt32LE(UNIX_SHOWN, UNIX_SHOW_AT);
    return Array.from(this.#ask(request), localSocketIn);
  }

  /**
   * Yields the TCP sockets. The kernel walks through the table of all namespaces for each family, which takes about a millisecond.
   * @param states has a bit for each; by default, all but TIME_WAIT
   */
  *tcpSockets(states = ~(1 << TcpState.timeWait) & ~BOUND_ONLY): Generator<DiagnosedSocket> {
    for (const family of [AF_INET, AF_INET6]) {
      const request = inetRequest(family, IPPROTO_TCP, states);
      request.writeUInt8(1 << (INET_DIAG_INFO - 1), 2);
      yield* this.#ask(request).map(tcpSocketIn);
    }
  }

  /**
   * Looks one TCP connection or handshake up, without a walk. Call this within the namespace. Returns its unread bytes,
   * among which the peer's FIN counts, or undefined if there is none.
   */
  unreadBytesOf({ ownAddress, ownPort, peerAddress, peerPort }: ConnectionEnds): number | undefined {
    const request = inetRequest(ownAddress.byteLength === 4 ? AF_INET : AF_INET6, IPPROTO_TCP, ANY_STATE);
    // The request has the same description of a socket as an answer, four bytes further on.
    const ends = request.subarray(4);
    ends.writeUInt16BE(ownPort, Inet.sourcePort);
    ends.writeUInt16BE(peerPort, Inet.targetPort);
    ownAddress.copy(ends, Inet.source);
    peerAddress.copy(ends, Inet.target);
    ends.writeUInt32LE(scopeOf(ownAddress), Inet.link);
    ends.fill(0xff, Inet.cookie);
    sendNetlink(this.#descriptor, message(SOCK_DIAG_BY_FAMILY, 0, request));
    const [answer] = messagesOf(this.#answer.subarray(0, receiveNetlink(this.#descriptor, this.#answer)));
    // Without such a connection, the kernel describes the listener.
    if (answer?.type !== SOCK_DIAG_BY_FAMILY || NO_CONNECTION.has(answer.body.readUInt8(Inet.state)))
      return undefined;
    return answer.body.readUInt32LE(Inet.receiveQueue);
  }

  #waiting(family: number, protocol: number, states: number): number {
    const answers = this.#ask(inetRequest(family, protocol, states));
    return answers.reduce((sum, answer) => sum + answer.readUInt32LE(Inet.receiveQueue), 0);
  }

  /** Each answer is valid until the next. Whoever stops early must not ask again. */
  *#ask(question: Buffer): Generator<Buffer> {
    sendNetlink(this.#descriptor, message(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, question));
    for (;;) {
      const bytes = receiveNetlink(this.#descriptor, this.#answer);
      if (bytes < NLMSG_HEADER_BYTES) throw new GodwitError("internal", "incomplete answer from sock_diag");
      for (const { type, body } of messagesOf(this.#answer.subarray(0, bytes))) {
        // A kernel without support for this family has no sockets of it.
        if (type === NLMSG_DONE || type === NLMSG_ERROR) return;
        yield body;
      }
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }
}

function localSocketIn(answer: Buffer): LocalSocket {
  const parts = attributesOf(answer.subarray(UNIX_MESSAGE_BYTES));
  const waiting = parts[Unix.waiting];
  return {
    inode: answer.readUInt32LE(4),
    isDatagram: answer[1] === SOCK_DGRAM,
    isNamed: parts[Unix.name] !== undefined,
    device: parts[Unix.file]?.readUInt32LE(4),
    peer: parts[Unix.peer]?.readUInt32LE(0) ?? 0,
    waiting: Array.from(
      { length: (waiting?.byteLength ?? 0) / 4 },
      (_, at) => waiting?.readUInt32LE(at * 4) ?? 0,
    ),
    unreadBytes: parts[Unix.queues]?.readUInt32LE(0) ?? 0,
    sentBytes: parts[Unix.queues]?.readUInt32LE(4) ?? 0,
  };
}

function inetRequest(family: number, protocol: number, states: number): Buffer {
  const request = Buffer.alloc(REQUEST_BYTES);
  request.writeUInt8(family, 0);
  request.writeUInt8(protocol, 1);
  request.writeUInt32LE(states >>> 0, 4);
  return request;
}

function tcpSocketIn(answer: Buffer): DiagnosedSocket {
  const info = attributesOf(answer.subarray(Inet.bytes))[INET_DIAG_INFO] ?? Buffer.alloc(Info.bytes);
  const addressAt = (at: number): Buffer =>
    withoutMapping(Buffer.from(answer.subarray(at, at + (answer[0] === AF_INET ? 4 : 16))));
  const [ownPort, peerPort] = [answer.readUInt16BE(Inet.sourcePort), answer.readUInt16BE(Inet.targetPort)];
  const ends = { ownAddress: addressAt(Inet.source), ownPort, peerAddress: addressAt(Inet.target), peerPort };
  const [state, segmentsSent] = [answer.readUInt8(Inet.state), info.readUInt32LE(Info.segmentsSent)];
  return {
    ...{ state, ownPort, peerPort, segmentsSent, ends: () => ends },
    isOwned: answer.readUInt32LE(Inet.inode) !== 0,
    hasUnread: answer.readUInt32LE(Inet.receiveQueue) > (state === TcpState.closeWait ? 1 : 0),
    isOpeningFast: state === TcpState.synReceived && answer.readUInt32LE(Inet.inode) !== 0,
    hasUrgent: false,
    unacknowledgedBytes: answer.readUInt32LE(Inet.sendQueue),
    isSending: answer.readUInt32LE(Inet.sendQueue) > 0,
    hasPeerSpokenLast:
      info.readUInt32LE(Info.segmentsReceived) > 0 &&
      (segmentsSent === 0 || info.readUInt32LE(Info.receivedAgoMs) < info.readUInt32LE(Info.sentAgoMs)),
  };
}
