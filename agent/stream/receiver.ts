/** The receiving end of a migration stream, on the target host. */

import { GodwitError } from "../../shared/error.ts";
import { Credit, Encoding } from "../../proto/gen/godwit/v1/stream.ts";
import { BULK_THREADS, type BulkThreads, WORTH_A_THREAD_BYTES } from "../native/bulk-threads.ts";
import { systemClock, tickPeriodMs, type Clock } from "./clock.ts";
import { isPlain, unpackChunk } from "./compression.ts";
import { decodeChunk, type DataChunk, type Frame, type Probe } from "./frames.ts";
import type { StreamEnds } from "./handshake.ts";
import { InOrder } from "./in-order.ts";
import { CREDIT_FLAGS } from "./previous-release.ts";
import { ReceiverWindow } from "./receiver-window.ts";
import { type Opener, SealedKind, type SealedMessage } from "./sealing.ts";
import { SecureLink } from "./secure-link.ts";
import { type Abilities, DEFAULT_IDLE_TIMEOUT_MS } from "./sender.ts";
import type { StreamHost } from "./stream-host.ts";
import type { WindowShare } from "./window-shares.ts";
import { LEAST_CHUNKS } from "./window-size.ts";

export interface ReceiverOptions extends Omit<Abilities, "takesConnections"> {
  readonly streams: StreamHost;
  readonly ends: StreamEnds;
  readonly signal: AbortSignal;
  /** How long the sender may be silent, also at the start. */
  readonly idleTimeoutMs?: number;
  /** The timeout begins only when the sender is there. */
  readonly waitsForPeer?: boolean;
  readonly clock?: Clock;
  /** Threads that decrypt and decompress besides this one. */
  readonly threads?: BulkThreads;
  /** Tells the sender to wait for `prepared` before it stops the container. */
  readonly isPreparing?: boolean;
}

export interface ImageReceiver extends AsyncDisposable {
  /**
   * Yields the decoded data in order, and ends after the last chunk. The memory of a piece is used again when the
   * next one is requested. The sender gets credit as pieces are taken, so a slow caller slows it down. Call this
   * only once.
   */
  chunks(): AsyncIterable<Uint8Array>;
  /** Bytes received on the wire, including duplicates. */
  readonly receivedBytes: number;
  /** Ends `isPreparing`. */
  prepared(): void;
  /** Ends an incomplete stream, and tells the sender why. */
  abort(reason: string): void;
}

/**
 * Opens the target's end of the stream. The sender may be there already, or come later.
 *
 * `chunks` throws GodwitError: `unavailable` if the sender stays silent or NATS goes away for good, `refused` if only
 * unauthenticated peers answer, `cancelled` if the signal fires or the sender gives up, `corrupt` if a chunk is
 * malformed.
 *
 * Disposing before the end tells the sender to give up. After the end, the receiver goes on answering a sender that has
 * missed the completion, until that sender says farewell or has been silent for the idle timeout.
 */
export async function openReceiver(options: ReceiverOptions): Promise<ImageReceiver> {
  options.signal.throwIfAborted();
  return new StreamReceiver(options);
}

interface AcceptedChunk {
  readonly chunk: DataChunk;
  /** Present if a thread has begun to decompress the chunk while it waited. */
  readonly unpacked: Uint8Array | Promise<Uint8Array> | undefined;
}

