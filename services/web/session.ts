/** Passes one browser's calls to the API, with that browser's token. The page's server has no rights of its own. */

import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { WebSocket } from "ws";

import { GodwitError } from "../../proto/contract/error.ts";
import { type ExecRequest, type ExecResponse, ExecStart } from "../../proto/gen/godwit/v1/api.ts";
import { apiAddress } from "../cli/address.ts";
import { ApiClient, messagesOf } from "../cli/api-client.ts";
import { connectWith, type Godwit, rethrow } from "../client/calls.ts";
import { type FromPage, type Hello, PAGE_CALLS, type PageCall, type ToPage } from "./protocol.ts";

const HELLO_MS = 10_000;
const PING_MS = 30_000;
const MOST_CALLS = 32;
/** A terminal ends if this many messages of input wait for a command that does not read them. */
const MOST_WAITING_INPUT = 256;

export interface ApiPlace {
  /** The API's unix socket. */
  readonly api: string;
  /** The authority of the other APIs, to which the calls go if one of them leads. */
  readonly caFile: string | undefined;
}

interface OpenCall {
  readonly cancelled: AbortController;
  terminal?: ClientDuplexStream<ExecRequest, ExecResponse>;
}

function withBase64(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  return Buffer.isBuffer(original) ? original.toString("base64") : value;
}

async function logIn({ api, caFile }: ApiPlace, { token }: Hello, from: string | undefined): Promise<Godwit> {
  if (typeof token !== "string" || !/^[!-~]+$/.test(token))
    throw new GodwitError("unauthenticated", "that is not a token");
  const env = { GODWIT_TOKEN: token, GODWIT_TLS_CA: caFile };
  const godwit = await connectWith(new ApiClient([apiAddress(api, env)], env, from));
  // A leader of an earlier version would ignore the token. It does not know this call either.
  await godwit.whoAmI().catch((error: unknown) => {
    godwit.close();
    throw error;
  });
  return godwit;
}

export class PageSession {
  readonly #socket: WebSocket;
  readonly #calls = new Map<number, OpenCall>();
  #godwit: Promise<Godwit> | undefined;

  /** @param from the browser's address */
  constructor(socket: WebSocket, place: ApiPlace, from: string | undefined) {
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
        if (this.#godwit !== undefined) return this.#take(message as FromPage, this.#godwit);
        this.#godwit = logIn(place, message as Hello, from);
        this.#godwit.then(
          () => clearTimeout(unknown),
          (error: unknown) => this.#end(0, error).then(() => socket.close()),
        );
      } catch {
        socket.terminate(); // the page itself sends nothing malformed
      }
    });
    socket.on("close", () => {
      clearTimeout(unknown);
      clearInterval(pinging);
      for (const { cancelled } of this.#calls.values()) cancelled.abort();
      this.#godwit?.then(
        (godwit) => godwit.close(),
        () => undefined,
      );
    });
  }

  #take(message: FromPage, godwit: Promise<Godwit>): void {
    const { id } = message;
    const known = this.#calls.get(id);
    if ("cancel" in message) return known?.cancelled.abort();
    if (!("call" in message)) {
      const part =
        "input" in message
          ? ({ $case: "stdin", value: Buffer.from(String(message.input)) } as const)
          : ({ $case: "resize", value: message.resize } as const);
      known?.terminal?.write({ part });
      if ((known?.terminal?.writableLength ?? 0) > MOST_WAITING_INPUT) known?.cancelled.abort();
      return;
    }
    if (!Number.isInteger(id) || known !== undefined || this.#calls.size >= MOST_CALLS)
      throw new Error("wrong id");
    const call: OpenCall = { cancelled: new AbortController() };
    this.#calls.set(id, call);
    void (async () => {
      try {
        for await (const one of answers(await godwit, message, call)) await this.#send({ id, message: one });
        await this.#end(id);
      } catch (error) {
        await this.#end(id, error);
      }
    })();
  }

  #end(id: number, thrown?: unknown): Promise<void> {
    this.#calls.delete(id);
    if (thrown === undefined) return this.#send({ id, end: true });
    const { code, message } = GodwitError.from(thrown);
    return this.#send({ id, end: true, error: { code, message } });
  }

  /** Resolves when the message has gone out, so that a slow browser slows its own streams down. */
  #send(message: ToPage): Promise<void> {
    return new Promise((resolve) => this.#socket.send(JSON.stringify(message, withBase64), () => resolve()));
  }
}

async function* answers(
  godwit: Godwit,
  { call: name, request }: { readonly call: PageCall; readonly request: object },
  call: OpenCall,
): AsyncGenerator {
  if (!PAGE_CALLS.includes(name)) throw new GodwitError("invalid", "the page does not offer this call");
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
