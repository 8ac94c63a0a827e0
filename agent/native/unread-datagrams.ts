/** Copies the datagrams that wait in a UDP socket, and leaves them there. */

import { constants } from "node:os";

import koffi from "koffi";

import type { Datagram } from "../../proto/gen/godwit/v1/connection.ts";
import { failed } from "../../shared/linux/errno.ts";
import { IPPROTO_UDP, MSG_DONTWAIT, SOL_SOCKET } from "../../shared/linux/kernel-constants.ts";
import { endOf, type InetSocket, type Option } from "./inet-socket.ts";
import { addressOf } from "./sockets.ts";

const recvmsg = koffi.load("libc.so.6").func("intptr_t recvmsg(int fd, void *message, int flags)");

const MSG_PEEK = 2;
const PEEK_OFFSET: Option = [SOL_SOCKET, 42];
/** With these options of IPv4 and IPv6, each datagram comes with its destination, in a control message of the same number. */
const DESTINATION: Option = [0, 20];
const DESTINATION6: Option = [41, 74];
/** This control message says that the kernel has joined datagrams of this size (UDP_GRO). */
const JOINED: Option = [IPPROTO_UDP, 104];
const HEADER_BYTES = 16;

const [sender, data, control, vector, message] = [28, 65_536, 1_024, 16, 56].map((bytes) =>
  Buffer.allocUnsafeSlow(bytes),
) as [Buffer, Buffer, Buffer, Buffer, Buffer];

/** The socket's processes must be frozen, and it must have no error to report, because any read would take that. */
export function unreadDatagramsOf(socket: InetSocket): Datagram[] {
  using undo = new DisposableStack();
  const options: [Option, number][] = [
    [PEEK_OFFSET, 0],
    [DESTINATION, 1],
  ];
  if (socket.isIpv6) options.push([DESTINATION6, 1]);
  for (const [option, value] of options) {
    undo.adopt(socket.get(option).readUInt32LE(), (before) => socket.set(option, before));
    socket.set(option, value);
  }
  const all: Datagram[] = [];
  for (let more; (more = peek(socket)) !== undefined;) all.push(...more);
  return all;
}

function peek({ descriptor }: InetSocket): Datagram[] | undefined {
  // These are a struct iovec and a struct msghdr, whose lengths the kernel overwrites.
  const fill = (into: Buffer, ...words: number[]): void =>
    words.forEach((word, at) => into.writeBigUInt64LE(BigInt(word), 8 * at));
  fill(vector, addressOf(data), data.length);
  fill(
    message,
    addressOf(sender),
    sender.length,
    addressOf(vector),
    1,
    addressOf(control),
    control.length,
    0,
  );
  const bytes = Number(recvmsg(descriptor, message, MSG_PEEK | MSG_DONTWAIT));
  if (bytes < 0 && koffi.errno() === constants.errno.EAGAIN) return undefined;
  if (bytes < 0) throw failed("recvmsg");
  const notes = control.subarray(0, message.readUInt32LE(40));
  const destination = noteIn(notes, DESTINATION) ?? noteIn(notes, DESTINATION6);
  // A socket that is shut down returns 0 without a datagram.
  if (destination === undefined) return undefined;
  const [[ownAddress, ownPort], [peerAddress, peerPort]] = [endOf(destination), endOf(sender)];
  const eachBytes = noteIn(notes, JOINED)?.readUInt16LE() ?? Math.max(1, bytes);
  return Array.from({ length: Math.max(1, Math.ceil(bytes / eachBytes)) }, (_, at) => ({
    ends: { ownAddress, ownPort, peerAddress, peerPort },
    data: Buffer.from(data.subarray(at * eachBytes, Math.min(bytes, (at + 1) * eachBytes))),
  }));
}

function noteIn(notes: Buffer, [level, type]: Option): Buffer | undefined {
  for (let at = 0; at + HEADER_BYTES <= notes.length; at += Math.ceil(notes.readUInt32LE(at) / 8) * 8)
    if (notes.readInt32LE(at + 8) === level && notes.readInt32LE(at + 12) === type)
      return notes.subarray(at + HEADER_BYTES);
  return undefined;
}
