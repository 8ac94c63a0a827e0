/**
 * A TCP connection that carries the sealed messages of one stream straight from agent to agent, each with a length
 * prefix. The sender listens, and gives the receiver a ticket through the encrypted stream. The receiver connects and
 * presents that ticket.
 */

import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

import type { Logger } from "pino";

import { messageOf } from "../../shared/error.ts";
import { type DirectOffer, TICKET_BYTES } from "./frames.ts";
import {
  closeGently,
  type LineListener,
  MAX_MESSAGE_BYTES,
  readingInto,
  readOrEnd,
  widen,
  writeTogether,
} from "./line.ts";
import { MessageReader } from "./message-reader.ts";

const LENGTH_BYTES = 4;
/** Timeout for connecting and presenting the ticket. */
export const CONNECT_WITHIN_MS = 3_000;
/** Number of connections from one address that may be open without having shown a ticket. */
const MAX_UNPROVEN = 32;

export interface DirectLineUser extends LineListener {
  readonly logger: Pick<Logger, "warn">;
  /** Called once, unless the user has closed the line itself. */
  broken(why: string): void;
}

const readerFor = (user: LineListener): MessageReader =>
  new MessageReader({
    head: (bytes) => {
      if (bytes.byteLength < LENGTH_BYTES) return undefined;
      const length = bytes.readUInt32BE();
      if (length > MAX_MESSAGE_BYTES) throw new RangeError("a message is too long");
      return { headBytes: LENGTH_BYTES, room: user.room(length) };
    },
    message: (bytes) => user.message(bytes),
  });

export class DirectLine implements Disposable {
  readonly #socket: Socket;
  #isClosed = false;

  private constructor(socket: Socket, user: DirectLineUser) {
    this.#socket = socket.setNoDelay(true);
    let why = "the other host has closed it";
    socket.on("error", (error) => (why = messageOf(error)));
    socket.once("close", () => {
      if (!this.#isClosed) user.broken(why);
    });
  }

  /** Opens the receiver's end. */
  static dial(own: string, peer: string, { port, ticket }: DirectOffer, user: DirectLineUser): DirectLine {
    const onread = readingInto(readerFor(user), () => socket);
    const socket: Socket = connect({
      host: peer,
      port,
      localAddress: own,
      onread,
      timeout: CONNECT_WITHIN_MS,
    });
    socket.once("connectionAttempt", () => widen(socket, "receive", user.logger));
    socket.once("timeout", () => socket.destroy(new Error(`${peer} does not answer on TCP port ${port}`)));
    socket.once("connect", () => socket.setTimeout(0));
    socket.write(ticket);
    return new DirectLine(socket, user);
  }

  /** Opens the sender's end, which receives only credits. */
  static accept(socket: Socket, user: DirectLineUser): DirectLine {
    const reader = readerFor(user);
    widen(socket, "send", user.logger);
    socket.on("data", (bytes: Buffer) => readOrEnd(socket, () => reader.take(bytes)));
    return new DirectLine(socket, user);
  }

  publish(bytes: Uint8Array): void {
    const length = Buffer.allocUnsafe(LENGTH_BYTES);
    length.writeUInt32BE(bytes.byteLength);
    writeTogether(this.#socket, length, bytes);
  }

  /** Closes the line, and drops what it has not sent. */
  cut(): void {
    this.#isClosed = true;
    this.#socket.destroy();
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    closeGently(this.#socket);
  }
}

interface Expected {
  readonly peer: string;
  readonly ticket: Buffer;
  arrived(socket: Socket): void;
}

export interface Expectation extends Disposable {
  /** Resolves when the port is open, and rejects if it cannot be opened. */
  readonly offer: Promise<DirectOffer>;
}

/**
 * The port on which receivers connect. It is open only while one is expected. Nothing is sent to unknown peers: a
 * connection from another address is closed unread, and one without a valid ticket after its first bytes.
 */
export class DirectPort {
  readonly #place: { readonly host: string; readonly port: number };
  readonly #expected = new Set<Expected>();
  readonly #unproven = new Map<Socket, string>();
  #open: { readonly server: Server; readonly port: Promise<number> } | undefined;

  /** @param port 0 takes a free one */
  constructor(host: string, port: number) {
    this.#place = { host, port };
  }

  /** Waits for one connection from this address, until the result is disposed. */
  expect(peer: string, arrived: Expected["arrived"]): Expectation {
    const expected = { peer, arrived, ticket: randomBytes(TICKET_BYTES) };
    this.#expected.add(expected);
    this.#open ??= this.#listen();
    return {
      offer: this.#open.port.then((port) => ({ port, ticket: expected.ticket })),
      [Symbol.dispose]: () => this.#forget(expected),
    };
  }

  #listen(): { server: Server; port: Promise<number> } {
    const server = createServer((socket) => this.#accept(socket));
    // An error after the start concerns one connection, whose stream then stays on NATS.
    server.on("error", () => undefined);
    const listening = once(server.listen(this.#place), "listening");
    return { server, port: listening.then(() => (server.address() as AddressInfo).port) };
  }

  #forget(expected: Expected): void {
    if (!this.#expected.delete(expected) || this.#expected.size > 0) return;
    this.#open?.server.close();
    this.#open = undefined;
    for (const socket of this.#unproven.keys()) socket.destroy();
  }

  #accept(socket: Socket): void {
    socket.on("error", () => undefined); // "close" follows
    const from = socket.remoteAddress ?? "";
    const unproven = [...this.#unproven.values()].filter((one) => one === from).length;
    if (unproven >= MAX_UNPROVEN || !this.#expected.values().some(({ peer }) => peer === from))
      return void socket.destroy();
    this.#unproven.set(socket, from);
    const timer = setTimeout(() => socket.destroy(), CONNECT_WITHIN_MS);
    let shown = Buffer.alloc(0);
    const end = (): void => {
      clearTimeout(timer);
      this.#unproven.delete(socket);
      socket.off("data", hear).off("close", end);
    };
    // A receiver sends nothing after its ticket until it has received a message from the sender on this line.
    const hear = (bytes: Buffer): void => {
      shown = Buffer.concat([shown, bytes]);
      if (shown.byteLength < TICKET_BYTES) return;
      end();
      const isShown = ({ peer, ticket }: Expected): boolean =>
        peer === from && shown.byteLength === TICKET_BYTES && timingSafeEqual(shown, ticket);
      const expected = this.#expected.values().find(isShown);
      if (expected === undefined) return void socket.destroy();
      this.#forget(expected);
      expected.arrived(socket);
    };
    socket.on("data", hear).once("close", end);
  }
}
