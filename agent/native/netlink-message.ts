/** Builds and takes apart netlink messages and their attributes (netlink(7)). */

import { GodwitError } from "../../shared/error.ts";
import { NLMSG_ERROR, NLMSG_HEADER_BYTES } from "../../shared/linux/kernel-constants.ts";
import { receiveNetlink } from "./netlink-socket.ts";

const NLM_F_REQUEST = 1;
export const NLM_F_ACK = 4;
export const NLM_F_CREATE = 0x400;
const NLA_F_NESTED = 0x8000;
const NLA_TYPE_MASK = 0x3fff;
const ANSWER_BYTES = 4_096;

const padded = (length: number): number => (length + 3) & ~3;

export function attribute(type: number, value: Uint8Array): Buffer {
  const bytes = Buffer.alloc(4 + padded(value.byteLength));
  bytes.writeUInt16LE(4 + value.byteLength, 0);
  bytes.writeUInt16LE(type, 2);
  bytes.set(value, 4);
  return bytes;
}

export const text = (type: number, value: string): Buffer => attribute(type, Buffer.from(`${value}\0`));

export const nested = (type: number, ...inner: readonly Buffer[]): Buffer =>
  attribute(type | NLA_F_NESTED, Buffer.concat(inner));

/** Netfilter has its numbers in network byte order, unlike the rest of netlink. */
export function bigEndian(type: number, number: number, bytes = 4): Buffer {
  const value = Buffer.alloc(bytes);
  value.writeUIntBE(number, 0, bytes);
  return attribute(type, value);
}

/** Returns the values of the attributes, at the index of their types. */
export function attributesOf(bytes: Buffer | undefined): (Buffer | undefined)[] {
  const values: Buffer[] = [];
  for (let at = 0; bytes !== undefined && at + 4 <= bytes.byteLength;) {
    const length = Math.max(4, bytes.readUInt16LE(at));
    values[bytes.readUInt16LE(at + 2) & NLA_TYPE_MASK] = bytes.subarray(at + 4, at + length);
    at += padded(length);
  }
  return values;
}

export function message(type: number, flags: number, ...parts: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(NLMSG_HEADER_BYTES), ...parts]);
  bytes.writeUInt32LE(bytes.byteLength, 0);
  bytes.writeUInt16LE(type, 4);
  bytes.writeUInt16LE(NLM_F_REQUEST | flags, 6);
  return bytes;
}

export function* messagesOf(datagram: Buffer): Generator<{ type: number; body: Buffer }> {
  for (let at = 0; at + NLMSG_HEADER_BYTES <= datagram.byteLength;) {
    const length = Math.max(NLMSG_HEADER_BYTES, datagram.readUInt32LE(at));
    yield {
      type: datagram.readUInt16LE(at + 4),
      body: datagram.subarray(at + NLMSG_HEADER_BYTES, at + length),
    };
    at += padded(length);
  }
}

const answer = Buffer.alloc(ANSWER_BYTES);

/** Reads the answer to a message that was sent with NLM_F_ACK. Returns its errno, which is 0 for success. */
export function acknowledgement(descriptor: number): number {
  const bytes = receiveNetlink(descriptor, answer);
  if (bytes < NLMSG_HEADER_BYTES + 4 || answer.readUInt16LE(4) !== NLMSG_ERROR)
    throw new GodwitError("internal", "unexpected answer from netlink");
  return Math.abs(answer.readInt32LE(NLMSG_HEADER_BYTES));
}
