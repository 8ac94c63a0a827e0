/** The receiving end of a migration stream, on the target host. */

import { createHash } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError } from "../../proto/contract/error.ts";
import { Credit } from "../../proto/gen/godwit/v1/stream.ts";
import { systemClock, tickPeriodMs, type Clock } from "./clock.ts";
import { checksumBytes, ChunkDecompressor, loadChecksum } from "./compression.ts";
import { CHUNK_BYTES, decodeChunk, FRAME_HEAD_BYTES, type DataChunk, type Frame } from "./frames.ts";
import { GarbageMeter } from "./garbage.ts";
import type { StreamEnds } from "./handshake.ts";
import { ReceiverWindow } from "./receiver-window.ts";
import { SealedKind, type SealedMessage } from "./sealing.ts";
import { SecureLink } from "./secure-link.ts";
import { DEFAULT_IDLE_TIMEOUT_MS, DEFAULT_WINDOW_BYTES } from "./sender.ts";

export interface ReceiverOptions {
  readonly connection: NatsConnection;
  readonly ends: StreamEnds;
  readonly signal: AbortSignal;
  readonly windowBytes?: number;
  /** How long the sender may be silent, also at the start. */
  readonly idleTimeoutMs?: number;
  readonly clock?: Clock;
  /** Tells the sender that this host already holds pages of the container. */
  readonly offersPages?: boolean;
  /** Tells the sender that shared memory may come ahead of the dump. */
  readonly takesSegments?: boolean;
}

export interface ImageReceiver extends AsyncDisposable {
  /**
   * Yields the decoded data in order; each piece belongs to the caller. Ends after the last chunk if the
   * digest over everything was right. The sender gets credit as pieces are taken, so a slow caller slows it
   * down. Call this only once.
   */
  chunks(): AsyncIterable<Uint8Array>;
  /** Bytes received on the wire, including duplicates. */
  readonly receivedBytes: number;
  /** Ends an incomplete stream, and tells the sender why. */
  abort(reason: string): void;
}

/**
 * Opens the target's end of the stream; it is subscribed when this resolves.
 *
 * `chunks` throws GodwitError: `unavailable` if the sender stays silent or NATS goes away for good, `refused` if
 * only others speak in the sender's name, `cancelled` if the signal fires or the sender gives up, `corrupt` if the
 * digest is wrong.
 *
 * Disposing before the end tells the sender to give up. After the end, the receiver goes on answering a sender that
 * has missed the completion, until that sender says farewell or has been silent for the idle timeout.
 */
export async function openReceiver(options: ReceiverOptions): Promise<ImageReceiver> {
  options.signal.throwIfAborted();
  const receiver = new NatsImageReceiver(options, await loadChecksum());
  await receiver.open(options.connection, options.ends);
  return receiver;
}

/** Memory that an opened chunk from this version's sender takes. */
const SLOT_BYTES = FRAME_HEAD_BYTES + CHUNK_BYTES;

/** An authenticated chunk whose payload lies in a slot of the pool. */
interface StoredChunk {
  readonly chunk: DataChunk;
  readonly slot: Uint8Array;
}

