/** Lists the TCP connections of a network namespace, for telling their peers that they end. */

import { TcpState } from "../../shared/linux/kernel-constants.ts";
import { SocketQueues } from "./socket-queues.ts";

const maskOf = (...states: number[]): number => states.reduce((mask, state) => mask | (1 << state), 0);

export const Connections = {
  /** The socket can still send. */
  open: maskOf(TcpState.established, TcpState.closeWait),
  /** It is closed, and its peer has not acknowledged that. */
  closing: maskOf(TcpState.finWait1, TcpState.lastAck, TcpState.closing),
  /** It has sent everything, and may wait for an answer. */
  closed: maskOf(TcpState.finWait2),
} as const;
const PEER_CLOSED = maskOf(TcpState.closeWait, TcpState.lastAck, TcpState.closing);

/** The address has 4 or 16 bytes. */
export interface Endpoint {
  readonly address: Buffer;
  readonly port: number;
}

export interface TcpConnection {
  readonly own: Endpoint;
  readonly peer: Endpoint;
  /** The peer has not acknowledged this many bytes yet. A FIN counts as one byte. */
  readonly unsentBytes: number;
  readonly hasPeerClosed: boolean;
}

export function* tcpConnectionsOf(namespacePath: string, states: number): Generator<TcpConnection> {
  using queues = SocketQueues.openIn(namespacePath);
  for (const socket of queues.tcpSockets(states)) {
    const { ownAddress, ownPort, peerAddress, peerPort } = socket.ends();
    yield {
      own: { address: ownAddress, port: ownPort },
      peer: { address: peerAddress, port: peerPort },
      unsentBytes: socket.unacknowledgedBytes,
      hasPeerClosed: (maskOf(socket.state) & PEER_CLOSED) !== 0,
    };
  }
}
