/** The sending end of a migration stream, on the source host. */

import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import { Credit } from "../../proto/gen/godwit/v1/stream.ts";
import { BULK_THREADS, type BulkThreads } from "../native/bulk-threads.ts";
import { BUFFER_BYTES, CONTENT_OFFSET, OVERHEAD_BYTES } from "./chunk-buffers.ts";
import { systemClock, tickPeriodMs, type Clock } from "./clock.ts";
import { ChunkMaker } from "./compression.ts";
import { CHUNK_BYTES, encodeAbort, encodeFarewell, encodeProbe } from "./frames.ts";
import type { StreamEnds } from "./handshake.ts";
import { InOrder } from "./in-order.ts";
import type { Way } from "./link.ts";
import { LinkRate } from "./link-rate.ts";
import { Pace } from "./pace.ts";
import { SealedKind } from "./sealing.ts";
import { SecureLink } from "./secure-link.ts";
import { SenderWindow } from "./sender-window.ts";
import type { StreamHost } from "./stream-host.ts";
import type { WindowShare } from "./window-shares.ts";
import { LEAST_CHUNKS } from "./window-size.ts";

export const DEFAULT_IDLE_TIMEOUT_MS = 30_000;
/** Shortest time between two resends that begin with the same chunk, beyond a round trip. */
const BACK_AGAIN_MS = 50;
/** Compressing blocks the event loop, so it gets a turn to serve sockets after this many chunks. */
const CHUNKS_PER_TURN = 4;
/** Under a rate limit, a chunk holds at most the data sent in this time, so that progress stays visible. */
const LIMITED_CHUNK_MS = 250;
const MIN_LIMITED_CHUNK_BYTES = 128 * 1024;
const SHORT_BYTES = 4 * 1024 * 1024;

export interface SenderOptions {
  readonly streams: StreamHost;
  readonly ends: StreamEnds;
  readonly signal: AbortSignal;
  /** The window on a link without delay, in chunks. It grows by what the link holds. */
  readonly leastChunks?: number;
  /** How long the receiver may be silent, also at the start. */
  readonly idleTimeoutMs?: number;
  /** The timeout begins only when the receiver is there. */
  readonly waitsForPeer?: boolean;
  /** Rate limit of the stream outside blackouts; 0 or absent means no limit. */
  readonly bytesPerSecond?: number;
  readonly clock?: Clock;
  /** Threads that compress and encrypt besides this one. */
  readonly threads?: BulkThreads;
}

/** The capabilities that the receiver has announced; stream.proto explains each. A missing field means unsupported. */
export type Abilities = Partial<
  Pick<
    Credit,
    | "offersPages"
    | "takesArchive"
    | "takesArriving"
    | "takesConnections"
    | "takesCrowd"
    | "takesInherited"
    | "takesSegments"
  >
>;

export interface ImageSender extends AsyncDisposable {
  /**
   * Takes the bytes, and waits while the window is full. They are copied or sent when this resolves: the
   * caller may reuse them then, and must not change them before. One call at a time.
   */
  write(bytes: Uint8Array): Promise<void>;
  /** Sends what is buffered, even if it does not fill a chunk. */
  flush(): Promise<void>;
  /**
   * Flushes, and resolves when the receiver has processed everything but the last chunk, so that nothing
   * delays what is written next.
   */
  drain(): Promise<void>;
  /** Resolves when the target of a move has its image, and can take more than files. Returns whether it had to wait. */
  untilPrepared?(): Promise<boolean>;
  /** Sends the last chunk, and resolves when the receiver has confirmed that it has taken everything in. */
  finish(): Promise<void>;
  /**
   * Call this when the container is frozen. From then on chunks are optimised for latency, not size. No rate limit
   * applies, and the other streams of both hosts are throttled.
   */
  hurry(): void;
  /** Gives up; the receiver fails with the reason. Has no effect after the end. */
  abort(reason: string): void;
  /** Bytes sent on the wire, including resends. */
  readonly sentBytes: number;
  readonly rawBytes: number;
  readonly peer: Abilities;
  /** The shortest round trip to the receiver so far. Undefined if that is no other host, or an agent of 0.4. */
  readonly roundTripMs?: number | undefined;
}

