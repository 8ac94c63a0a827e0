/** Speaks to the web UI's server as a browser does. */

import { once } from "node:events";

import { type ClientOptions, WebSocket } from "ws";

import type { Failure, ToUi } from "../protocol.ts";

export interface UiAnswer {
  readonly message?: unknown;
  readonly error?: Failure | undefined;
}

export class UiClient implements Disposable {
  readonly #socket: WebSocket;
  readonly #waiting = new Map<number, (answer: UiAnswer) => void>();
  #lastId = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket.setMaxListeners(0);
    socket.on("message", (data: Buffer) => {
      const { id, ...answer } = JSON.parse(data.toString()) as ToUi;
      this.#waiting.get(id)?.(answer);
      if (this.#waiting.delete(id) && "message" in answer) socket.send(JSON.stringify({ id, cancel: true }));
    });
    socket.on("close", () => {
      for (const resolve of this.#waiting.values()) resolve({ error: { code: "closed", message: "" } });
    });
  }

  static async open(url: string, token: unknown, options: ClientOptions = {}): Promise<UiClient> {
    const socket = new WebSocket(url, options);
    await once(socket, "open");
    socket.send(JSON.stringify({ token }));
    return new UiClient(socket);
  }

  /** Resolves with the first answer, and ends a stream there. */
  call(call: string, request: object = {}): Promise<UiAnswer> {
    const id = (this.#lastId += 1);
    this.#socket.send(JSON.stringify({ id, call, request }));
    return new Promise((resolve) => this.#waiting.set(id, resolve));
  }

  /** Resolves with the last answer. */
  sendFiles(request: object): Promise<UiAnswer> {
    const id = (this.#lastId += 1);
    const pieces = JSON.stringify(request).match(/.{1,10000}/gs) ?? [];
    for (const [at, piece] of pieces.entries())
      this.#socket.send(JSON.stringify({ id, piece, isLast: at === pieces.length - 1 }));
    let message: unknown;
    const closed = once(this.#socket, "close").then(() => ({ error: { code: "closed", message: "" } }));
    const ended = this.#until(id, (one) => (message = one)).then(({ error }) => ({ message, error }));
    return Promise.race([ended, closed]);
  }

  /** Opens a stream that stays open. Resolves with its end. */
  follow(call: string, request: object, onMessage: (message: unknown) => void): Promise<UiAnswer> {
    const id = (this.#lastId += 1);
    this.#socket.send(JSON.stringify({ id, call, request }));
    return this.#until(id, onMessage);
  }

  #until(id: number, onMessage: (message: unknown) => void): Promise<UiAnswer> {
    return new Promise((resolve) =>
      this.#socket.on("message", (data: Buffer) => {
        const answer = JSON.parse(data.toString()) as ToUi;
        if (answer.id !== id) return;
        if ("message" in answer) onMessage(answer.message);
        else resolve(answer);
      }),
    );
  }

  renew(token: string): void {
    this.#socket.send(JSON.stringify({ token }));
  }

  [Symbol.dispose](): void {
    this.#socket.terminate();
  }
}
