/**
 * Keeps the errors that TCP and UDP sockets have not reported yet. Without them, half an answer and a reset would read as a
 * whole answer. No system call sets an error, so the target restores the socket as it was before, and repeats the cause.
 */

import { constants } from "node:os";

import type { FailedSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import { IPPROTO_TCP, IPPROTO_UDP, TCP_RST } from "../../../shared/linux/kernel-constants.ts";
import type { InetSocket } from "../../native/inet-socket.ts";
import { kernelTcp } from "../../native/kernel-tcp.ts";
import { endOfQueue } from "../../native/socket-repair.ts";
import { checkedEnds, type PeerDouble } from "./peer-double.ts";

const { ECONNREFUSED, ECONNRESET, EMSGSIZE, ENETUNREACH } = constants.errno;

/** Describes a socket that has an error, unless that need not move. A TCP socket must be in repair mode. */
export function readFailure(socket: InetSocket, inode: number, isUdp: boolean): FailedSocket[] {
  const [sendSequence, received] = isUdp
    ? [0, 0]
    : [endOfQueue(socket, "send"), endOfQueue(socket, "receive")];
  const receiveSequence = received === 0 ? undefined : received;
  const kernel = kernelTcp();
  // Without BPF, only the program can ask which error it is. These are the usual ones.
  const error =
    kernel instanceof Error
      ? { errno: receiveSequence === undefined ? ECONNREFUSED : ECONNRESET, hasPeerFin: false }
      : kernel.errorOf(socket.descriptor);
  // The target finds the path's MTU out for itself.
  if (error.errno === 0 || error.errno === EMSGSIZE) return [];
  return [{ inode, ends: socket.ends(), isUdp, sendSequence, receiveSequence, ...error }];
}

/** Call this within the container's network namespace, when CRIU has restored the socket. */
export function repeatFailure(socket: FailedSocket, peers: PeerDouble): void {
  const { errno, isUdp, receiveSequence, sendSequence } = socket;
  const ends = checkedEnds(socket.ends);
  if (receiveSequence !== undefined)
    return peers.send(ends, { sequence: receiveSequence, acknowledged: 0, flags: TCP_RST, window: 0 });
  const what = errno === ECONNREFUSED ? "port" : errno === ENETUNREACH ? "network" : "host";
  peers.refuse(ends, isUdp ? IPPROTO_UDP : IPPROTO_TCP, sendSequence - 1, what);
}
