/**
 * Asks the kernel what is queued in sockets (sock_diag(7)), mostly without a walk through its table of all connections.
 */

import { closeSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import {
  AF_INET,
  AF_UNIX,
  IPPROTO_TCP,
  IPPROTO_UDP,
  NLMSG_DONE,
  NLMSG_ERROR,
  NLMSG_HEADER_BYTES,
} from "../../shared/linux/kernel-constants.ts";
import { attributesOf, message, messagesOf } from "./netlink-message.ts";
import { openNetlinkIn, receiveNetlink, sendNetlink } from "./netlink-socket.ts";

const AF_INET6 = 10;
const NETLINK_SOCK_DIAG = 4;
const SOCK_DIAG_BY_FAMILY = 20;
const NLM_F_DUMP = 0x300;
const REQUEST_BYTES = 56;
/** Offsets in inet_diag_msg, from its beginning. */
const Inet = {
  sourcePort: 4,
  targetPort: 6,
  source: 8,
  target: 24,
  receiveQueue: 56,
  inode: 68,
} as const;
const IPV4_MAPPED = Buffer.from("00000000000000000000ffff", "hex");
const LISTEN_STATE = 1 << 10;
const ANY_STATE = 0xffff_ffff;
/**
 * States in which the other end may not know everything yet: SYN_RECV (3, and 12 inside the kernel),
 * FIN_WAIT1, LAST_ACK, CLOSING.
 */
const UNFINISHED_STATES = (1 << 3) | (1 << 12) | (1 << 4) | (1 << 9) | (1 << 11);
/** Size of struct unix_diag_req, and the offset of its "show" field. */
const UNIX_REQUEST_BYTES = 24;
const UNIX_SHOW_AT = 12;
/** Attributes of the answer. Each is requested by the bit with its number. */
const Unix = { name: 0, file: 1, peer: 2, waiting: 3, queues: 4 } as const;
const UNIX_SHOWN = Object.values(Unix).reduce<number>((bits, attribute) => bits | (1 << attribute), 0);
const SOCK_DGRAM = 2;
const UNIX_MESSAGE_BYTES = 16;
const ANSWER_BYTES = 64 * 1024;

/** Both ends of a TCP connection over IPv4, as seen by the socket's owner. */
export interface ConnectionEnds {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
}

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
    const sockets: LocalSocket[] = [];
    this.#ask(request, (answer) => sockets.push(localSocketIn(answer)));
    return sockets;
  }

  /**
   * Finds TCP connections that belong to no process, while the kernel still has something to send to the
   * other end. This may be the last bytes of a closed connection, or the answer that accepts a new one. The
   * kernel walks through its whole table of connections for this, which takes about a millisecond.
   */
  unfinished(): ConnectionEnds[] {
    const found: ConnectionEnds[] = [];
    for (const family of [AF_INET, AF_INET6])
      this.#ask(inetRequest(family, IPPROTO_TCP, UNFINISHED_STATES), (answer) => {
        if (answer.readUInt32LE(Inet.inode) !== 0) return;
        const localAddress = ipv4Of(family, answer.subarray(Inet.source, Inet.target));
        const remoteAddress = ipv4Of(family, answer.subarray(Inet.target, Inet.target + 16));
        // Containers have IPv6 on their loopback interface only, where no packet is under way.
        if (localAddress === undefined || remoteAddress === undefined) return;
        found.push({
          localAddress,
          localPort: answer.readUInt16BE(Inet.sourcePort),
          remoteAddress,
          remotePort: answer.readUInt16BE(Inet.targetPort),
        });
      });
    return found;
  }

  #waiting(family: number, protocol: number, states: number): number {
    let waiting = 0;
    this.#ask(inetRequest(family, protocol, states), (answer) => {
      waiting += answer.readUInt32LE(Inet.receiveQueue);
    });
    return waiting;
  }

  #ask(question: Buffer, take: (answer: Buffer) => void): void {
    sendNetlink(this.#descriptor, message(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, question));
    for (;;) {
      const bytes = receiveNetlink(this.#descriptor, this.#answer);
      if (bytes < NLMSG_HEADER_BYTES) throw new GodwitError("internal", "incomplete answer from sock_diag");
      for (const { type, body } of messagesOf(this.#answer.subarray(0, bytes))) {
        // A kernel without support for this family has no sockets of it.
        if (type === NLMSG_DONE || type === NLMSG_ERROR) return;
        take(body);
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

/**
 * Returns an IPv4 address as text. Sockets that listen on IPv6 accept IPv4 too, and then report it as a
 * mapped address.
 */
function ipv4Of(family: number, address: Buffer): string | undefined {
  if (family === AF_INET) return [...address.subarray(0, 4)].join(".");
  const isMapped = address.subarray(0, IPV4_MAPPED.byteLength).equals(IPV4_MAPPED);
  return isMapped ? [...address.subarray(IPV4_MAPPED.byteLength, 16)].join(".") : undefined;
}
