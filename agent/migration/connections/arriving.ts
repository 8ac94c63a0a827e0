/**
 * Restores handshakes, and connections that wait to be accepted, by repeating their peers' packets to the listener.
 *
 * The listener must choose the same first sequence number as on the source. Linux chooses it freely except in one case: a SYN
 * that meets a connection in TIME_WAIT gets a number at a fixed distance behind that connection's last (RFC 1122, 4.2.2.13).
 * So such a connection is made first. Nothing chooses the clock of TCP's timestamps, so these connections go on without them.
 */

import { OwnerlessConnection, OwnerlessStage } from "../../../proto/gen/godwit/v1/connection.ts";
import { TCP_ACK, TCP_FIN, TCP_RST, TCP_SYN } from "../../../shared/linux/kernel-constants.ts";
import { TcpOption } from "../../model/frames.ts";
import type { SocketQueues } from "../../native/socket-queues.ts";
import { Mark } from "../../runtime/network/closings.ts";
import { restoreTimeWait } from "./closed.ts";
import { awaitEffect, checkedEnds, type PeerDouble } from "./peer-double.ts";

/** From tcp_timewait_state_process in Linux. */
const BEHIND_TIME_WAIT = 65_535 + 2;
/** With its headers, a segment of this size just fills a buffer of 32 KiB, so the queue takes no more room than before. */
const SEGMENT_BYTES = 31_744;

export const isArriving = ({ stage }: OwnerlessConnection): boolean =>
  stage === OwnerlessStage.HANDSHAKE || stage === OwnerlessStage.WAITING;

/** Call this within the container's network namespace, when its listeners exist with all their options. */
export function restoreArriving(
  all: readonly OwnerlessConnection[],
  peers: PeerDouble,
  queues: SocketQueues,
): void {
  if (all.length === 0) return;
  // A listener whose queue is full ignores a SYN, so all of those come first.
  for (const connection of all) sendSyn(connection, peers);
  awaitEffect("its handshakes", () =>
    all.every((one) => queues.unreadBytesOf(checkedEnds(one.ends)) !== undefined),
  );
  for (const connection of all.filter(({ stage }) => stage === OwnerlessStage.WAITING))
    complete(connection, peers, queues);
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
  for (let at = 0; at < unread.byteLength; at += SEGMENT_BYTES)
    send(at, TCP_ACK, unread.subarray(at, at + SEGMENT_BYTES));
  if (hasPeerFin) send(unread.byteLength, TCP_FIN | TCP_ACK);
  const bytes = unread.byteLength + Number(hasPeerFin);
  awaitEffect("a connection that waits to be accepted", () => queues.unreadBytesOf(ends) === bytes);
  if (isReset) send(bytes, TCP_RST);
}