/** A sender whose other end is another host. */
export interface LinkedSender extends ImageSender {
  readonly way: Way;
  /** Undoes `hurry`, for a stream that goes on when the container runs again. */
  relax(): void;
}

interface HeldFrame {
  readonly message: Uint8Array;
  /**
   * True when the message was transmitted more than once: a socket may then still refer to the buffer after the
   * acknowledgement, so it is not reused.
   */
  shared: boolean;
}

/**
 * Opens the source's end of the stream, and resolves when the receiver is there and has proved its identity.
 *
 * This and later calls throw GodwitError: `unavailable` if the receiver stays silent or NATS goes away for good,
 * `refused` if only others answer in its name, `cancelled` if the signal fires or the receiver gives up.
 */
export async function openSender(options: SenderOptions): Promise<LinkedSender> {
  options.signal.throwIfAborted();
  const sender = new StreamSender(options);
  await sender.open();
  return sender;
}

class StreamSender implements LinkedSender {
  readonly #host: StreamHost;
  readonly #link: SecureLink;
  readonly #window: SenderWindow<HeldFrame>;
  readonly #share: WindowShare;
  readonly #clock: Clock;
  readonly #idleTimeoutMs: number;
  readonly #signal: AbortSignal;
  /** Chunks that are being made and are not yet in the window. */
  readonly #coming = new InOrder((error) =>
    this.#giveUp(GodwitError.from(error), "the source could not compress a chunk"),
  );
  readonly #mostComing: number;
  readonly #chunkBytes: number;
  readonly #onAbort = (): void => {
    const error = GodwitError.from(this.#signal.reason, "cancelled");
    // Pass the reason on: the target may report the failure first, and the user must see why it was refused.
    this.#giveUp(
      error,
      error.code === "refused" ? `refused: ${error.message}` : "the source was told to stop",
    );
  };
  readonly #rate: LinkRate;
  readonly #pace: Pace;
  readonly #held = new DisposableStack();
  #maker: ChunkMaker | undefined;
  #blackout: Disposable | undefined;
  #later: Disposable | undefined;
  /** The last resend: the chunk that it began with, and when. */
  #wentBack = { to: -1, atMs: 0 };
  #backAgain: Disposable | undefined;
  /** The buffer of the next chunk, and how much content it has. */
  #pending: Buffer | undefined;
  #pendingBytes = 0;
  /** The receiver's last credit. */
  #said: Credit | undefined;
  #failure: GodwitError | undefined;
  #settled = false;
  #draining = false;
  #heardAtMs: number;
  #heardSinceTick = false;
  #sentSinceTick = false;
  /** True when chunks were sent since the last probe. */
  #hasNews = false;
  /** The window that the last probe has asked for. */
  #askedChunks = LEAST_CHUNKS;
  #chunksThisTurn = 0;
  #progress = Promise.withResolvers<void>();
  rawBytes = 0;

  constructor(options: SenderOptions) {
    const { bytesPerSecond = 0, streams, threads = BULK_THREADS } = options;
    // The server refuses messages above max_payload; its default of 1 MiB leaves room.
    const maxPayloadBytes = streams.maxPayloadBytes ?? BUFFER_BYTES;
    const limitedBytes = Math.max(
      MIN_LIMITED_CHUNK_BYTES,
      Math.floor((bytesPerSecond * LIMITED_CHUNK_MS) / 1000) || Infinity,
    );
    this.#chunkBytes = Math.min(CHUNK_BYTES, maxPayloadBytes - OVERHEAD_BYTES, limitedBytes);
    if (this.#chunkBytes < 1024)
      throw new GodwitError(
        "refused",
        `nats-server accepts messages of at most ${maxPayloadBytes} bytes: raise max_payload in its configuration`,
      );
    this.#host = streams;
    this.#window = new SenderWindow(options.leastChunks ?? LEAST_CHUNKS);
    this.#rate = new LinkRate(bytesPerSecond);
    this.#pace = new Pace(bytesPerSecond);
    this.#clock = options.clock ?? systemClock;
    // Chunks that are made on this thread wait behind those that other threads are still making.
    this.#mostComing = 4 * (1 + threads.count);
    this.#idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
    this.#signal = options.signal;
    this.#heardAtMs = options.waitsForPeer === true ? Infinity : this.#clock.nowMs();
    this.#link = new SecureLink(streams, options.ends, this.#clock, {
      established: (sealer) => {
        this.#maker = new ChunkMaker(sealer, () => this.#clock.nowMs(), threads);
        this.#heardAtMs = this.#clock.nowMs();
        this.#link.link.inviteReceiver();
        this.#probe();
        this.#wake();
      },
      chunk: () => undefined, // the receiver sends none
      small: (kind, content) => {
        if (kind === SealedKind.credit) this.#hear(content);
      },
      interrupted: () => this.#probe(),
      changedLine: () => this.#window.changedWay(),
      closed: (error) => this.#giveUp(error),
    });
    this.#share = this.#held.use(streams.windows.sending.join());
  }

  get sentBytes(): number {
    return this.#link.sentBytes;
  }

  get peer(): Abilities {
    return this.#said ?? {};
  }

  get way(): Way {
    return this.#link.link.way;
  }

  get roundTripMs(): number | undefined {
    return this.#window.roundTripMs;
  }

  async open(): Promise<void> {
    this.#held.use(this.#clock.every(tickPeriodMs(this.#idleTimeoutMs), () => this.#tick()));
    this.#held.use(this.#host.watchBlackouts(() => this.#setPace()));
    this.#setPace();
    this.#signal.addEventListener("abort", this.#onAbort, { once: true });
    // The first credit says what the receiver can do.
    await this.#until(() => this.#said !== undefined);
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let offset = 0; offset < bytes.byteLength;) {
      const part = bytes.subarray(offset, offset + this.#chunkBytes - this.#pendingBytes);
      offset += part.byteLength;
      this.#pending ??= this.#link.buffers.take(BUFFER_BYTES);
      this.#pending.set(part, CONTENT_OFFSET + this.#pendingBytes);
      this.#pendingBytes += part.byteLength;
      if (this.#pendingBytes === this.#chunkBytes) await this.#makeChunk("full");
    }
    this.#throwIfFailed();
  }

  async flush(): Promise<void> {
    if (this.#pendingBytes > 0) await this.#makeChunk("flushed");
    await this.#until(() => this.#coming.length === 0);
  }

  async drain(): Promise<void> {
    await this.flush();
    this.#draining = true;
    try {
      if (this.#window.isTransmitted) this.#probe();
      await this.#until(() => this.#window.isDrained);
    } finally {
      this.#draining = false;
    }
  }

  async untilPrepared(): Promise<boolean> {
    const waits = this.#said?.isPreparing === true;
    await this.#until(() => this.#said?.isPreparing !== true);
    return waits;
  }

  async finish(): Promise<void> {
    await this.#makeChunk("last");
    await this.#until(() => this.#window.complete);
    this.#link.publishSmall(SealedKind.control, encodeFarewell(), { isLast: true });
    this.#settle();
  }

  hurry(): void {
    if (this.#settled || this.#blackout !== undefined) return;
    this.#blackout = this.#host.beginBlackout();
    this.#changedUrgency();
  }

  relax(): void {
    const blackout = this.#blackout;
    this.#blackout = undefined;
    blackout?.[Symbol.dispose]();
    if (blackout !== undefined) this.#changedUrgency();
  }

  #changedUrgency(): void {
    this.#rate.isCapped = this.#blackout === undefined;
    this.#probe();
    this.#setPace();
  }

  /** Sets the stream's priority from the blackouts on both hosts, and transmits what the new rate allows. */
  #setPace(): void {
    const givesWay = this.#host.hasBlackout || this.#said?.giveWay === true;
    this.#pace.set(
      this.#blackout !== undefined ? "urgent" : givesWay ? "giving way" : "usual",
      this.#rate.msPerByte,
    );
    this.#later?.[Symbol.dispose]();
    this.#later = undefined;
    this.#transmit();
  }

  abort(reason: string): void {
    this.#giveUp(new GodwitError("cancelled", `the migration stream was aborted: ${reason}`), reason);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.abort("the source closed the stream before its end");
  }

  async #until(isSo: () => boolean): Promise<void> {
    this.#throwIfFailed();
    while (!isSo()) {
      await this.#progress.promise;
      this.#throwIfFailed();
    }
  }

  /** Compresses and seals what has been written, and sends it after the chunks before it. */
  async #makeChunk(why: "full" | "flushed" | "last"): Promise<void> {
    await this.#until(
      () => this.#coming.length < this.#mostComing && this.#window.room > this.#coming.length,
    );
    if (++this.#chunksThisTurn >= CHUNKS_PER_TURN) {
      this.#chunksThisTurn = 0;
      await setImmediate();
      this.#throwIfFailed();
    }
    if (this.#maker === undefined) throw new GodwitError("internal", "the migration stream is not open");
    const [buffer, rawLength] = [
      this.#pending ?? this.#link.buffers.take(OVERHEAD_BYTES),
      this.#pendingBytes,
    ];
    [this.#pending, this.#pendingBytes] = [undefined, 0];
    const last = why === "last";
    const fields = { rawLength, last };
    const made = this.#maker.make(buffer, fields, {
      linkMsPerByte: this.#rate.msPerByte,
      backlogBytes: this.#rate.backlogBytes(this.roundTripMs),
      urgent: this.#blackout !== undefined,
      isAwaited: why !== "full",
      isShort: this.rawBytes < SHORT_BYTES,
    });
    this.#coming.add(made, (message) => {
      if (this.#settled) return;
      // Each chunk is sealed once; a resend repeats the same bytes.
      this.#window.add({ message, shared: false }, message.byteLength, last);
      this.#rate.entered(message.byteLength, this.#clock.nowMs());
      this.rawBytes += rawLength;
      this.#transmit();
      this.#wake();
    });
  }

  #transmit(): void {
    if (this.#later !== undefined || this.#settled) return;
    for (;;) {
      const waitMs = this.#pace.waitMs(this.#clock.nowMs());
      if (waitMs > 0) {
        this.#later = this.#clock.after(waitMs, () => {
          this.#later = undefined;
          this.#transmit();
        });
        return;
      }
      const taken = this.#window.take(this.#clock.nowMs());
      if (taken === undefined) {
        // The receiver rarely sends credits unasked. Send one probe each time everything has been sent: a
        // probe in answer to every credit would turn each credit caused by a loss into an endless exchange.
        if (this.#hasNews && this.#isWaitingForCredit) this.#probe();
        return;
      }
      taken.chunk.shared ||= taken.again;
      this.#pace.spend(taken.chunk.message.byteLength, this.#clock.nowMs());
      this.#publish(taken.chunk.message);
    }
  }

  get #isWaitingForCredit(): boolean {
    const { isDrained, isHeldBack, isTransmitted } = this.#window;
    return isHeldBack || (this.#draining && isTransmitted && !isDrained);
  }

  #probe(): void {
    if (this.#settled) return;
    this.#sentSinceTick = true;
    this.#hasNews = false;
    const window = (this.#askedChunks = this.#window.askedChunks);
    const probe = { sequence: this.#window.cursor, urgent: this.#blackout !== undefined, window };
    const [offer, stamp] = [this.#link.link.offer, this.#clock.nowMs()];
    this.#link.publishSmall(SealedKind.control, encodeProbe({ ...probe, offer, stamp }));
  }

  #publish(message: Uint8Array): void {
    if (this.#settled) return;
    this.#sentSinceTick = true;
    this.#hasNews = true;
    this.#link.publish(message);
  }

  #hear(content: Uint8Array): void {
    let credit: Credit;
    try {
      credit = Credit.decode(content);
    } catch (cause) {
      this.#giveUp(
        new GodwitError(
          "corrupt",
          "the target's answer cannot be decoded: run the same version of Godwit on both hosts",
          { cause },
        ),
      );
      return;
    }
    this.#heardAtMs = this.#clock.nowMs();
    this.#heardSinceTick = true;
    if (credit.error !== "") {
      this.#giveUp(new GodwitError("cancelled", `the target gave up: ${credit.error}`));
      return;
    }
    this.#said = credit;
    const wasFull = this.#window.isNearlyFull;
    const released = this.#window.credit(this.#onceForEachLoss(credit), this.#heardAtMs);
    const bytes = released.reduce((sum, { message }) => sum + message.byteLength, 0);
    this.#rate.acknowledged(released.length, bytes, this.#heardAtMs, wasFull);
    for (const frame of released) if (!frame.shared) this.#link.buffers.giveBack(frame.message);
    this.#link.link.roundTripMs = this.roundTripMs ?? 0;
    const chunks = this.#share.claim(this.#window.wantedChunks);
    this.#window.most = { chunks, bytes: this.#link.link.mostBytesInFlight };
    if (this.#window.askedChunks !== this.#askedChunks) this.#probe();
    this.#setPace();
    this.#wake();
  }

  /**
   * Lets through only one resend request for each loss. The receiver asks more than once: where it sees the
   * gap, and in its answer to a probe. If every request were answered with the chunks, and these caused as
   * many requests again, the traffic would double with every loss.
   */
  #onceForEachLoss(credit: Credit): Credit {
    const { acknowledged, resend } = credit;
    if (!resend) return credit;
    const nowMs = this.#clock.nowMs();
    const { atMs, to } = this.#wentBack;
    const againAtMs = atMs + BACK_AGAIN_MS + (this.roundTripMs ?? 0);
    if (acknowledged !== to || nowMs >= againAtMs) {
      this.#wentBack = { to: acknowledged, atMs: nowMs };
      return credit;
    }
    // The chunks of the last resend may have been lost as well.
    this.#backAgain ??= this.#clock.after(againAtMs - nowMs, () => {
      this.#backAgain = undefined;
      if (!this.#settled && this.#window.acknowledged === this.#wentBack.to) this.#probe();
    });
    return { ...credit, resend: false };
  }

  #tick(): void {
    if (this.#clock.nowMs() - this.#heardAtMs >= this.#idleTimeoutMs) {
      const seconds = this.#idleTimeoutMs / 1000;
      this.#giveUp(
        new GodwitError("unavailable", `the target has not answered for ${seconds} s`),
        `no answer for ${seconds} s`,
      );
      return;
    }
    try {
      this.#link.tick();
    } catch (error) {
      this.#giveUp(GodwitError.from(error));
      return;
    }
    if (!this.#heardSinceTick || !this.#sentSinceTick) this.#probe();
    this.#heardSinceTick = false;
    this.#sentSinceTick = false;
  }

  #wake(): void {
    this.#progress.resolve();
    this.#progress = Promise.withResolvers();
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#settled) throw new GodwitError("internal", "the migration stream has ended");
  }

  /** @param reason told to the receiver; undefined means that the receiver is told nothing */
  #giveUp(error: GodwitError, reason?: string): void {
    if (this.#settled) return;
    this.#failure = error;
    if (reason !== undefined)
      this.#link.publishSmall(SealedKind.control, encodeAbort(reason), { isLast: true });
    this.#settle();
  }

  #settle(): void {
    if (this.#settled) return;
    this.#settled = true;
    this.#held.dispose();
    this.#blackout?.[Symbol.dispose]();
    this.#later?.[Symbol.dispose]();
    this.#backAgain?.[Symbol.dispose]();
    this.#signal.removeEventListener("abort", this.#onAbort);
    this.#link[Symbol.dispose]();
    this.#wake();
  }
}

/** Gives `work` exclusive use of the stream. `work` must not wait for CRIU. */
export type InTurn = <T>(work: () => Promise<T>) => Promise<T>;
