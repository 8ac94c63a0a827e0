/**
 * Carries the messages of one end of a stream. It starts on NATS, switches to a direct line where the cluster allows
 * that and one can be made, and falls back to NATS permanently when that line breaks.
 */

import { type GodwitError, messageOf } from "../../shared/error.ts";
import { migrationCreditSubject, migrationDataSubject } from "../../proto/contract/subjects.ts";
import type { Clock } from "./clock.ts";
import { CONNECT_WITHIN_MS, DirectLine, type DirectLineUser } from "./direct-line.ts";
import type { DirectOffer } from "./frames.ts";
import type { StreamEnds } from "./handshake.ts";
import { NATS_WINDOW_BYTES } from "./nats-line.ts";
import type { LentLine, StreamHost } from "./stream-host.ts";

/** A sender probes a direct line that has been silent for this long. */
const WATCH_EVERY_MS = 250;
/** After this many silent periods in a row, the line counts as broken, since dropped packets cause no socket error. */
const SILENT_PERIODS = 6;
/** It may be silent for this many round trips more: TCP's slow start takes about nine for the chunks of the first credit. */
const SILENT_TRIPS = 12;
const NOT_CONNECTED = "the other host has not connected";

export type Line = "nats" | "direct";
/** "fallback": the direct link was allowed, but could not be made or has broken. */
export type Way = Line | "fallback";

export interface LinkListener {
  room(bytes: number): Buffer;
  message(bytes: Buffer, line: Line): void;
  /** Messages may have been lost, or a direct line is to be offered: the two ends must exchange their state. */
  interrupted(): void;
  /** A sender's messages take the other line from now on. */
  changedLine(): void;
  closed(error: GodwitError): void;
}

export class Link implements Disposable {
  readonly #host: StreamHost;
  readonly #ends: StreamEnds;
  readonly #clock: Clock;
  readonly #listener: LinkListener;
  readonly #nats: LentLine;
  /** Timers and the open port of the present stage of the direct link. */
  #stage = new DisposableStack();
  #direct: DirectLine | undefined;
  #state: "untried" | "trying" | "direct" | "over" = "untried";
  #silentPeriods = 0;
  /** The offer that the sender passes to the receiver while it waits for the direct line. */
  offer: DirectOffer | undefined;
  /** The sender sets this when it has measured it. */
  roundTripMs = 0;

  constructor(host: StreamHost, ends: StreamEnds, clock: Clock, listener: LinkListener) {
    this.#host = host;
    this.#ends = ends;
    this.#clock = clock;
    this.#listener = listener;
    const [data, credit] = [migrationDataSubject(ends.migration), migrationCreditSubject(ends.migration)];
    this.#nats = host.lendLine({
      publishSubject: ends.role === "source" ? data : credit,
      hearSubject: ends.role === "source" ? credit : data,
      room: (bytes) => listener.room(bytes),
      message: (bytes) => listener.message(bytes, "nats"),
      connected: () => listener.interrupted(),
      closed: (error) => listener.closed(error),
    });
  }

  get way(): Way {
    if (this.#ends.peerAddress === undefined) return "nats";
    return this.#state === "direct" ? "direct" : "fallback";
  }

  get mostBytesInFlight(): number {
    return this.#state === "direct" ? Infinity : NATS_WINDOW_BYTES;
  }

  publish(bytes: Uint8Array): void {
    (this.#state === "direct" ? (this.#direct ?? this.#nats) : this.#nats).publish(bytes);
  }

  /** Sends a stream's last message on both lines, because it is not repeated. */
  publishLast(bytes: Uint8Array): void {
    if (this.#state === "direct") this.#direct?.publish(bytes);
    this.#nats.publish(bytes);
  }

  /** Call this for each new, authenticated message from the peer. A receiver answers on the same line. */
  heard(line: Line): void {
    if (line === "direct") this.#silentPeriods = 0;
    if (this.#ends.role === "target" && this.#direct !== undefined)
      this.#state = line === "direct" ? "direct" : "trying";
  }

  /** Makes the sender's host wait for a direct line, if one is allowed. */
  inviteReceiver(): void {
    const { peerAddress } = this.#ends;
    if (peerAddress === undefined || this.#state !== "untried") return;
    this.#state = "trying";
    const { offer } = this.#stage.use(
      this.#host.directPort.expect(peerAddress, (socket) =>
        this.#changeTo(DirectLine.accept(socket, this.#directUser)),
      ),
    );
    this.#stage.use(this.#clock.after(CONNECT_WITHIN_MS, () => this.#fallBack(NOT_CONNECTED)));
    offer.then(
      (made) => {
        if (this.#state !== "trying") return;
        this.offer = made;
        this.#listener.interrupted();
      },
      (error: unknown) => this.#fallBack(messageOf(error)),
    );
  }

  /** Makes the receiver connect, if its own orders allow that too. The address comes from the orders, not the peer. */
  takeOffer(offer: DirectOffer): void {
    const { peerAddress } = this.#ends;
    if (peerAddress === undefined || this.#state !== "untried") return;
    this.#state = "trying";
    this.#direct = DirectLine.dial(this.#host.address, peerAddress, offer, this.#directUser);
  }

  get #directUser(): DirectLineUser {
    return {
      logger: this.#host.logger,
      room: (bytes) => this.#listener.room(bytes),
      message: (bytes) => this.#listener.message(bytes, "direct"),
      broken: (why) => this.#fallBack(why),
    };
  }

  #changeTo(line: DirectLine): void {
    this.#endStage("direct");
    this.#direct = line;
    this.#stage.use(
      this.#clock.every(WATCH_EVERY_MS, () => {
        this.#silentPeriods += 1;
        if (
          this.#silentPeriods >
          SILENT_PERIODS + Math.round((SILENT_TRIPS * this.roundTripMs) / WATCH_EVERY_MS)
        )
          this.#fallBack("the other host has stopped answering on it");
        else if (this.#silentPeriods > 1) this.#listener.interrupted();
      }),
    );
    this.#listener.interrupted();
  }

  #fallBack(why: string): void {
    if (this.#state === "over") return;
    // A receiver cannot tell a line that breaks from one that its sender closes at the end.
    if (this.#ends.role === "source" || this.#state === "trying") this.#warn(why);
    this.#endStage("over");
    this.#direct?.cut();
    this.#direct = undefined;
    this.#listener.interrupted();
  }

  #warn(why: string): void {
    const { migration: stream, peerNode: peer } = this.#ends;
    this.#host.logger.warn({ stream, peer, why }, "no direct link; the stream goes through NATS");
  }

  #endStage(next: "direct" | "over"): void {
    if (next === "direct" || this.#state === "direct") this.#listener.changedLine();
    this.#state = next;
    this.offer = undefined;
    this.#stage.dispose();
    this.#stage = new DisposableStack();
  }

  [Symbol.dispose](): void {
    if (this.#ends.role === "source" && this.#state === "trying") this.#warn(NOT_CONNECTED);
    this.#stage.dispose();
    if (this.#state !== "direct") this.#state = "over";
    this.#direct?.[Symbol.dispose]();
    this.#direct = undefined;
    this.#nats[Symbol.dispose]();
  }
}
