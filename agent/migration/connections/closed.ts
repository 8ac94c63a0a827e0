/** Restores a connection that its program has closed, so that the kernel can finish it. */

import { type OwnerlessConnection, OwnerlessStage } from "../../../proto/gen/godwit/v1/connection.ts";
import { TCP_ACK, TCP_FIN, TcpState } from "../../../shared/linux/kernel-constants.ts";
import { RepairedConnection } from "../../native/repaired-connection.ts";
import { awaitEffect, checkedEnds, type PeerDouble } from "./peer-double.ts";

/** Call this within the container's network namespace. The result is silent until `letFinish`. */
export function restoreClosed(connection: OwnerlessConnection, peers: PeerDouble): RepairedConnection {
  const { hasPeerFin, receiveSequence, sendScale = 0, sendSequence, sendWindow, stage } = connection;
  const ends = checkedEnds(connection.ends);
  using failed = new DisposableStack();
  const restored = failed.use(new RepairedConnection(ends, connection));
  const reach = (state: number, flags: number, acknowledged: number): void => {
    const window = Math.min(0xffff, sendWindow >> sendScale);
    peers.send(ends, { sequence: receiveSequence, acknowledged, flags, window });
    awaitEffect("a closed connection", () => restored.state === state);
  };
  if (hasPeerFin) reach(TcpState.closeWait, TCP_FIN | TCP_ACK, sendSequence);
  if (stage !== OwnerlessStage.CLOSED) restored.socket.endOutput();
  if (stage === OwnerlessStage.FIN_ACKNOWLEDGED) reach(TcpState.finWait2, TCP_ACK, sendSequence + 1);
  failed.move();
  return restored;
}

/** Leaves a connection in TIME_WAIT. The sequence numbers are those of the two FINs. */
export function restoreTimeWait(connection: OwnerlessConnection, peers: PeerDouble, mark = 0): void {
  const { receiveSequence: sequence, sendSequence } = connection;
  const ends = checkedEnds(connection.ends);
  using restored = new RepairedConnection(ends, connection, mark);
  restored.socket.endOutput();
  peers.send(ends, { sequence, acknowledged: sendSequence + 1, flags: TCP_FIN | TCP_ACK, window: 0 });
  // The socket hands the connection over to a smaller structure.
  awaitEffect("a connection in TIME_WAIT", () => restored.state === TcpState.closed);
}
