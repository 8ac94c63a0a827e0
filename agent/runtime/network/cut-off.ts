/**
 * Resets connections that CRIU leaves out of a dump.
 *
 * These are connections that no process of the container had open when it was frozen, and whose peers had not received
 * everything yet. The peers would wait for ever, because they have nothing to send and nobody sends to them. So each
 * gets a probe that it must answer, from where the container runs now. The answer reaches a kernel that does not know
 * the connection and resets it.
 */

import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";

import { readIfExists } from "../../../shared/files/missing.ts";
import { addressBytes } from "../../model/addresses.ts";
import { checksumOf } from "../../model/frames.ts";
import { IPPROTO_TCP, TCP_ACK } from "../../../shared/linux/kernel-constants.ts";
import { sendPacketsFrom } from "../../native/raw-socket.ts";
import type { ConnectionEnds } from "../../native/socket-queues.ts";

/** File with these connections in the folder of the dump. */
const FILE = "godwit-cut-off.json";
/** Largest number of connections that are reset. The others are left to their own time-outs. */
const MOST = 10_000;

const IP_BYTES = 20;
const TCP_BYTES = 20;

/** Saves the connections in the folder of the dump, with which they get to the target. */
export function noteCutOff(imagesDir: string, connections: readonly ConnectionEnds[]): void {
  if (connections.length > 0)
    writeFileSync(`${imagesDir}/${FILE}`, JSON.stringify(connections.slice(0, MOST)), { mode: 0o600 });
}

/**
 * Makes the peers of the saved connections close them. Call this once packets that end connections may leave
 * the container's network namespace (closings.ts). Returns the number of connections.
 */
export function resetCutOff(imagesDir: string, namespacePath: string): number {
  const text = readIfExists(`${imagesDir}/${FILE}`);
  if (text === undefined) return 0;
  const connections: unknown = JSON.parse(text);
  const known = (Array.isArray(connections) ? (connections as unknown[]) : []).filter(isConnection);
  sendPacketsFrom(namespacePath, known.slice(0, MOST).map(probeFor));
  return known.length;
}

/**
 * Returns a segment out of sequence: an end that still has the connection answers with its state (RFC 9293,
 * 3.10.7.4).
 */
function probeFor(ends: ConnectionEnds): Buffer {
  const packet = Buffer.alloc(IP_BYTES + TCP_BYTES);
  packet.writeUInt8(0x45, 0);
  packet.writeUInt16BE(packet.byteLength, 2);
  packet.writeUInt8(64, 8);
  packet.writeUInt8(IPPROTO_TCP, 9);
  Buffer.from(addressBytes(ends.localAddress)).copy(packet, 12);
  Buffer.from(addressBytes(ends.remoteAddress)).copy(packet, 16);
  const segment = packet.subarray(IP_BYTES);
  segment.writeUInt16BE(ends.localPort, 0);
  segment.writeUInt16BE(ends.remotePort, 2);
  segment.writeUInt32BE(randomInt(2 ** 32), 4);
  segment.writeUInt32BE(randomInt(2 ** 32), 8);
  segment.writeUInt8((TCP_BYTES / 4) << 4, 12);
  segment.writeUInt8(TCP_ACK, 13);
  // TCP's checksum also covers both addresses, the protocol and the length.
  segment.writeUInt16BE(checksumOf(packet.subarray(12), Buffer.from([0, IPPROTO_TCP, 0, TCP_BYTES])), 16);
  return packet;
}

function isConnection(value: unknown): value is ConnectionEnds {
  const { localAddress, localPort, remoteAddress, remotePort } = (value ?? {}) as Partial<
    Record<string, unknown>
  >;
  return [localAddress, remoteAddress].every(isAddress) && [localPort, remotePort].every(isPort);
}

const isAddress = (value: unknown): boolean => typeof value === "string" && /^\d+(\.\d+){3}$/.test(value);
const isPort = (value: unknown): boolean =>
  Number.isInteger(value) && Number(value) > 0 && Number(value) < 65_536;
