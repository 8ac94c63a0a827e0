/** Tells from a container's TCP sockets whether somebody waits for it. No I/O. */

import { TcpState } from "../../shared/linux/kernel-constants.ts";
import { ipPacketOf, segmentOf } from "./frames.ts";
import { isInside, isUnfinished, portsOf, type TcpSocket } from "./tcp-socket.ts";

/** Outbound connections have ports from here on. */
const FIRST_EPHEMERAL_PORT = 32_768;

/**
 * For each connection whose client waits for an answer, by `portsOf`: how many segments it had sent when the request came. Two
 * connections may have the same ports. One of them then keeps the container awake for too long, which does no harm.
 */
export type OpenRequests = ReadonlyMap<number, number>;

export const keyOf = ({ ownPort, peerPort }: TcpSocket): number => portsOf(ownPort, peerPort);

export interface Known {
  /** Keepalive probes and restores blur who spoke last, so a request stays open until the container sends data. */
  readonly open: OpenRequests;
  /** The `portsOf` of the connections that have become WebSockets. */
  readonly upgraded: ReadonlySet<number>;
}

/**
 * A request is open when a client has spoken last on its connection, and the container can still answer.
 * @param proxy The proxy closes its idle connections. So any other of its connections than a WebSocket has an open request,
 * even if a part of the answer has been sent.
 */
export function openRequestsOf(sockets: readonly TcpSocket[], before: Known, proxy?: Buffer): OpenRequests {
  const isWaiting = (socket: TcpSocket): boolean =>
    socket.hasPeerSpokenLast ||
    socket.hasUnread ||
    before.open.get(keyOf(socket)) === socket.segmentsSent ||
    (proxy !== undefined && !before.upgraded.has(keyOf(socket)) && proxy.equals(socket.ends().peerAddress));
  const served = new Set(
    sockets.filter(({ state }) => state === TcpState.listening).map(({ ownPort }) => ownPort),
  );
  const open = sockets.filter(
    (socket) =>
      socket.isOwned &&
      (socket.state === TcpState.established || socket.state === TcpState.closeWait) &&
      (served.has(socket.ownPort) || socket.ownPort < FIRST_EPHEMERAL_PORT) &&
      isWaiting(socket) &&
      !isInside(socket.ends()),
  );
  return new Map(open.map((socket) => [keyOf(socket), socket.segmentsSent]));
}

/** Whether a peer still has to get something from the container's kernel, and may have no reason to ask for it. */
export const hasUndelivered = (sockets: readonly TcpSocket[]): boolean =>
  sockets.some(
    (socket) =>
      (isUnfinished(socket) || (socket.isOwned && socket.isSending && socket.state !== TcpState.listening)) &&
      !isInside(socket.ends()),
  );

const SWITCHING = "HTTP/1.1 101";

/** If a frame of the container accepts a WebSocket, this returns the `portsOf` of its connection. */
export function upgradeIn(frame: Buffer): number | undefined {
  const packet = ipPacketOf(frame);
  const segment = packet && segmentOf(packet);
  if (packet === undefined || segment === undefined) return undefined;
  const data = packet.body.subarray(packet.body.byteLength - segment.dataBytes);
  return data.toString("latin1", 0, SWITCHING.length) === SWITCHING
    ? portsOf(segment.fromPort, segment.toPort)
    : undefined;
}
