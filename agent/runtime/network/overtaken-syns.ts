/**
 * Finds held SYNs whose repetition has reached the container first, as on a host that is short of CPU time. TCP ignores
 * such a SYN. But conntrack takes it for a new connection once the peer has repeated its FIN, and stops translating the old one.
 */

import { TCP_ACK, TCP_SYN, TcpState } from "../../../shared/linux/kernel-constants.ts";
import { ipPacketOf, segmentOf } from "../../model/frames.ts";
import { portsOf, type TcpSocket } from "../../model/tcp-socket.ts";
import { VNET_HEADER_BYTES } from "../../native/packet-socket.ts";

/** No peer repeats a FIN sooner than this, so a quick delivery need not list the sockets. */
const HARMLESS_MS = 100;

/** Says whether a held packet should still be delivered. */
export type IsWanted = (packet: Buffer) => boolean;

export const ALL_WANTED: IsWanted = () => true;

/** Call this just before packets can reach the container. */
export function unlessOvertaken(
  sockets: () => Iterable<Pick<TcpSocket, "ownPort" | "peerPort" | "state">>,
  nowMs = (): number => performance.now(),
): IsWanted {
  let [connections, listedAtMs] = [new Set<number>(), nowMs()];
  return (packet) => {
    if (connections.size === 0 && nowMs() - listedAtMs < HARMLESS_MS) return true;
    const ip = ipPacketOf(packet.subarray(VNET_HEADER_BYTES));
    const segment = ip && segmentOf(ip);
    if (segment === undefined || (segment.flags & (TCP_SYN | TCP_ACK)) !== TCP_SYN) return true;
    if (nowMs() - listedAtMs >= HARMLESS_MS) {
      const open = [...sockets()].filter(({ state }) => state !== TcpState.synReceived);
      connections = new Set(open.map(({ ownPort, peerPort }) => portsOf(ownPort, peerPort)));
      listedAtMs = nowMs();
    }
    return !connections.has(portsOf(segment.toPort, segment.fromPort));
  };
}
