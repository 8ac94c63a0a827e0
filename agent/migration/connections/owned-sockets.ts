/** Reads what CRIU loses of sockets that processes hold: errors, handshakes that they have begun, and unread datagrams. */

import type { ConnectingSocket, Datagram, FailedSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import { innerId } from "../../../shared/linux/proc.ts";
import { suspectsIn } from "../../criu/dump-files/unsettled-sockets.ts";
import { descriptorsOf } from "../../criu/dump-files/process-files.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { InetSocket } from "../../native/inet-socket.ts";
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
  const suspects = suspectsIn(imagesDir, hasDatagrams);
  const found: Found = { failedSockets: [], connectingSockets: [], datagrams: [] };
  for (const outerPid of pids) {
    if (suspects.size === 0) break;
    const pid = innerId(outerPid, outerPid);
    for (const { descriptor, file } of descriptorsOf(imagesDir, pid)) {
      const { hasPeer = false, inode = 0, kind } = suspects.get(file) ?? {};
      if (!suspects.delete(file)) continue;
      using socket = new InetSocket(takeDescriptor(outerPid, descriptor));
      if (kind === "connecting")
        found.connectingSockets.push({ inode, pid, descriptor, ...readConnecting(socket) });
      else if (hasError(socket.descriptor))
        found.failedSockets.push(...(hasPeer ? readFailure(socket, inode, kind === "udp") : []));
      else if (kind === "udp" && hasDatagrams)
        for (const one of unreadDatagramsOf(socket).filter(isForOne)) found.datagrams.push(one);
    }
  }
  return found;
}
