/**
 * Continues a handshake that the container has begun. CRIU would send its SYN anew with another window scale and another clock,
 * although the peer has answered the first. The connection would then crawl, or its answer be refused. So CRIU only binds
 * such a socket, and it is connected here.
 */

import type { ConnectingSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import { GodwitError } from "../../../shared/error.ts";
import { TcpState } from "../../../shared/linux/kernel-constants.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { InetSocket } from "../../native/inet-socket.ts";
import { kernelTcp } from "../../native/kernel-tcp.ts";
import { endOfQueue, inRepair, Queue, Tcp } from "../../native/socket-repair.ts";
import { checkedEnds } from "./peer-double.ts";

/** The socket must be in repair mode. */
export function readConnecting(
  socket: InetSocket,
): Pick<ConnectingSocket, "ends" | "synSequence" | "timestamp"> {
  const kernel = kernelTcp();
  return {
    ends: socket.ends(),
    synSequence: (endOfQueue(socket, "send") - 1) >>> 0,
    // With a later time than the SYN's, the peer's answer is refused and the handshake begins again.
    timestamp:
      kernel instanceof Error
        ? socket.get(Tcp.timestamp).readUInt32LE()
        : kernel.lastTimestampOf(socket.descriptor),
  };
}

/**
 * Call this within the container's network namespace, when the socket has all its options.
 * @param pids the restored processes, by their ids inside the container
 */
export function restoreConnecting(connecting: ConnectingSocket, pids: ReadonlyMap<number, number>): void {
  const pid = pids.get(connecting.pid);
  if (pid === undefined) throw new GodwitError("corrupt", "a connection in the dump names no process");
  using socket = new InetSocket(takeDescriptor(pid, connecting.descriptor));
  inRepair(socket, () => {
    socket.set(Tcp.queue, Queue.send);
    socket.set(Tcp.sequence, connecting.synSequence);
  });
  socket.beginConnecting(checkedEnds(connecting.ends));
  // A listener in the container may have answered at once.
  if (socket.get(Tcp.info, 1).readUInt8() !== TcpState.synSent) return;
  // Since Linux 6.7, an odd value would make the clock count microseconds.
  inRepair(socket, () => socket.set(Tcp.timestamp, connecting.timestamp & ~1));
}
