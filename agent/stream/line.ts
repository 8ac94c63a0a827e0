/** The parts that both kinds of line share. A line carries the messages of one stream, through NATS or directly. */

import type { OnReadOpts, Socket } from "node:net";

import type { Logger } from "pino";

import { messageOf } from "../../shared/error.ts";
import { forceBuffer } from "../native/forced-buffers.ts";
import { CHUNK_BYTES, MAX_CHUNK_BYTES } from "./frames.ts";
import type { MessageReader } from "./message-reader.ts";
import { MOST_CHUNKS } from "./window-size.ts";

/** No message of a stream is longer. */
export const MAX_MESSAGE_BYTES = MAX_CHUNK_BYTES + 1024;
/** A closed line has this long to send what it still holds. */
const LINGER_MS = 10_000;

export interface LineListener {
  /** Returns memory of this length for a message. */
  room(bytes: number): Buffer;
  /** The memory belongs to the listener. */
  message(bytes: Buffer): void;
}

/** Runs a step of a reader, and ends the socket if its data is invalid. */
export function readOrEnd(socket: Socket, read: () => void): boolean {
  try {
    read();
  } catch (error) {
    socket.destroy(error as Error);
  }
  return true;
}

/** Returns the option that makes a socket read into the reader's memory instead of new buffers. */
export const readingInto = (reader: MessageReader, socket: () => Socket): OnReadOpts => ({
  buffer: () => reader.buffer,
  callback: (count) => readOrEnd(socket(), () => reader.took(count)),
});

/**
 * Lets a socket have the largest window in flight. By default Linux allows 4 MiB, which 1 Gbit/s exceeds at 35 ms. A socket
 * that connects must have a `localAddress`, or it has no descriptor until it is too late for its receive buffer.
 */
export function widen(socket: Socket, which: "send" | "receive", logger: Pick<Logger, "warn">): void {
  try {
    forceBuffer(socket, which, MOST_CHUNKS * CHUNK_BYTES);
  } catch (error) {
    logger.warn({ why: messageOf(error) }, "the host's TCP buffers limit a stream over a long distance");
  }
}

/** Writes the parts with one system call and without copying them. They must not change until they have arrived. */
export function writeTogether(socket: Socket, ...parts: (string | Uint8Array)[]): void {
  if (!socket.writable) return;
  socket.cork();
  for (const part of parts) socket.write(part);
  socket.uncork();
}

/** Closes a socket after its last message, which may say why the stream has ended. */
export function closeGently(socket: Socket): void {
  if (socket.connecting || socket.destroyed) return void socket.destroy();
  const timer = setTimeout(() => socket.destroy(), LINGER_MS).unref();
  socket.once("close", () => clearTimeout(timer));
  socket.end().unref();
}
