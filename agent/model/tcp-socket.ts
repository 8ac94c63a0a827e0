/** Describes the TCP sockets of a container as the kernel lists them. No I/O. */

import type { ConnectionEnds } from "../../proto/gen/godwit/v1/connection.ts";
import { TcpState } from "../../shared/linux/kernel-constants.ts";

/** Most sockets in TIME_WAIT are left out. The fields from `hasUnread` on are valid only for those that a process has. */
export interface TcpSocket {
  /** A handshake is always in `synReceived`. */
  readonly state: number;
  /** False before a process has accepted the connection, and after the last one has closed it. */
  readonly isOwned: boolean;
  readonly ownPort: number;
  readonly peerPort: number;
  /** This may take some microseconds. */
  ends(): ConnectionEnds;
  readonly hasUnread: boolean;
  /** The peer has not acknowledged all that was written. */
  readonly isSending: boolean;
  /** The peer has sent data since the container last did. */
  readonly hasPeerSpokenLast: boolean;
  /** Its program got the connection with the SYN (TCP Fast Open), and the handshake is not complete. */
  readonly isOpeningFast: boolean;
  /** It has not read past an urgent byte that is kept apart from the stream. Only BPF tells this. */
  readonly hasUrgent: boolean;
  /** Counts the segments with data, since the socket was made or restored. */
  readonly segmentsSent: number;
}

/** Whether CRIU leaves the connection out, although its peer still needs something of it. */
export const isUnfinished = ({ isOwned, state }: TcpSocket): boolean =>
  !isOwned && state !== TcpState.finWait2 && state !== TcpState.timeWait;

/** Both ports of a connection in one number. */
export const portsOf = (ownPort: number, peerPort: number): number => ownPort * 2 ** 16 + peerPort;

/** Whether both ends of a connection are in the container. */
export const isInside = ({
  ownAddress,
  peerAddress,
}: Pick<ConnectionEnds, "ownAddress" | "peerAddress">): boolean =>
  ownAddress.equals(peerAddress) || (peerAddress.byteLength === 4 && peerAddress[0] === 127);
