/** Passes one browser's calls to the API, with that browser's token. The web UI's server has no rights of its own. */

import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { WebSocket } from "ws";

import { GodwitError } from "../../shared/error.ts";
import {
  type ExecRequest,
  type ExecResponse,
  ExecStart,
  OverviewRequest,
} from "../../proto/gen/godwit/v1/api.ts";
import { apiAddress } from "../client/address.ts";
import { ApiClient, messagesOf } from "../client/api-client.ts";
import { connectWith, type Godwit, rethrow } from "../client/calls.ts";
import { type AnswerTexts, jsonOf } from "./answer-texts.ts";
import { type FromUi, type Hello, MAX_UPLOAD_LENGTH, UI_CALLS, type UiCall, type ToUi } from "./protocol.ts";

const HELLO_MS = 10_000;
const PING_MS = 30_000;
const MAX_CALLS = 32;
/** A terminal ends if this many messages of input wait for a command that does not read them. */
const MAX_WAITING_INPUT = 256;

export interface ApiPlace {
  /** The API's unix socket. */
  readonly api: string;
  /** The CA certificate for the other APIs, to which calls go when one of them is the leader. */
  readonly caFile: string | undefined;
}

interface OpenCall {
  readonly cancelled: AbortController;
  terminal?: ClientDuplexStream<ExecRequest, ExecResponse>;
}

interface Client {
  readonly api: ApiClient;
  readonly godwit: Godwit;
}

const MESSAGE_END = Buffer.from("}");

function tokenIn({ token }: Hello): string {
  if (typeof token === "string" && /^[!-~]+$/.test(token)) return token;
  throw new GodwitError("unauthenticated", "that is not a token");
}

async function logIn(place: ApiPlace, hello: Hello, from: string | undefined): Promise<Client> {
  const env = { GODWIT_TOKEN: tokenIn(hello), GODWIT_TLS_CA: place.caFile };
  const api = new ApiClient([apiAddress(place.api, env)], env, from);
  const godwit = await connectWith(api);
  // This call makes the login fail if the API refuses the token.
  await godwit.whoAmI().catch((error: unknown) => {
    godwit.close();
    throw error;
  });
  return { api, godwit };
}

export class UiSession {
  readonly #socket: WebSocket;
  readonly #calls = new Map<number, OpenCall>();
  readonly #texts: AnswerTexts;
  #client: Promise<Client> | undefined;
  #newestToken: string | undefined;
  #upload = "";
  /** The id of the last request with files. Only one of those may be open, because reading them takes time. */
  #filesId = 0;

  /** @param from the browser's address */
  constructor(socket: WebSocket, place: ApiPlace, texts: AnswerTexts, from: string | undefined) {
    this.#texts = texts;
    this.#socket = socket;
    const unknown = setTimeout(() => socket.terminate(), HELLO_MS);
    let isAlive = true;
    const pinging = setInterval(() => {
      if (!isAlive) socket.terminate();
      isAlive = false;
      socket.ping();
    }, PING_MS);
    socket.on("pong", () => (isAlive = true));
    socket.on("error", () => socket.terminate());
    socket.on("message", (data: Buffer) => {
      try {
        const message: unknown = JSON.parse(data.toString());
        if (this.#client !== undefined) return this.#take(message as FromUi | Hello, this.#client);
        this.#client = logIn(place, message as Hello, from);
        this.#client.then(
          () => clearTimeout(unknown),
          (error: unknown) => this.#end(0, error).then(() => socket.close()),
        );
      } catch {
        socket.terminate(); // the web UI itself sends nothing malformed
      }
    });
    socket.on("close", () => {
      clearTimeout(unknown);
      clearInterval(pinging);
      for (const { cancelled } of this.#calls.values()) cancelled.abort();
      this.#client?.then(
        ({ godwit }) => godwit.close(),
        () => undefined,
      );
    });
  }