class NatsImageReceiver implements ImageReceiver {
  readonly #checksum: (bytes: Uint8Array) => bigint;
  readonly #window: ReceiverWindow;
  readonly #decompressor = new ChunkDecompressor();
  readonly #digest = createHash("sha256");
  readonly #clock: Clock;
  readonly #idleTimeoutMs: number;
  readonly #signal: AbortSignal;
  readonly #offers: Pick<Credit, "offersPages" | "takesSegments">;
  readonly #garbage = new GarbageMeter();
  readonly #queue: StoredChunk[] = [];
  /** Slots are reused, because buffers that wait in a queue outlive the young generation and would pile up. */
  readonly #pool: Uint8Array[] = [];
  readonly #onAbort = (): void => {
    this.#giveUp(GodwitError.from(this.#signal.reason, "cancelled"), "the target was told to stop");
  };
  #link: SecureLink | undefined;
  #ticker: Disposable | undefined;
  #failure: GodwitError | undefined;
  #closed = false;
  #heardAtMs: number;
  #arrival = Promise.withResolvers<void>();

  constructor(options: ReceiverOptions, checksum: (bytes: Uint8Array) => bigint) {
    this.#checksum = checksum;
    this.#window = new ReceiverWindow(
      Math.max(2, Math.floor((options.windowBytes ?? DEFAULT_WINDOW_BYTES) / CHUNK_BYTES)),
    );
    this.#clock = options.clock ?? systemClock;
    this.#idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
    this.#signal = options.signal;
    this.#offers = { offersPages: options.offersPages ?? false, takesSegments: options.takesSegments };
    this.#heardAtMs = this.#clock.nowMs();
  }

  get receivedBytes(): number {
    return this.#link?.receivedBytes ?? 0;
  }

  async open(connection: NatsConnection, ends: StreamEnds): Promise<void> {
    this.#link = await SecureLink.open(connection, ends, this.#clock, {
      established: () => {
        this.#heardAtMs = this.#clock.nowMs();
        this.#publishCredit();
      },
      chunk: (message) => this.#hearChunk(message),
      small: (kind, content) => {
        if (kind === SealedKind.control) this.#hearControl(content);
      },
      reconnected: () => this.#publishCredit(),
      closed: (error) => this.#giveUp(error),
    });
    this.#ticker = this.#clock.every(tickPeriodMs(this.#idleTimeoutMs), () => this.#tick());
    this.#signal.addEventListener("abort", this.#onAbort, { once: true });
    if (this.#signal.aborted) this.#onAbort();
  }

  async *chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure;
      const stored = this.#queue.shift();
      if (stored !== undefined) {
        // A small chunk may decode to a large buffer.
        this.#garbage.moved(Math.max(0, stored.chunk.rawLength - stored.chunk.payload.byteLength));
        const raw = this.#decode(stored);
        if (raw.byteLength > 0) yield raw;
        continue;
      }
      if (this.#window.complete) return;
      if (this.#closed) throw new GodwitError("internal", "the migration stream is closed");
      await this.#arrival.promise;
    }
  }

  abort(reason: string): void {
    if (!this.#window.complete)
      this.#giveUp(new GodwitError("cancelled", "the migration stream was closed"), reason);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.abort("the target closed the stream");
  }

  #hearControl(content: Uint8Array): void {
    const frame = this.#read(content);
    if (frame === undefined) return;
    this.#heardAtMs = this.#clock.nowMs();
    if (frame.kind === "probe") {
      this.#window.probe(frame.sequence);
      this.#publishCredit();
    } else if (this.#window.complete) {
      if (frame.kind === "farewell") this.#close();
    } else if (frame.kind === "abort") this.#giveUp(abortError(frame.reason));
  }

  #hearChunk(message: SealedMessage): void {
    this.#garbage.moved(message.bytes.byteLength);
    if (this.#window.isOld(message.number)) return;
    const pooled = this.#pool.pop();
    const fits = pooled !== undefined && pooled.byteLength >= message.bytes.byteLength;
    const slot = fits ? pooled : Buffer.allocUnsafeSlow(Math.max(SLOT_BYTES, message.bytes.byteLength));
    if (!this.#takeChunk(message, slot)) this.#pool.push(slot);
  }

  /** Returns whether the slot is now in use. */
  #takeChunk(message: SealedMessage, slot: Uint8Array): boolean {
    // A chunk that fails authentication counts as lost. If it was a damaged one of the sender's, the next
    // chunk or probe shows the gap.
    const content = this.#link?.openChunk(message, slot);
    if (content === undefined) return false;
    const verdict = this.#window.offer(message.number);
    if (verdict === "ask") this.#publishCredit();
    if (verdict !== "next") return false;
    const frame = this.#read(content);
    if (frame?.kind !== "data") return false;
    this.#heardAtMs = this.#clock.nowMs();
    this.#queue.push({ slot, chunk: frame.data });
    this.#window.accept(frame.data.last);
    if (this.#window.creditDue) this.#publishCredit();
    this.#wake();
    return true;
  }

  /**
   * Decodes an authenticated frame. It came from the sender itself, so if it makes no sense, a resend would
   * not help.
   */
  #read(content: Uint8Array): Frame | undefined {
    try {
      return decodeChunk(content);
    } catch (error) {
      const failure = GodwitError.from(error, "corrupt");
      this.#giveUp(failure, failure.message);
      return undefined;
    }
  }

  #decode({ chunk, slot }: StoredChunk): Uint8Array {
    let raw: Uint8Array;
    try {
      raw = this.#decompressor.decode(chunk);
      const checksum = this.#checksum(raw);
      if (checksum !== chunk.checksum)
        throw new GodwitError(
          "corrupt",
          "a chunk of the migration stream has a wrong checksum; try the move again",
        );
      this.#digest.update(checksumBytes(checksum));
      if (chunk.digest !== undefined && !this.#digest.digest().equals(chunk.digest)) {
        throw new GodwitError(
          "corrupt",
          "the migration stream arrived with a wrong digest; try the move again",
        );
      }
    } catch (error) {
      // The chunk is what the sender sent, so a resend would not help.
      const failure = GodwitError.from(error, "corrupt");
      this.#giveUp(failure, failure.message);
      throw failure;
    }
    this.#pool.push(slot);
    this.#window.consume();
    if (this.#window.complete) this.#pool.length = 0; // the receiver may wait minutes for a farewell
    if (this.#window.creditDue) this.#publishCredit();
    return raw;
  }

  #publishCredit(): void {
    const figures = { ...this.#window.credit(), ...this.#offers };
    this.#link?.publishSmall(SealedKind.credit, Credit.encode(Credit.fromPartial(figures)).finish());
  }

  #tick(): void {
    try {
      this.#link?.tick();
    } catch (error) {
      this.#giveUp(GodwitError.from(error));
      return;
    }
    if (this.#clock.nowMs() - this.#heardAtMs < this.#idleTimeoutMs) return;
    if (this.#window.complete) {
      this.#close();
      return;
    }
    const seconds = this.#idleTimeoutMs / 1000;
    this.#giveUp(
      new GodwitError("unavailable", `the source has sent nothing for ${seconds} s`),
      `nothing received for ${seconds} s`,
    );
  }

  #wake(): void {
    this.#arrival.resolve();
    this.#arrival = Promise.withResolvers();
  }

  /** @param reason told to the sender; undefined means that the sender is told nothing */
  #giveUp(error: GodwitError, reason?: string): void {
    if (this.#closed) return;
    if (!this.#window.complete) {
      this.#failure = error;
      if (reason !== undefined) {
        const credit = Credit.encode(Credit.fromPartial({ error: reason })).finish();
        this.#link?.publishSmall(SealedKind.credit, credit);
      }
    }
    this.#close();
  }

  #close(): void {
    this.#closed = true;
    this.#ticker?.[Symbol.dispose]();
    this.#signal.removeEventListener("abort", this.#onAbort);
    this.#link?.[Symbol.dispose]();
    this.#queue.length = 0;
    this.#pool.length = 0;
    this.#wake();
  }
}

const REFUSED = "refused: ";

/**
 * Converts the reason why the source gave up to an error. If the source refused the move, because of a policy
 * or a budget, the error here is `refused` too.
 */
const abortError = (reason: string): GodwitError =>
  reason.startsWith(REFUSED)
    ? new GodwitError("refused", `the source refused: ${reason.slice(REFUSED.length)}`)
    : new GodwitError("cancelled", `the source gave up: ${reason}`);
