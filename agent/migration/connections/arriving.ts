/**
 * Restores handshakes, and connections that wait to be accepted, by repeating their peers' packets to the listener.
 *
 * The listener must choose the same first sequence number as on the source. Linux chooses it freely except in one case: a SYN
 * that meets a connection in TIME_WAIT gets a number at a fixed distance behind that connection's last (RFC 1122, 4.2.2.13).
 * So such a connection is made first. Nothing chooses the clock of TCP's timestamps, so these connections go on without them.
 */

import { OwnerlessConnection, OwnerlessStage } from "../../../proto/gen/godwit/v1/connection.ts";
import { SOL_SOCKET, TCP_ACK, TCP_FIN, TCP_RST, TCP_SYN } from "../../../shared/linux/kernel-constants.ts";
import { TcpOption } from "../../model/frames.ts";
import type { InetSocket, Option } from "../../native/inet-socket.ts";
import type { SocketQueues } from "../../native/socket-queues.ts";
import { Mark } from "../../runtime/network/closings.ts";
import { restoreTimeWait } from "./closed.ts";
import { awaitEffect, checkedEnds, type PeerDouble } from "./peer-double.ts";
import { isLinuxFrom } from "../../../shared/linux/kernel-release.ts";

/** Linux 4.15 to 6.9 forget that number before the listener sees the SYN. A source then waits for such connections instead. */
export const CAN_RESTORE_ARRIVING = isLinuxFrom(6, 10);
/** From tcp_timewait_state_process in Linux. */
const BEHIND_TIME_WAIT = 65_535 + 2;
/** With its headers, a segment of this size just fills a buffer of 32 KiB. */
const SEGMENT_BYTES = 31_744;
const LEAST_SEGMENT_BYTES = 256;
const RECEIVE_BUFFER: Option = [SOL_SOCKET, 8];
const FORCED_RECEIVE_BUFFER: Option = [SOL_SOCKET, 33];
const BUFFER_LOCKS: Option = [SOL_SOCKET, 72];

/** Lists the container's listeners, in the same order each time. Each is valid until the next. */
export type Listeners = () => Iterable<InetSocket>;

export const isArriving = ({ stage }: OwnerlessConnection): boolean =>
  stage === OwnerlessStage.HANDSHAKE || stage === OwnerlessStage.WAITING;

/** Call this within the container's network namespace, when its listeners exist with all their options. */
export function restoreArriving(
  all: readonly OwnerlessConnection[],
  peers: PeerDouble,
  queues: SocketQueues,
  listeners: Listeners,
): void {
  if (all.length === 0) return;
  // A listener whose queue is full ignores a SYN, so all of those come first.
  for (const connection of all) sendSyn(connection, peers);
  awaitEffect("its handshakes", () =>
    all.every((one) => queues.unreadBytesOf(checkedEnds(one.ends)) !== undefined),
  );
  const waiting = all.filter(({ stage }) => stage === OwnerlessStage.WAITING);
  using _room = waiting.some(({ unread }) => unread.byteLength > 0) ? doubleBuffers(listeners) : undefined;
  for (const connection of waiting) complete(connection, peers, queues);
}

/** A connection inherits its listener's buffer, and the bytes of a full one may take more room here than on the source. */
function doubleBuffers(listeners: Listeners): Disposable {
  const resize = (listener: InetSocket, bytes: number): void => {
    const locks = listener.get(BUFFER_LOCKS).readUInt32LE();
    // The kernel doubles the size that it is given, and stops tuning the buffer.
    listener.set(FORCED_RECEIVE_BUFFER, bytes / 2);
    listener.set(BUFFER_LOCKS, locks);
  };
  const sizes: number[] = [];
  for (const listener of listeners()) {
    const bytes = listener.get(RECEIVE_BUFFER).readUInt32LE();
    sizes.push(bytes);
    resize(listener, Math.min(2 * bytes + SEGMENT_BYTES, 2 ** 30));
  }
  return {
    [Symbol.dispose]() {
      for (const listener of listeners()) resize(listener, sizes.shift() ?? 0);
    },
  };
}

function sendSyn(connection: OwnerlessConnection, peers: PeerDouble): void {
  const { hasSack, receiveSequence, segmentBytes, sendScale, sendSequence } = connection;
  const [ends, ownSyn, peerSyn] = [checkedEnds(connection.ends), sendSequence - 1, receiveSequence - 1];
  const earlier = {
    ends,
    sendSequence: ownSyn - BEHIND_TIME_WAIT - 1,
    receiveSequence: peerSyn - 2,
    receiveWindow: 1,
  };
  restoreTimeWait(OwnerlessConnection.fromPartial(earlier), peers, Mark.muted);
  const { nothing, sack, scale } = TcpOption;
  const options = [
    ...[TcpOption.segmentBytes, 4, segmentBytes >> 8, segmentBytes & 0xff],
    ...(hasSack ? [nothing, nothing, sack, 2] : []),
    ...(sendScale === undefined ? [] : [nothing, scale, 3, sendScale]),
  ];
  peers.send(ends, { sequence: peerSyn, acknowledged: 0, flags: TCP_SYN, window: 0xffff, options });
}

function complete(connection: OwnerlessConnection, peers: PeerDouble, queues: SocketQueues): void {
  const {
    hasPeerFin,
    isReset,
    receiveSequence,
    sendScale = 0,
    sendSequence,
    sendWindow,
    unread,
  } = connection;
  const ends = checkedEnds(connection.ends);
  const send = (offset: number, flags: number, data?: Buffer): void =>
    peers.send(ends, {
      ...{ sequence: receiveSequence + offset, acknowledged: sendSequence, flags, ...(data && { data }) },
      window: Math.min(0xffff, sendWindow >> sendScale),
    });
  send(0, TCP_ACK);
  // The window is not known here. A segment that does not fit is dropped, and sent again in smaller pieces.
  for (let [at, pieceBytes] = [0, SEGMENT_BYTES]; at < unread.byteLength;) {
    send(at, TCP_ACK, unread.subarray(at, at + pieceBytes));
    const hasGrown = (): boolean => (queues.unreadBytesOf(ends) ?? 0) > at;
    if (pieceBytes <= LEAST_SEGMENT_BYTES)
      awaitEffect("the bytes of a connection that waits to be accepted", hasGrown);
    if (hasGrown()) at = queues.unreadBytesOf(ends) ?? 0;
    else pieceBytes >>= 1;
  }
  if (hasPeerFin) send(unread.byteLength, TCP_FIN | TCP_ACK);
  const bytes = unread.byteLength + Number(hasPeerFin);
  awaitEffect("a connection that waits to be accepted", () => queues.unreadBytesOf(ends) === bytes);
  if (isReset) send(bytes, TCP_RST);
}

/**
 * Returns rules that take the timestamp off the packets that complete these handshakes, or undefined if there are none. Since Linux
 * 6.15 the connection would remember it, and end with an ACK whose own timestamp the peer refuses.
 */
export function plainHandshakeRules(all: readonly OwnerlessConnection[]): string | undefined {
  const ports = all
    .filter(({ stage }) => stage === OwnerlessStage.HANDSHAKE)
    .map(({ ends }) => checkedEnds(ends))
    .map(({ ownPort, peerPort }) => `${peerPort} . ${ownPort}`);
  if (ports.length === 0) return undefined;
  return `table inet godwit-handshakes {
    set open { type inet_service . inet_service; timeout 2m; elements = { ${[...new Set(ports)].join(", ")} }; }
    chain in { type filter hook input priority filter; tcp sport . tcp dport @open tcp flags & syn == 0 reset tcp option timestamp; }
  }\n`;
}