  /** Only the newest token is queued, so that a browser cannot pile up calls. */
  #renew(token: string, client: Promise<Client>): void {
    const isRunning = this.#newestToken !== undefined;
    this.#newestToken = token;
    if (isRunning) return;
    const show = async ({ api }: Client): Promise<void> => {
      // If a scheduler misses the token here, it gets it with the page's next heartbeat.
      for (let shown; this.#newestToken !== undefined && shown !== this.#newestToken;)
        await api.useToken((shown = this.#newestToken));
      this.#newestToken = undefined;
    };
    // A failed login or a closed client has ended the socket already.
    client.then(show).catch(() => undefined);
  }

  #take(message: FromUi | Hello, client: Promise<Client>): void {
    if ("token" in message) return this.#renew(tokenIn(message), client);
    const { id } = message;
    const known = this.#calls.get(id);
    if ("cancel" in message) return known?.cancelled.abort();
    if ("piece" in message) return this.#takePiece(message, client);
    if (!("call" in message)) {
      const part =
        "input" in message
          ? ({ $case: "stdin", value: Buffer.from(String(message.input)) } as const)
          : ({ $case: "resize", value: message.resize } as const);
      known?.terminal?.write({ part });
      if ((known?.terminal?.writableLength ?? 0) > MAX_WAITING_INPUT) known?.cancelled.abort();
      return;
    }
    this.#begin(id, client, async ({ api, godwit }, call) => {
      if (message.call === "overview" || message.call === "history") {
        const request = OverviewRequest.create(message.request);
        const answer = await api.callEncoded(message.call, request).catch(rethrow);
        const head = Buffer.from(`{"id":${id},"message":`);
        await this.#write(Buffer.concat([head, this.#texts.of(message.call, answer), MESSAGE_END]));
      } else for await (const one of answers(godwit, message, call)) await this.#send({ id, message: one });
    });
  }

  #takePiece({ id, isLast, piece }: Extract<FromUi, { piece: string }>, client: Promise<Client>): void {
    this.#upload += piece;
    if (this.#upload.length > MAX_UPLOAD_LENGTH) throw new Error("too long");
    if (!isLast) return;
    const [request, isBusy] = [JSON.parse(this.#upload) as unknown, this.#calls.has(this.#filesId)];
    this.#upload = "";
    if (!isBusy) this.#filesId = id;
    this.#begin(id, client, async ({ api }, { cancelled }) => {
      if (isBusy) throw new GodwitError("refused", "the files before these are still being worked on");
      const { answersToFiles } = await import("./files.ts");
      try {
        for await (const message of answersToFiles(api, request, cancelled.signal))
          await this.#send({ id, message });
      } catch (error) {
        rethrow(error);
      }
    });
  }

  #begin(id: number, client: Promise<Client>, work: (client: Client, call: OpenCall) => Promise<void>): void {
    if (!Number.isInteger(id) || this.#calls.has(id) || this.#calls.size >= MAX_CALLS)
      throw new Error("wrong id");
    const call: OpenCall = { cancelled: new AbortController() };
    this.#calls.set(id, call);
    void client
      .then((opened) => work(opened, call))
      .then(
        () => this.#end(id),
        (error: unknown) => this.#end(id, error),
      );
  }

  #end(id: number, thrown?: unknown): Promise<void> {
    this.#calls.delete(id);
    if (thrown === undefined) return this.#send({ id, end: true });
    const { code, message } = GodwitError.from(thrown);
    return this.#send({ id, end: true, error: { code, message } });
  }

  #send(message: ToUi): Promise<void> {
    return this.#write(jsonOf(message));
  }

  /** Resolves when the message has gone out, so that a slow browser slows its own streams down. */
  #write(json: Buffer): Promise<void> {
    return new Promise((resolve) => this.#socket.send(json, { binary: false }, () => resolve()));
  }
}

async function* answers(
  godwit: Godwit,
  { call: name, request }: { readonly call: UiCall; readonly request: object },
  call: OpenCall,
): AsyncGenerator {
  if (!UI_CALLS.includes(name)) throw new GodwitError("invalid", "the web UI does not offer this call");
  const { signal } = call.cancelled;
  if (name === "exec") {
    const start = ExecStart.create(request);
    call.terminal = (await godwit.grpc()).exec();
    call.terminal.write({ part: { $case: "start", value: start } });
    try {
      return yield* messagesOf(call.terminal, signal);
    } catch (error) {
      rethrow(error);
    }
  }
  const answer = (godwit[name] as (given: object, until: AbortSignal) => Promise<unknown> | AsyncGenerator)(
    request,
    signal,
  );
  if (answer instanceof Promise) yield await answer;
  else yield* answer;
}
