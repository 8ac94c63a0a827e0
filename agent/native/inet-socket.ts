/** Makes system calls on an IPv4 or IPv6 socket. None of them blocks, and each throws if it fails. */

import { closeSync, constants as fileConstants } from "node:fs";
import { constants, networkInterfaces } from "node:os";

import koffi from "koffi";

import type { ConnectionEnds } from "../../proto/gen/godwit/v1/connection.ts";
import { failed } from "../../shared/linux/errno.ts";
import {
  AF_INET,
  AF_INET6,
  MSG_DONTWAIT,
  SOCK_CLOEXEC,
  SOCK_RAW,
  SOCK_STREAM,
  SOL_SOCKET,
} from "../../shared/linux/kernel-constants.ts";
import { addressBytes6, withMapping, withoutMapping } from "../model/addresses.ts";

const libc = koffi.load("libc.so.6");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const bind = libc.func("int bind(int fd, const void *address, uint32_t length)");
const connect = libc.func("int connect(int fd, const void *address, uint32_t length)");
const fcntl = libc.func("int fcntl(int fd, int command, long argument)");
const shutdown = libc.func("int shutdown(int fd, int how)");
const getsockname = libc.func("int getsockname(int fd, void *address, void *length)");
const getsockopt = libc.func("int getsockopt(int fd, int level, int name, void *value, void *length)");
const setsockopt = libc.func(
  "int setsockopt(int fd, int level, int name, const void *value, uint32_t length)",
);
const sendto = libc.func(
  "intptr_t sendto(int fd, const void *buffer, size_t length, int flags, const void *address, uint32_t address_length)",
);

const IPPROTO_RAW = 255;
const SOCK_DGRAM = 2;
/** The type and the protocol of each kind of socket. */
const KINDS = { tcp: [SOCK_STREAM, 0], udp: [SOCK_DGRAM, 0], raw: [SOCK_RAW, IPPROTO_RAW] } as const;
const MSG_NOSIGNAL = 0x4000;
const [F_GETFL, F_SETFL] = [3, 4];
const [SHUT_WR, SHUT_RDWR] = [1, 2];
/** Sizes of struct sockaddr_in and sockaddr_in6. */
const [ADDRESS_BYTES, ADDRESS6_BYTES] = [16, 28];

/** An option is its level and its number. */
export type Option = readonly [level: number, name: number];
const MARK: Option = [SOL_SOCKET, 36];
const DOMAIN: Option = [SOL_SOCKET, 39];
/** Unlike getpeername, this also answers for a connection that has ended. */
const PEER_NAME: Option = [SOL_SOCKET, 28];

export class InetSocket implements Disposable {
  readonly descriptor: number;

  /** Takes the descriptor over. */
  constructor(descriptor: number) {
    this.descriptor = descriptor;
  }

  /** Opens a socket of the address's family in the current network namespace. */
  static open(address: Buffer, kind: keyof typeof KINDS, mark = 0): InetSocket {
    const family = address.byteLength === 4 ? AF_INET : AF_INET6;
    const [type, protocol] = KINDS[kind];
    using opened = new DisposableStack();
    const made = opened.use(new InetSocket(must("socket", socket(family, type | SOCK_CLOEXEC, protocol))));
    if (mark !== 0) made.set(MARK, mark);
    opened.move();
    return made;
  }

  /** Sets an option that consists of 32-bit numbers. */
  set([level, name]: Option, ...values: number[]): void {
    const value = Uint32Array.from(values);
    must(`setsockopt(${level}, ${name})`, setsockopt(this.descriptor, level, name, value, value.byteLength));
  }

  get([level, name]: Option, bytes = 4): Buffer {
    const value = Buffer.alloc(bytes);
    must(
      `getsockopt(${level}, ${name})`,
      getsockopt(this.descriptor, level, name, value, Uint32Array.of(bytes)),
    );
    return value;
  }

  get isIpv6(): boolean {
    return this.get(DOMAIN).readInt32LE() === AF_INET6;
  }