class StreamReceiver implements ImageReceiver {
  readonly #host: StreamHost;
  readonly #link: SecureLink;
  readonly #window = new ReceiverWindow(LEAST_CHUNKS);
  readonly #share: WindowShare;
  readonly #threads: BulkThreads;
  readonly #clock: Clock;
  readonly #idleTimeoutMs: number;
  readonly #signal: AbortSignal;
  readonly #offers: Abilities;
  /** A probe says which chunks were sent before it, so it waits for those that are being decrypted. */
  readonly #arrivals = new InOrder((error) => this.#fail(error));
  readonly #queue: AcceptedChunk[] = [];
  readonly #held = new DisposableStack();
  readonly #onAbort = (): void => {
    this.#giveUp(GodwitError.from(this.#signal.reason, "cancelled"), "the target was told to stop");
  };
  #blackout: Disposable | undefined;
  #isPreparing: boolean;
  #isUrgent = false;
  #askedChunks = 0;
  #failure: GodwitError | undefined;
  #closed = false;
  #heardAtMs: number;
  #arrival = Promise.withResolvers<void>();

  constructor(options: ReceiverOptions) {
    this.#host = options.streams;
    this.#isPreparing = options.isPreparing === true;
    this.#share = this.#held.use(this.#host.windows.receiving.join());
    this.#threads = options.threads ?? BULK_THREADS;
    this.#clock = options.clock ?? systemClock;
    this.#idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
    this.#signal = options.signal;
    const {
      offersPages = false,
      takesArchive,
      takesArriving,
      takesCrowd,
      takesInherited,
      takesSegments,
    } = options;
    this.#offers = { offersPages, takesArchive, takesArriving, takesCrowd, takesInherited, takesSegments };
    this.#heardAtMs = options.waitsForPeer === true ? Infinity : this.#clock.nowMs();
    this.#link = new SecureLink(this.#host, options.ends, this.#clock, {
      established: () => {
        this.#heardAtMs = this.#clock.nowMs();
        this.#publishCredit();
      },
      chunk: (message, opener) => this.#hearChunk(message, opener),
      small: (kind, content) => {
        if (kind === SealedKind.control) this.#arrivals.add(content, () => this.#hearControl(content));
      },
      interrupted: () => this.#publishCredit(),
      closed: (error) => this.#giveUp(error),
    });
    this.#held.use(this.#clock.every(tickPeriodMs(this.#idleTimeoutMs), () => this.#tick()));
    this.#held.use(
      this.#host.watchBlackouts(() => {
        if (!this.#isUrgent && !this.#window.complete) this.#publishCredit();
      }),
    );
    this.#signal.addEventListener("abort", this.#onAbort, { once: true });
  }

  get receivedBytes(): number {
    return this.#link.receivedBytes;
  }

  async *chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure;
      const accepted = this.#queue.shift();
      if (accepted !== undefined) {
        const content = await this.#contentOf(accepted);
        if (content.byteLength > 0) yield content;
        // Free the buffers at the end, because the receiver may wait minutes for a farewell.
        if (this.#window.complete) this.#link.buffers.clear();
        else this.#link.buffers.giveBack(content);
        continue;
      }
      if (this.#window.complete) return;
      if (this.#closed) throw new GodwitError("internal", "the migration stream is closed");
      await this.#arrival.promise;
    }
  }

  prepared(): void {
    if (!this.#isPreparing || this.#closed) return;
    this.#isPreparing = false;
    this.#publishCredit();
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
    if (frame.kind === "probe") this.#hearProbe(frame);
    else if (this.#window.complete) {
      if (frame.kind === "farewell") this.#close();
    } else if (frame.kind === "abort") this.#giveUp(abortError(frame.reason));
  }

  #hearProbe({ offer, sequence, stamp, urgent = false, window = 0 }: Probe): void {
    if (this.#closed) return;
    if (offer !== undefined) this.#link.link.takeOffer(offer);
    this.#setUrgent(urgent && !this.#window.complete);
    this.#askedChunks = window;
    this.#window.probe(sequence);
    this.#publishCredit(stamp);
  }

  #setUrgent(isUrgent: boolean): void {
    if (isUrgent === this.#isUrgent) return;
    this.#isUrgent = isUrgent;
    this.#blackout?.[Symbol.dispose]();
    this.#blackout = isUrgent ? this.#host.beginBlackout() : undefined;
  }

  #hearChunk(message: SealedMessage, opener: Opener): void {
    const { buffers } = this.#link;
    if (this.#window.isOld(message.number)) return buffers.giveBack(message.bytes);
    // Decryption takes less time than a hand-over to a thread and back.
    const wantsThread = !this.#isUrgent && message.bytes.byteLength >= WORTH_A_THREAD_BYTES;
    const opened = wantsThread ? opener.openBeside(message, this.#threads) : opener.open(message);
    this.#arrivals.add(opened, (content) => {
      if (!this.#takeChunk(message.number, content)) buffers.giveBack(message.bytes);
    });
  }

  /** Returns whether the chunk's memory is now in use. */
  #takeChunk(sequence: number, content: Uint8Array | undefined): boolean {
    // A chunk that fails authentication counts as lost. If it was a damaged one of the sender's, the next
    // chunk or probe shows the gap.
    if (content === undefined || this.#closed) return false;
    const verdict = this.#window.offer(sequence);
    if (verdict === "ask") this.#publishCredit();
    if (verdict !== "next") return false;
    const frame = this.#read(content);
    if (frame?.kind !== "data") return false;
    this.#heardAtMs = this.#clock.nowMs();
    const chunk = frame.data;
    const isWorthAThread = chunk.encoding === Encoding.ZSTD && chunk.rawLength >= WORTH_A_THREAD_BYTES;
    const hasTime = !this.#isUrgent || this.#queue.length > 0;
    const unpacked =
      isWorthAThread && hasTime && this.#threads.isFree ? this.#unpack(chunk, true) : undefined;
    if (unpacked instanceof Promise) unpacked.catch(() => undefined); // awaited when the chunk has its turn
    this.#queue.push({ chunk, unpacked });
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
      this.#fail(error);
      return undefined;
    }
  }

  #fail(error: unknown): GodwitError {
    const failure = GodwitError.from(error, "corrupt");
    this.#giveUp(failure, failure.message);
    return failure;
  }

  #unpack(chunk: DataChunk, wantsThread: boolean): Uint8Array | Promise<Uint8Array> {
    return unpackChunk(chunk, this.#link.buffers.take(chunk.rawLength), this.#threads, wantsThread);
  }

  async #contentOf({ chunk, unpacked }: AcceptedChunk): Promise<Uint8Array> {
    let content: Uint8Array;
    try {
      content = isPlain(chunk) ? chunk.payload : await (unpacked ?? this.#unpack(chunk, false));
    } catch (error) {
      // The chunk is what the sender sent, so a resend would not help.
      throw this.#fail(error);
    }
    if (this.#failure !== undefined) throw this.#failure;
    if (!isPlain(chunk)) this.#link.buffers.giveBack(chunk.payload);
    this.#window.consume();
    if (this.#window.creditDue) this.#publishCredit();
    if (this.#window.complete) this.#setUrgent(false);
    return content;
  }

  #publishCredit(echo?: number): void {
    this.#window.capacity = this.#share.claim(this.#window.complete ? 0 : this.#askedChunks);
    const giveWay = this.#host.hasBlackout && !this.#isUrgent;
    const figures = {
      ...this.#window.credit(),
      ...this.#offers,
      ...CREDIT_FLAGS,
      takesConnections: true,
      isPreparing: this.#isPreparing || undefined,
      giveWay,
      echo,
    };
    this.#link.publishSmall(SealedKind.credit, Credit.encode(Credit.fromPartial(figures)).finish());
  }

  #tick(): void {
    try {
      this.#link.tick();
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
        this.#link.publishSmall(SealedKind.credit, credit, { isLast: true });
      }
    }
    this.#close();
  }

  #close(): void {
    this.#closed = true;
    this.#held.dispose();
    this.#setUrgent(false);
    this.#signal.removeEventListener("abort", this.#onAbort);
    this.#link[Symbol.dispose]();
    this.#queue.length = 0;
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
