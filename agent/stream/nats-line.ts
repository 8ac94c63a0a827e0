/**
 * A connection to NATS that serves one stream at a time, so that no stream waits behind another, and no order or
 * report behind a stream. It speaks the few verbs of the client protocol that this takes
 * (https://docs.nats.io/reference/reference-protocols/nats-protocol). NATS's own client copies each message
 * several times into new memory, which costs more than all other work on a chunk.
 */

import { readFileSync } from "node:fs";
import { connect, isIP, type OnReadOpts, type Socket } from "node:net";
import { checkServerIdentity, type ConnectionOptions, connect as connectTls } from "node:tls";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { expiredAmong, expiriesOf } from "../../shared/net/certificate-expiry.ts";
import { withExpiryExplained } from "../../shared/net/expiry-words.ts";
import {
  closeGently,
  type LineListener,
  MAX_MESSAGE_BYTES,
  readingInto,
  readOrEnd,
  widen,
  writeTogether,
} from "./line.ts";
import { type Head, MessageReader } from "./message-reader.ts";

/**
 * A stream has at most this much in flight through NATS. All of it piles up in nats-server if the receiver stalls. With its
 * default `max_pending`, the server holds up publishers from 48 MiB on, and drops the receiver as a slow consumer at 64 MiB.
 */
export const NATS_WINDOW_BYTES = 40 * 1024 * 1024;
/** Local addresses that leave the choice to the kernel, by the version of IP. */
const ANY_ADDRESS: Readonly<Record<number, string>> = { 4: "0.0.0.0", 6: "::" };
const PING_EVERY_MS = 2_000;
/** A connection is dropped when the server has been silent for this many ping intervals. */
const SILENT_PERIODS = 6;
/** Minimum and maximum of the exponential backoff for reconnecting. */
const RETRY_MS = [100, 2_000] as const;

export interface NatsAccess {
  /** The agent's connection for orders. Lines go to the server that it has chosen, and so follow it to another. */
  readonly connection: Pick<NatsConnection, "getServer" | "info">;
  /** Name under which the server lists the connections. */
  readonly name: string;
  readonly login?: { readonly user: string; password(): string } | undefined;
  /** The files are read for each connection, because certificates are renewed. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string; readonly caFile: string } | undefined;
  /** Configured host names of the servers, one of which a certificate may have instead of the address. */
  readonly serverNames?: readonly string[];
}

export interface NatsLineUser extends LineListener {
  readonly publishSubject: string;
  readonly hearSubject: string;
  /** Called after each new connection. Messages may have been lost before it. */
  connected(): void;
  closed(error: GodwitError): void;
}

export class NatsLine implements Disposable {
  readonly #access: NatsAccess;
  readonly #logger: Pick<Logger, "warn">;
  readonly #watch = setInterval(() => this.#checkLife(), PING_EVERY_MS).unref();
  #user: NatsLineUser | undefined;
  /** Number of the present subscription. Messages for earlier ones may still arrive. */
  #subscription = 0;
  #socket: Socket | undefined;
  #server = "";
  #state: "connecting" | "logging in" | "ready" | "closed" = "connecting";
  #silentPeriods = 0;
  #retry: NodeJS.Timeout | undefined;
  #failures = 0;
  #trouble = "";

  constructor(access: NatsAccess, logger: Pick<Logger, "warn">) {
    this.#access = access;
    this.#logger = logger;
    this.#connect();
  }

  /** Whether another stream could begin on this line without delay. */
  get isReusable(): boolean {
    const isFlushed = this.#socket?.writableLength === 0;
    return this.#state === "ready" && isFlushed && this.#server === this.#access.connection.getServer();
  }

