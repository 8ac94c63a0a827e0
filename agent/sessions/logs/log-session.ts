/** Sends a container's log to one client. */

import { setTimeout as delay } from "node:timers/promises";

import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError } from "../../../shared/error.ts";
import { LogChunk, type LogsOpen } from "../../../proto/gen/godwit/v1/agent.ts";
import { followLog, logRange, type LogPiece, readLog, tailOffset } from "../../shim/log-store.ts";
import type { TokenBucket } from "../../stream/token-bucket.ts";

const CHUNK_BYTES = 256 * 1024;
/** A smaller read costs the agent as much time as one of this size. */
const LEAST_COST_BYTES = 64 * 1024;
/**
 * Core NATS has no back-pressure. After this many chunks, the session waits for the server, which limits what
 * this agent buffers. The API limits what a slow client leaves unread: it ends the session and continues from
 * its offset later.
 */
const CHUNKS_PER_FLUSH = 8;

export type EndReason = "moved" | "removed" | "done";

/** One client's session that reads or follows a container's log. */
export class LogSession {
  readonly containerId: string;
  readonly outputSubject: string;
  readonly #connection: NatsConnection;
  readonly #open: LogsOpen;
  readonly #directory: string;
  readonly #rate: TokenBucket | undefined;
  readonly #stopping = new AbortController();
  /** Aborted when the log will not grow any more. What it already has is still sent. */
  readonly #finishing = new AbortController();
  #reason = "done";
  #unflushedChunks = 0;

  constructor(connection: NatsConnection, open: LogsOpen, directory: string, rate?: TokenBucket) {
    this.#rate = rate;
    this.containerId = open.containerId;
    this.outputSubject = open.outputSubject;
    this.#connection = connection;
    this.#open = open;
    this.#directory = directory;
  }

  /** Ends the session at once and tells the client `reason`. */
  end(reason: string): void {
    if (this.#stopping.signal.aborted) return;
    this.#reason = reason;
    this.#stopping.abort();
  }

  /** Ends the session when everything that is in the log now has been sent. */
  finish(reason: EndReason): void {
    if (this.#stopping.signal.aborted || this.#finishing.signal.aborted) return;
    this.#reason = reason;
    this.#finishing.abort();
  }

  /** Sends the log, and then a last chunk with the reason for the end. */
  async run(): Promise<void> {
    let next = this.#open.fromOffset;
    let failure: string | undefined;
    try {
      if (next === 0) next = await tailOffset(this.#directory, this.#open.tail);
      // Tells the client its offset, even if there is nothing to read for a long time.
      this.#send({ offset: next });
      const pieces = this.#open.follow ? this.#follow(next) : this.#read(next);
      for await (const { offset, data } of pieces) {
        if (this.#stopping.signal.aborted) break;
        await this.#sendPiece(offset, data);
        next = offset + data.length;
        await this.#keepRate(data.length);
      }
    } catch (error) {
      failure = `could not read the log: ${GodwitError.from(error).message}`;
    }
    this.#send({ offset: next, end: true, reason: failure ?? this.#reason });
    await this.#connection.flush();
  }

  async #keepRate(bytes: number): Promise<void> {
    this.#rate?.spend(Math.max(bytes, LEAST_COST_BYTES), performance.now());
    const waitMs = this.#rate?.waitMs(performance.now()) ?? 0;
    if (waitMs > 0) await delay(waitMs);
  }

  #follow(from: number): AsyncIterable<LogPiece> {
    return followLog(this.#directory, from, this.#stopping.signal, this.#finishing.signal);
  }

  /** Reads what is in the log now, and ignores what the container writes meanwhile. */
  async *#read(from: number): AsyncGenerator<LogPiece> {
    const { endOffset } = await logRange(this.#directory);
    for (let next = from; next < endOffset;) {
      const piece = await readLog(this.#directory, next, CHUNK_BYTES);
      if (piece.data.length === 0) return;
      yield piece;
      next = piece.offset + piece.data.length;
    }
  }

  async #sendPiece(offset: number, data: Buffer): Promise<void> {
    for (let sent = 0; sent < data.length; sent += CHUNK_BYTES) {
      this.#send({ offset: offset + sent, data: data.subarray(sent, sent + CHUNK_BYTES) });
      this.#unflushedChunks += 1;
      if (this.#unflushedChunks < CHUNKS_PER_FLUSH) continue;
      this.#unflushedChunks = 0;
      await this.#connection.flush();
    }
  }

  #send(chunk: Partial<LogChunk>): void {
    this.#connection.publish(this.outputSubject, LogChunk.encode(LogChunk.fromPartial(chunk)).finish());
  }
}
