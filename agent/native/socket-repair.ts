/** Uses and ends the repair mode of TCP sockets (TCP_REPAIR in tcp(7)). */

import { SOL_SOCKET, TcpState } from "../../shared/linux/kernel-constants.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import type { SleepingConnection } from "../model/wake-rule.ts";
import { copyDescriptors } from "./descriptors.ts";
import { InetSocket, type Option } from "./inet-socket.ts";

const SOL_TCP = 6;
export const REUSE_ADDRESS: Option = [SOL_SOCKET, 2];
export const Tcp = {
  segmentBytes: [SOL_TCP, 2],
  info: [SOL_TCP, 11],
  repair: [SOL_TCP, 19],
  queue: [SOL_TCP, 20],
  sequence: [SOL_TCP, 21],
  options: [SOL_TCP, 22],
  timestamp: [SOL_TCP, 24],
  window: [SOL_TCP, 29],
} as const;
const OFF_WITHOUT_PROBE = -1;
export const Queue = { receive: 1, send: 2 } as const;
/** Offsets in struct tcp_info and in struct tcp_repair_window, and their sizes. */
const Info = { scales: 6, unacknowledged: 24, unsent: 144, bytes: 148 } as const;
const Window = { size: 12, start: 16, bytes: 20 } as const;

/** Applies `work` to each socket of the processes, and leaves out those for which it fails because they are of another kind. */
function* forSockets<T>(pids: Iterable<number>, work: (socket: InetSocket) => T | undefined): Generator<T> {
  for (const pid of pids) {
    using copies = new DisposableStack();
    const sockets = copyDescriptors(pid, "socket:").map((descriptor) =>
      copies.use(new InetSocket(descriptor)),
    );
    yield* sockets.flatMap((socket) => orUndefined(() => work(socket)) ?? []);
  }
}

/**
 * Ends the repair mode that CRIU puts TCP sockets into while it reads them. A killed CRIU leaves them in it,
 * and the process would get an error for every read or write. Returns how many sockets were in repair mode.
 */
export const endSocketRepair = (pids: Iterable<number>): number =>
  [...forSockets(pids, endRepair)].filter(Boolean).length;

function endRepair(socket: InetSocket): boolean {
  if (socket.get(Tcp.repair).readInt32LE() !== 1) return false;
  socket.set(Tcp.repair, 0);
  // Ending the repair mode has cleared SO_REUSEADDR, and nothing tells which sockets had it. Set it on all,
  // because a server that had it could not listen again without it.
  socket.set(REUSE_ADDRESS, 1);
  return true;
}

/** Does something in repair mode, on a socket that is not in it. */
export function inRepair<T>(socket: InetSocket, work: () => T): T {
  using undo = new DisposableStack();
  // Ending the repair mode clears SO_REUSEADDR.
  undo.adopt(socket.get(REUSE_ADDRESS).readUInt32LE(), (before) => socket.set(REUSE_ADDRESS, before));
  socket.set(Tcp.repair, 1);
  undo.defer(() => socket.set(Tcp.repair, OFF_WITHOUT_PROBE));
  return work();
}

/** Returns the sequence number that follows a queue. The socket must be in repair mode. */
export function endOfQueue(socket: InetSocket, queue: keyof typeof Queue): number {
  socket.set(Tcp.queue, Queue[queue]);
  return socket.get(Tcp.sequence).readUInt32LE();
}

/** Yields the TCP connections of frozen processes. A connection that several of them share comes several times. */
export const connectionsOf = (pids: Iterable<number>): Generator<SleepingConnection> =>
  forSockets(pids, connectionOf);

function connectionOf(socket: InetSocket): SleepingConnection | undefined {
  const [info, { ownPort: port, peerAddress, peerPort }] = [socket.get(Tcp.info, Info.bytes), socket.ends()];
  if (info.readUInt8(0) === TcpState.closed) return undefined;
  const [nextSequence, window] = inRepair(
    socket,
    () => [endOfQueue(socket, "receive"), socket.get(Tcp.window, Window.bytes)] as const,
  );
  const windowBytes =
    (window.readUInt32LE(Window.start) + window.readUInt32LE(Window.size) - nextSequence) | 0;
  return {
    ...{ peer: peerAddress.toString("hex"), peerPort, port, nextSequence },
    window: Math.min(0xffff, Math.max(0, windowBytes) >> (info.readUInt8(Info.scales) >> 4)),
    isSending: info.readUInt32LE(Info.unacknowledged) + info.readUInt32LE(Info.unsent) > 0,
  };
}
