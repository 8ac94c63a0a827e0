/** Decides what a unicast frame means for a sleeping container. No I/O. */

import { IPPROTO_TCP, TCP_ACK, TCP_FIN, TCP_RST, TCP_SYN } from "../../shared/linux/kernel-constants.ts";
import { type IpPacket, ipPacketOf, segmentOf } from "./frames.ts";
import { acknowledgementOf } from "./packets.ts";

/** The type of an echo request, by the protocol numbers of ICMP and ICMPv6. */
const ECHO_REQUESTS = new Map([
  [1, 8],
  [58, 128],
]);

/** The host needs this much of a sleeper's TCP connection to answer its keepalive probes. */
export interface SleepingConnection {
  /** The peer's address has 8 or 32 hexadecimal digits. */
  readonly peer: string;
  readonly peerPort: number;
  readonly port: number;
  /** The sequence number that the container expects next. */
  readonly nextSequence: number;
  /** The receive window as a header has it, that is, scaled. */
  readonly window: number;
  /** The container has written data that the peer has not acknowledged. */
  readonly isSending: boolean;
}

export const connectionKey = ({
  peer,
  peerPort,
  port,
}: Pick<SleepingConnection, "peer" | "peerPort" | "port">): string => `${peer} ${peerPort} ${port}`;

export type Verdict =
  | { readonly kind: "ignore" }
  /** The frame is held, and the container gets it when it has woken. */
  | { readonly kind: "wake" }
  | { readonly kind: "answer"; readonly frame: Buffer };

const IGNORE: Verdict = { kind: "ignore" };
const WAKE: Verdict = { kind: "wake" };

/** @param connectionOf looks a connection up by its `connectionKey` */
export function verdictOn(
  frame: Buffer,
  connectionOf: (key: string) => SleepingConnection | undefined,
): Verdict {
  const packet = ipPacketOf(frame);
  if (packet === undefined) return IGNORE;
  if (packet.protocol === IPPROTO_TCP) return verdictOnTcp(frame, packet, connectionOf);
  // The kernel answers neighbour discovery by itself, and an ICMP error asks for nothing.
  const echoRequest = ECHO_REQUESTS.get(packet.protocol ?? 0);
  return echoRequest === undefined || packet.body[0] === echoRequest ? WAKE : IGNORE;
}

function verdictOnTcp(
  frame: Buffer,
  packet: IpPacket,
  connectionOf: (key: string) => SleepingConnection | undefined,
): Verdict {
  const segment = segmentOf(packet);
  if (segment === undefined) return IGNORE;
  const { dataBytes, flags, fromPort: peerPort, sequence, toPort: port } = segment;
  const connection = connectionOf(connectionKey({ peer: packet.from.toString("hex"), peerPort, port }));
  // Only the container's kernel can accept a new connection, or tell a peer that an old one is gone.
  if (connection === undefined) return (flags & TCP_RST) === 0 ? WAKE : IGNORE;
  if ((flags & (TCP_SYN | TCP_FIN | TCP_RST | TCP_ACK)) !== TCP_ACK || connection.isSending) return WAKE;
  // A keepalive probe repeats the last sequence number, and on some systems has one byte (RFC 9293, 3.8.4).
  if ((sequence + 1) >>> 0 === connection.nextSequence && dataBytes <= 1)
    return { kind: "answer", frame: acknowledgementOf(frame, packet, segment, connection) };
  // A bare ACK with a later sequence number follows data that was lost on its way here.
  return dataBytes === 0 && sequence === connection.nextSequence ? IGNORE : WAKE;
}
