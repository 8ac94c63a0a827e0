/** The web UI's connection to its server. It is opened again whenever it breaks. */

import type { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import {
  type Failure,
  type FilesAnswer,
  type FilesRequest,
  type FromUi,
  MAX_UPLOAD_LENGTH,
  type UiCall,
  type ToUi,
} from "../protocol.ts";
import type { Login } from "./login.ts";

const AGAIN_MS = 1_000;
/** JSON takes up to six bytes for a character, and a message may have 64 KiB. */
const PIECE_LENGTH = 10_000;

type Methods = typeof GodwitService;
export type RequestOf<C extends UiCall> = Partial<Parameters<Methods[C]["requestSerialize"]>[0]>;
export type AnswerOf<C extends UiCall> = ReturnType<Methods[C]["responseDeserialize"]>;
type Input = { input: string } | { resize: { rows: number; columns: number } };

export interface Stream {
  send(input: Input): void;
  cancel(): void;
}
interface Listener {
  readonly onMessage: (message: never) => void;
  readonly onEnd: (error?: Failure) => void;
}

const LOST: Failure = { code: "unavailable", message: "the connection to the cluster was lost" };

export class Connection {
  /** When the cluster last answered any call, by Date.now(). */
  answeredAtMs = 0;
  /** The extra delay between polls that the cluster asks for while many browsers are watching. */
  pauseMs = 0;
  readonly #login: Login;
  readonly #onRefused: (why: string) => void;
  readonly #listeners = new Map<number, Listener>();
  #socket: WebSocket | undefined;
  #waiting: string[] = [];
  #lastId = 0;
  #openedAtMs = -Infinity;

  /** @param onRefused is called when the token is not valid, or no longer */
  constructor(login: Login, onRefused: (why: string) => void) {
    this.#login = login;
    login.onRenewed = () => {
      if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(this.#hello());
    };
    this.#onRefused = onRefused;
  }

  stream<C extends UiCall>(
    call: C,
    request: C extends "exec" ? object : RequestOf<C>,
    onMessage: (message: AnswerOf<C>) => void,
    onEnd: Listener["onEnd"],
  ): Stream {
    const id = (this.#lastId += 1);
    this.#listeners.set(id, { onMessage, onEnd });
    this.#send({ id, call, request });
    return {
      send: (input) => this.#listeners.has(id) && this.#send({ id, ...input }),
      cancel: () => this.#listeners.delete(id) && this.#send({ id, cancel: true }),
    };
  }

  /** Resolves with the last answer. */
  call<C extends Exclude<UiCall, "exec">>(
    call: C,
    request: RequestOf<C>,
    onEach?: (answer: AnswerOf<C>) => void,
  ): Promise<AnswerOf<C>> {
    return new Promise((resolve, reject) => {
      let last: AnswerOf<C>;
      const onAnswer = (answer: AnswerOf<C>): void => {
        last = answer;
        onEach?.(answer);
      };
      const onEnd = (error?: Failure): void => (error ? reject(new Error(error.message)) : resolve(last));
      this.stream(call, request as never, onAnswer, onEnd);
    });
  }

  sendFiles(request: FilesRequest, onMessage: (answer: FilesAnswer) => void): Promise<void> {
    const text = JSON.stringify(request);
    if (text.length > MAX_UPLOAD_LENGTH)
      return Promise.reject(
        new Error(
          `the web UI takes files of up to ${MAX_UPLOAD_LENGTH / 1024} KiB together; use "godwit apply"`,
        ),
      );
    const id = (this.#lastId += 1);
    return new Promise((resolve, reject) => {
      this.#listeners.set(id, {
        onMessage,
        onEnd: (error) => (error ? reject(new Error(error.message)) : resolve()),
      });
      for (let at = 0; at < text.length; at += PIECE_LENGTH)
        this.#send({
          id,
          piece: text.slice(at, at + PIECE_LENGTH),
          isLast: at + PIECE_LENGTH >= text.length,
        });
    });
  }

  /** Like `call`, but an overview is not sent again if `last` still holds. */
  async callAgain<C extends Exclude<UiCall, "exec">>(
    call: C,
    request: RequestOf<C>,
    last: AnswerOf<C> | undefined,
  ): Promise<AnswerOf<C>> {
    const known = last !== undefined && "unchanged" in last ? { knownVersion: last.version } : {};
    const answer = await this.call(call, { ...request, ...known });
    if (!("unchanged" in answer)) return answer;
    this.pauseMs = answer.pauseMs;
    return answer.unchanged && last !== undefined ? last : answer;
  }

  /** Ends all calls. The next one opens a new socket. A browser takes minutes to notice a silent network by itself. */
  drop(error = LOST): void {
    this.#socket?.close();
    this.#socket = undefined;
    this.#waiting = [];
    const listeners = [...this.#listeners.values()];
    this.#listeners.clear();
    for (const { onEnd } of listeners) onEnd(error);
  }

  #send(message: FromUi): void {
    if (this.#socket?.readyState === WebSocket.OPEN) return this.#socket.send(JSON.stringify(message));
    this.#waiting.push(JSON.stringify(message));
    if (this.#waiting.length === 1)
      setTimeout(
        () => void this.#login.ensure().then(() => this.#open()),
        this.#openedAtMs + AGAIN_MS - performance.now(),
      );
  }

  #hello(): string {
    return JSON.stringify({ token: this.#login.token });
  }

  #open(): void {
    if (this.#socket !== undefined || this.#waiting.length === 0) return;
    this.#openedAtMs = performance.now();
    const socket = (this.#socket = new WebSocket("/calls"));
    socket.addEventListener("open", () => {
      for (const text of [this.#hello(), ...this.#waiting.splice(0)]) socket.send(text);
    });
    socket.addEventListener("close", () => socket === this.#socket && this.drop());
    socket.addEventListener("message", ({ data }: MessageEvent<string>) => {
      if (socket === this.#socket) this.#take(JSON.parse(data) as ToUi);
    });
  }

  #take(message: ToUi): void {
    const listener = this.#listeners.get(message.id);
    if ("message" in message) {
      this.answeredAtMs = Date.now();
      return listener?.onMessage(message.message as never);
    }
    this.#listeners.delete(message.id);
    if (message.error?.code === "unauthenticated" && !this.#login.isRenewing)
      this.#onRefused(this.#login.refusal ?? message.error.message);
    if (message.id === 0) this.drop(message.error);
    else listener?.onEnd(message.error);
  }
}

/** The server sends bytes in base64, whatever the API's types say. */
export const bytesOf = (base64: unknown): Uint8Array =>
  Uint8Array.from(atob(String(base64)), (letter) => letter.charCodeAt(0));
