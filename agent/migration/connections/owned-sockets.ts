/** Handles what CRIU loses of sockets that processes hold: errors, handshakes that they have begun, and unread datagrams. */

import type { ConnectingSocket, Datagram, FailedSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import { TcpState } from "../../../shared/linux/kernel-constants.ts";
import { innerId } from "../../../shared/linux/proc.ts";
import { type DumpedSocket, socketsIn } from "../../criu/dump-files/unsettled-sockets.ts";
import { descriptorsOf } from "../../criu/dump-files/process-files.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { InetSocket } from "../../native/inet-socket.ts";
import { inRepair } from "../../native/socket-repair.ts";
import { hasError } from "../../native/socket-state.ts";
import { unreadDatagramsOf } from "../../native/unread-datagrams.ts";
import { readConnecting } from "./connecting.ts";
import { readFailure } from "./errors.ts";

interface Found {
  readonly failedSockets: FailedSocket[];
  readonly connectingSockets: ConnectingSocket[];
  readonly datagrams: Datagram[];
}

/** A datagram for a group may wait in several sockets, and each of them would get all copies. */
const isForOne = ({ ends }: Datagram): boolean =>
  ends !== undefined &&
  ends.peerPort !== 0 &&
  ends.ownAddress.readUInt8(0) < (ends.ownAddress.byteLength === 4 ? 224 : 255);

/**
 * Call this when the dump is complete, while CRIU still has the TCP sockets in repair mode.
 * @param hasDatagrams whether any socket has unread ones
 */
export function readOwnedSockets(imagesDir: string, pids: readonly number[], hasDatagrams: boolean): Found {
  const found: Found = { failedSockets: [], connectingSockets: [], datagrams: [] };
  const isSuspect = ({ hasPeer, isUdp, state }: DumpedSocket): boolean =>
    isUdp ? hasPeer || hasDatagrams : hasPeer && (state === TcpState.synSent || state === TcpState.closed);
  for (const { descriptor, hasPeer, inode, isUdp, pid, socket, state } of heldSockets(
    imagesDir,
    pids,
    isSuspect,
  )) {
    if (state === TcpState.synSent)
      found.connectingSockets.push({ inode, pid, descriptor, ...readConnecting(socket) });
    else if (hasError(socket.descriptor))
      found.failedSockets.push(...(hasPeer ? readFailure(socket, inode, isUdp) : []));
    else if (isUdp && hasDatagrams)
      for (const one of unreadDatagramsOf(socket).filter(isForOne)) found.datagrams.push(one);
  }
  return found;
}

/**
 * Gives an error to each connection of a restored checkpoint. CRIU has only shut them down, so half an answer would read as
 * a whole one.
 */
export function abortConnections(imagesDir: string, pids: readonly number[]): void {
  for (const { socket } of heldSockets(imagesDir, pids, ({ hasPeer, isUdp }) => hasPeer && !isUdp))
    inRepair(socket, () => socket.abort());
}

export const listenersOf = (imagesDir: string, pids: readonly number[]): Iterable<InetSocket> =>
  heldSockets(imagesDir, pids, ({ state }) => state === TcpState.listening).map(({ socket }) => socket);

/** Yields each wanted socket of a dump once, with a process that holds it. The pid is the one inside the container. */
function* heldSockets(
  imagesDir: string,
  pids: readonly number[],
  isWanted: (socket: DumpedSocket) => boolean,
) {
  const left = socketsIn(imagesDir, isWanted);
  for (const outerPid of pids) {
    if (left.size === 0) return;
    const pid = innerId(outerPid, outerPid);
    for (const { descriptor, file } of descriptorsOf(imagesDir, pid)) {
      const dumped = left.get(file);
      if (dumped === undefined) continue;
      left.delete(file);
      using socket = new InetSocket(takeDescriptor(outerPid, descriptor));
      yield { ...dumped, descriptor, pid, socket };
    }
  }
}