  /** @throws if the socket has never had a peer */
  ends(): ConnectionEnds {
    const bytes = this.isIpv6 ? ADDRESS6_BYTES : ADDRESS_BYTES;
    const own = Buffer.alloc(bytes);
    must("getsockname", getsockname(this.descriptor, own, Uint32Array.of(bytes)));
    const [[ownAddress, ownPort], [peerAddress, peerPort]] = [endOf(own), endOf(this.get(PEER_NAME, bytes))];
    return { ownAddress, ownPort, peerAddress, peerPort };
  }

  bind(address: Buffer, port: number): void {
    const name = nameOf(address, port, scopeOf(address));
    must("bind", bind(this.descriptor, name, name.byteLength));
  }

  /** Returns at once only in repair mode. */
  connect({ ownAddress, ownPort, peerAddress, peerPort }: ConnectionEnds): void {
    this.bind(ownAddress, ownPort);
    const name = nameOf(peerAddress, peerPort, scopeOf(ownAddress));
    must("connect", connect(this.descriptor, name, name.byteLength));
  }

  /** Sends the SYN of a socket that is bound already. It may be a blocking one, or an IPv6 socket with a peer of IPv4. */
  beginConnecting({ ownAddress, peerAddress, peerPort }: ConnectionEnds): void {
    const name = nameOf(this.isIpv6 ? withMapping(peerAddress) : peerAddress, peerPort, scopeOf(ownAddress));
    const flags = must("fcntl", fcntl(this.descriptor, F_GETFL, 0));
    fcntl(this.descriptor, F_SETFL, flags | fileConstants.O_NONBLOCK);
    const errno = connect(this.descriptor, name, name.byteLength) === 0 ? 0 : koffi.errno();
    fcntl(this.descriptor, F_SETFL, flags);
    if (errno !== 0 && errno !== constants.errno.EINPROGRESS) throw failed("connect", errno);
  }

  /** The send buffer must have room for all of the data. */
  send(data: Buffer): void {
    for (let rest = data; rest.byteLength > 0;)
      rest = rest.subarray(must("send", sendto(this.descriptor, rest, rest.byteLength, FLAGS, null, 0)));
  }

  sendTo(address: Buffer, packet: Buffer, port = 0): void {
    const to = nameOf(address, port, scopeOf(address));
    must("sendto", sendto(this.descriptor, packet, packet.byteLength, FLAGS, to, to.byteLength));
  }

  /** In repair mode, this leaves the socket shut down, with the error ECONNABORTED. */
  abort(): void {
    const nobody = Buffer.alloc(ADDRESS_BYTES);
    must("connect", connect(this.descriptor, nobody, nobody.byteLength));
    // This reports that the socket is not connected, and takes effect all the same.
    shutdown(this.descriptor, SHUT_RDWR);
  }

  endOutput(): void {
    must("shutdown", shutdown(this.descriptor, SHUT_WR));
  }

  [Symbol.dispose](): void {
    closeSync(this.descriptor);
  }
}

const FLAGS = MSG_DONTWAIT | MSG_NOSIGNAL;

function must(call: string, result: unknown): number {
  if (Number(result) < 0) throw failed(call);
  return Number(result);
}

/** Returns a copy of the address in a struct sockaddr, and its port. */
export const endOf = (name: Buffer): [address: Buffer, port: number] => [
  Buffer.from(name.readUInt16LE(0) === AF_INET ? name.subarray(4, 8) : withoutMapping(name.subarray(8, 24))),
  name.readUInt16BE(2),
];

function nameOf(address: Buffer, port: number, scope: number): Buffer {
  const isIpv4 = address.byteLength === 4;
  const name = Buffer.alloc(isIpv4 ? ADDRESS_BYTES : ADDRESS6_BYTES);
  name.writeUInt16LE(isIpv4 ? AF_INET : AF_INET6, 0);
  name.writeUInt16BE(port, 2);
  address.copy(name, isIpv4 ? 4 : 8);
  if (!isIpv4) name.writeUInt32LE(scope, 24);
  return name;
}

/** Returns the number of the interface that has a link-local address, or 0 for any other address. */
export function scopeOf(own: Buffer): number {
  if (own.byteLength === 4 || own.readUInt16BE(0) !== 0xfe80) return 0;
  const all = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
  return (
    all.find(({ address, family }) => family === "IPv6" && addressBytes6(address).equals(own))?.scopeid ?? 0
  );
}
