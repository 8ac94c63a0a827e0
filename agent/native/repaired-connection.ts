/** Makes a TCP connection without a handshake, with the kernel's repair mode (TCP_REPAIR in tcp(7)). */

import type { ConnectionEnds, OwnerlessConnection } from "../../proto/gen/godwit/v1/connection.ts";
import { SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";
import { TcpOption } from "../model/frames.ts";
import { InetSocket, type Option } from "./inet-socket.ts";
import { Queue, REUSE_ADDRESS, Tcp } from "./socket-repair.ts";

const LINGER: Option = [SOL_SOCKET, 13];
const SEND_BUFFER: Option = [SOL_SOCKET, 32];
/** Queues take more room in the kernel when they are filled in one go. */
const AMPLE_BYTES = 2 ** 29;
/** TCP_MAXSEG takes only this range. */
const [LEAST_SEGMENT_BYTES, MOST_SEGMENT_BYTES] = [88, 32_767];

/** In repair mode the socket sends none of its data, and disposing of it tells the peer nothing. */
export class RepairedConnection implements Disposable {
  readonly socket: InetSocket;
  readonly #unsent: Buffer;

  /** Makes an established connection in the current network namespace. */
  constructor(ends: ConnectionEnds, state: OwnerlessConnection, mark = 0) {
    const { receiveScale, receiveSequence, sendScale, sendWindow, timestamp, unacknowledged } = state;
    using opened = new DisposableStack();
    const socket = (this.socket = opened.use(InetSocket.open(ends.ownAddress, "tcp", mark)));
    socket.set(Tcp.repair, 1);
    socket.set(SEND_BUFFER, AMPLE_BYTES);
    socket.set(
      Tcp.segmentBytes,
      Math.min(Math.max(state.segmentBytes, LEAST_SEGMENT_BYTES), MOST_SEGMENT_BYTES),
    );
    socket.set(Tcp.queue, Queue.receive);
    socket.set(Tcp.sequence, receiveSequence);
    // While the send queue is chosen, all that is written counts as sent already.
    socket.set(Tcp.queue, Queue.send);
    socket.set(Tcp.sequence, state.sendSequence);
    socket.connect(ends);
    const options = [
      ...(state.hasSack ? [TcpOption.sack, 0] : []),
      ...(sendScale === undefined ? [] : [TcpOption.scale, sendScale | (receiveScale << 16)]),
      ...(timestamp === undefined ? [] : [TcpOption.timestamps, 0]),
    ];
    if (options.length > 0) socket.set(Tcp.options, ...options);
    // Since Linux 6.7, an odd value would make the clock count microseconds.
    if (timestamp !== undefined) socket.set(Tcp.timestamp, (timestamp + 1) & ~1);
    const largestWindow = Math.max(sendWindow, 0xffff);
    socket.set(
      Tcp.window,
      receiveSequence - 1,
      sendWindow,
      largestWindow,
      state.receiveWindow,
      receiveSequence,
    );
    const sentBytes = unacknowledged.byteLength - state.unsentBytes;
    socket.send(unacknowledged.subarray(0, sentBytes));
    this.#unsent = unacknowledged.subarray(sentBytes);
    opened.move();
  }

  get state(): number {
    return this.socket.get(Tcp.info, 1).readUInt8();
  }

  /** Ends the repair mode and writes the rest. Once this is disposed of, the kernel finishes the connection by itself. */
  letFinish(): void {
    // If this process dies before it has written everything, the peer must get a reset and not a clean end.
    this.socket.set(LINGER, 1, 0);
    this.socket.set(Tcp.repair, 0);
    // Without this, the connection would keep its server from listening again.
    this.socket.set(REUSE_ADDRESS, 1);
    this.socket.send(this.#unsent);
    this.socket.set(LINGER, 0, 0);
  }

  [Symbol.dispose](): void {
    this.socket[Symbol.dispose]();
  }
}