  /** Gives the line to a stream, or takes it away. */
  serve(user: NatsLineUser | undefined): void {
    if (this.#user !== undefined) this.#say(`UNSUB ${this.#subscription}\r\n`);
    this.#user = user;
    this.#subscription += 1;
    this.#subscribe();
    if (user === undefined) this.#socket?.unref();
    else this.#socket?.ref();
  }

  /** Does not wait. The message is lost when there is no connection; the protocol above recovers from that. */
  publish(bytes: Uint8Array): void {
    if (this.#user === undefined || this.#state !== "ready") return;
    this.#say(`PUB ${this.#user.publishSubject} ${bytes.byteLength}\r\n`, bytes, "\r\n");
  }

  #say(...parts: (string | Uint8Array)[]): void {
    if (this.#socket !== undefined && this.#state !== "connecting") writeTogether(this.#socket, ...parts);
  }

  #subscribe(): void {
    if (this.#user !== undefined) this.#say(`SUB ${this.#user.hearSubject} ${this.#subscription}\r\n`);
  }

  #connect(): void {
    this.#server = this.#access.connection.getServer();
    this.#silentPeriods = 0;
    let subscription = 0;
    const reader = new MessageReader({
      head: (bytes) => this.#readHead(bytes, (number) => (subscription = number)),
      message: (bytes) => {
        if (subscription === this.#subscription) this.#user?.message(bytes);
      },
    });
    try {
      this.#dial(reader);
    } catch (error) {
      this.#lost(error);
    }
  }

  #dial(reader: MessageReader): void {
    const { connection, serverNames = [], tls } = this.#access;
    const colon = this.#server.lastIndexOf(":");
    const host = this.#server.slice(0, colon).replace(/^\[|\]$/g, "");
    const port = Number(this.#server.slice(colon + 1));
    const secure: ConnectionOptions = {
      host,
      checkServerIdentity: (_, certificate) =>
        serverNames.some((name) => checkServerIdentity(name, certificate) === undefined)
          ? undefined
          : checkServerIdentity(host, certificate),
    };
    const onread: OnReadOpts = readingInto(reader, () => socket);
    const localAddress = ANY_ADDRESS[isIP(host)];
    const place = { host, port, ...(localAddress !== undefined && { localAddress }) };
    let socket: Socket;
    if (tls !== undefined) {
      const [cert, key, ca] = [tls.certFile, tls.keyFile, tls.caFile].map((path) => readFileSync(path));
      const options = { ...secure, ...place, cert, key, ca, onread };
      socket = connectTls(options, () => this.#logIn());
    } else if (connection.info?.tls_required === true || connection.info?.tls_available === true) {
      // This server sends its INFO line before the TLS handshake.
      socket = connect(place).once("data", () => {
        const upgraded = connectTls({ ...secure, socket }, () => this.#logIn());
        this.#adopt(upgraded.on("data", (bytes: Buffer) => readOrEnd(upgraded, () => reader.take(bytes))));
      });
    } else socket = connect({ ...place, onread }, () => this.#logIn());
    if (localAddress !== undefined)
      socket.once("connectionAttempt", () => widen(socket, "receive", this.#logger));
    socket.once("connect", () => widen(socket, "send", this.#logger));
    this.#adopt(socket);
  }

  #adopt(socket: Socket): void {
    this.#socket = socket.setNoDelay(true);
    let failure: unknown = "the server has closed it";
    socket.on("error", (error) => (failure = error));
    socket.once("close", () => {
      if (this.#socket === socket) this.#lost(failure);
    });
  }

  #logIn(): void {
    const { login, name } = this.#access;
    const options = { verbose: false, pedantic: false, name, user: login?.user, pass: login?.password() };
    this.#state = "logging in";
    this.#say(`CONNECT ${JSON.stringify(options)}\r\n`);
    this.#subscribe();
    // The PONG shows that the server has accepted both CONNECT and SUB.
    this.#say("PING\r\n");
  }

  #readHead(bytes: Buffer, noteSubscription: (number: number) => void): Head | undefined {
    this.#silentPeriods = 0;
    const headBytes = bytes.indexOf("\n") + 1;
    if (headBytes === 0) return undefined;
    const line = bytes.toString("latin1", 0, headBytes).trimEnd();
    const words = line.split(" ");
    if (words[0] === "MSG") {
      const length = Number(words.at(-1));
      if (!Number.isSafeInteger(length) || length < 0) throw new RangeError("a message has no length");
      const isWanted = Number(words[2]) === this.#subscription && length <= MAX_MESSAGE_BYTES;
      noteSubscription(isWanted ? this.#subscription : -1);
      return {
        headBytes,
        room: (isWanted ? this.#user?.room(length) : undefined) ?? Buffer.allocUnsafe(length),
      };
    }
    if (line === "PING") this.#say("PONG\r\n");
    else if (line === "PONG" && this.#state === "logging in") this.#ready();
    else if (line.startsWith("-ERR 'Permissions Violation"))
      this.#user?.closed(new GodwitError("unavailable", `NATS: ${line.slice(5)}`));
    else if (words[0] === "-ERR") throw new Error(line.slice(5));
    return { headBytes };
  }

  #ready(): void {
    this.#state = "ready";
    this.#failures = 0;
    this.#trouble = "";
    this.#user?.connected();
  }

  #checkLife(): void {
    this.#silentPeriods += 1;
    if (this.#silentPeriods >= SILENT_PERIODS) this.#socket?.destroy(new Error("the server does not answer"));
    else this.#say("PING\r\n");
  }

  /** Connects again, also after a refusal: a restored server may learn of its users a moment later. */
  #lost(failure: unknown): void {
    if (this.#state === "closed") return;
    this.#socket = undefined;
    this.#state = "connecting";
    if (this.#user === undefined && this.#subscription > 0) return this[Symbol.dispose]();
    const why = expiredAmong(expiriesOf(this.#access.tls)) ?? withExpiryExplained(messageOf(failure));
    if (why !== this.#trouble)
      this.#logger.warn({ server: this.#server, why }, "a stream has no connection to NATS; trying again");
    this.#trouble = why;
    this.#retry = setTimeout(() => this.#connect(), Math.min(RETRY_MS[0] * 2 ** this.#failures, RETRY_MS[1]));
    this.#failures += 1;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#watch);
    clearTimeout(this.#retry);
    if (this.#state === "ready" && this.#socket !== undefined) closeGently(this.#socket);
    else this.#socket?.destroy();
    this.#state = "closed";
    this.#socket = undefined;
    this.#user = undefined;
  }
}
