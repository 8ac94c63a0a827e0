/** Uses and ends the repair mode of TCP sockets (TCP_REPAIR in tcp(7)). */

import { closeSync } from "node:fs";

import koffi from "koffi";

import type { SleepingConnection } from "../model/wake-rule.ts";
import { copyDescriptors } from "./descriptors.ts";
import { AF_INET, SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load("libc.so.6");
const getsockopt = libc.func(
  "int getsockopt(int fd, int level, int name, _Out_ uint8_t *value, _Inout_ uint32_t *length)",
);
const setsockopt = libc.func(
  "int setsockopt(int fd, int level, int name, const void *value, uint32_t length)",
);
const getsockname = libc.func("int getsockname(int fd, _Out_ uint8_t *address, _Inout_ uint32_t *length)");
const getpeername = libc.func("int getpeername(int fd, _Out_ uint8_t *address, _Inout_ uint32_t *length)");

const SO_REUSEADDR = 2;
const SOL_TCP = 6;
const TCP_INFO = 11;
const TCP_REPAIR = 19;
const TCP_REPAIR_QUEUE = 20;
const TCP_QUEUE_SEQ = 21;
const TCP_REPAIR_WINDOW = 29;
const TCP_RECV_QUEUE = 1;
/** Offsets in struct tcp_info and in struct tcp_repair_window, and their sizes. */
const Info = { scales: 6, unacknowledged: 24, unsent: 144, bytes: 148 } as const;
const Window = { size: 12, start: 16, bytes: 20 } as const;
/** Size of struct sockaddr_in6. */
const ADDRESS_BYTES = 28;
const IPV4_MAPPED = /^0{20}ffff/;

/**
 * Ends the repair mode that CRIU puts TCP sockets into while it reads them. A killed CRIU leaves them in it,
 * and the process would get an error for every read or write. Returns how many sockets were in repair mode.
 */
export function endSocketRepair(pids: Iterable<number>): number {
  let ended = 0;
  for (const pid of pids) {
    for (const socket of copyDescriptors(pid, "socket:")) {
      if (endRepair(socket)) ended += 1;
      closeSync(socket);
    }
  }
  return ended;
}

function endRepair(socket: number): boolean {
  const value = Buffer.alloc(4);
  const inRepair = getsockopt(socket, SOL_TCP, TCP_REPAIR, value, [4]) === 0 && value.readInt32LE(0) === 1;
  if (!inRepair || setsockopt(socket, SOL_TCP, TCP_REPAIR, Buffer.alloc(4), 4) !== 0) return false;
  // Ending the repair mode has cleared SO_REUSEADDR, and nothing tells which sockets had it. Set it on all,
  // because a server that had it could not listen again without it.
  return setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, Buffer.from([1, 0, 0, 0]), 4) === 0;
}

/** Yields the TCP connections of frozen processes. A connection that several of them share comes several times. */
export function* connectionsOf(pids: Iterable<number>): Generator<SleepingConnection> {
  for (const pid of pids) {
    using copies = new DisposableStack();
    const sockets = copyDescriptors(pid, "socket:").map((socket) => copies.adopt(socket, closeSync));
    yield* sockets.flatMap((socket) => connectionOf(socket) ?? []);
  }
}

function connectionOf(socket: number): SleepingConnection | undefined {
  const get = (name: number, bytes: number): Buffer | undefined => {
    const value = Buffer.alloc(bytes);
    return getsockopt(socket, SOL_TCP, name, value, [bytes]) === 0 ? value : undefined;
  };
  const set = (name: number, value: number): boolean =>
    setsockopt(socket, SOL_TCP, name, Buffer.from([value, 0, 0, 0]), 4) === 0;
  const [own, peer] = [Buffer.alloc(ADDRESS_BYTES), Buffer.alloc(ADDRESS_BYTES)];
  const info = get(TCP_INFO, Info.bytes);
  if (info === undefined || getpeername(socket, peer, [ADDRESS_BYTES]) !== 0) return undefined;
  if (getsockname(socket, own, [ADDRESS_BYTES]) !== 0 || !set(TCP_REPAIR, 1)) return undefined;
  const nextSequence = set(TCP_REPAIR_QUEUE, TCP_RECV_QUEUE)
    ? get(TCP_QUEUE_SEQ, 4)?.readUInt32LE()
    : undefined;
  const window = get(TCP_REPAIR_WINDOW, Window.bytes);
  endRepair(socket);
  if (nextSequence === undefined || window === undefined) return undefined;
  const windowBytes =
    (window.readUInt32LE(Window.start) + window.readUInt32LE(Window.size) - nextSequence) | 0;
  return {
    peer:
      peer.readUInt16LE(0) === AF_INET
        ? peer.toString("hex", 4, 8)
        : peer.toString("hex", 8, 24).replace(IPV4_MAPPED, ""),
    peerPort: peer.readUInt16BE(2),
    port: own.readUInt16BE(2),
    nextSequence,
    window: Math.min(0xffff, Math.max(0, windowBytes) >> (info.readUInt8(Info.scales) >> 4)),
    isSending: info.readUInt32LE(Info.unacknowledged) + info.readUInt32LE(Info.unsent) > 0,
  };
}
