/**
 * The way back for the packets that the target of an aborted move has held. TCP would repeat them, but UDP does not.
 *
 * They go through the tunnel in disguise. With their real senders, all bridges would learn that those are at the target.
 * With their real type, the container could get a packet of which its host has delivered a copy already.
 */

import { ETHERTYPE_IPV4, ETHERTYPE_IPV6 } from "../../../shared/linux/kernel-constants.ts";
import {
  FRAMES_AT_A_TIME,
  type HeardPacket,
  type PacketSocket,
  RETURNED_TYPES,
  VNET_HEADER_BYTES,
} from "../../native/packet-socket.ts";

const SENDER_AT = VNET_HEADER_BYTES + 6;
const ETHERTYPE_AT = VNET_HEADER_BYTES + 12;
/** No MAC address of the container network has this bit in its first byte. */
const DISGUISE = 0x08;
const REAL_TYPES = [ETHERTYPE_IPV4, ETHERTYPE_IPV6];
/** Both hosts pass packets on for this long, because senders turn to the source only when it has thawed the container. */
const LINGER_MS = 10_000;

function retyped(packet: Buffer, from: readonly number[], to: readonly number[]): Buffer[] {
  const type = to[from.indexOf(packet.readUInt16BE(ETHERTYPE_AT))];
  if (type === undefined) return [];
  const copy = Buffer.from(packet);
  copy.writeUInt16BE(type, ETHERTYPE_AT);
  copy.writeUInt8(copy.readUInt8(SENDER_AT) ^ DISGUISE, SENDER_AT);
  return [copy];
}

export const isReturned = (packet: Buffer): boolean =>
  RETURNED_TYPES.includes(packet.readUInt16BE(ETHERTYPE_AT));

/** Disguises the IP packets, and leaves out the others. */
export const disguised = (packets: readonly Buffer[]): Buffer[] =>
  packets.flatMap((packet) => retyped(packet, REAL_TYPES, RETURNED_TYPES));

/** Restores the disguised packets, and leaves out the others. */
export const undisguised = (packets: readonly Buffer[]): Buffer[] =>
  packets.flatMap((packet) => retyped(packet, RETURNED_TYPES, REAL_TYPES));

/** Takes over a socket, passes on what it has captured and captures for a while, and closes it. */
export function linger(socket: PacketSocket, passOn: (heard: HeardPacket[]) => void): DisposableStack {
  const open = new DisposableStack();
  open.use(socket);
  open.use(setTimeout(() => open.dispose(), LINGER_MS).unref());
  socket.watch(() => passOn(socket.take(FRAMES_AT_A_TIME)));
  return open;
}
