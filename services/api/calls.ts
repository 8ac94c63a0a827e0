/**
 * Connects grpc-js's callbacks to async functions. Handlers take requests and an AbortSignal, which aborts when
 * the client went away or lost its rights, its deadline passed or the server stops, and return or yield responses. Errors become
 * gRPC statuses in status.ts and nowhere else.
 */

import type {
  handleBidiStreamingCall,
  handleClientStreamingCall,
  handleServerStreamingCall,
  handleUnaryCall,
  ServerDuplexStream,
  ServerReadableStream,
  sendUnaryData,
  ServerUnaryCall,
  ServerWritableStream,
} from "@grpc/grpc-js";
import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import { withRequest } from "../../scheduler/mod.ts";
import { inTurn, metered } from "./access/call-meter.ts";
import type { Guard, GuardedCall } from "./guard.ts";
import type { LeaderGate } from "./leader-gate.ts";
import { statusOf } from "./status.ts";

export type Unary<Q, R> = (request: Q, signal: AbortSignal) => Promise<R>;
export type ServerStream<Q, R> = (request: Q, signal: AbortSignal) => AsyncIterable<R>;
export type ClientStream<Q, R> = (requests: AsyncIterable<Q>, signal: AbortSignal) => Promise<R>;
export type Duplex<Q, R> = (requests: AsyncIterable<Q>, signal: AbortSignal) => AsyncIterable<R>;

export class Calls {
  readonly #logger: Logger;
  readonly #stopping: AbortSignal;
  readonly #gate: LeaderGate;
  readonly #guard: Guard;
  #open = 0;
  #idle: PromiseWithResolvers<void> | undefined;

  /** @param stopping ends every call that is still open */
  constructor(logger: Logger, stopping: AbortSignal, gate: LeaderGate, guard: Guard) {
    this.#guard = guard;
    this.#gate = gate;
    this.#logger = logger;
    this.#stopping = stopping;
  }

  /** Handles a call that reads. It answers only when it is certain that this scheduler's knowledge is up to date. */
  unary<Q, R>(handler: Unary<Q, R>): handleUnaryCall<Q, R> {
    return this.anywhere(async (request, signal) => {
      await this.#gate.enter(signal);
      return inTurn(signal, () => handler(request, signal));
    });
  }

  /**
   * Handles a call that changes something. A quick check of who leads is enough, because the log rejects
   * changes that are based on outdated knowledge. Only a refusal needs the full check, because outdated
   * knowledge may be the reason for it.
   */
  change<Q, R>(handler: Unary<Q, R>): handleUnaryCall<Q, R> {
    return this.anywhere(async (request, signal) => {
      this.#gate.look();
      try {
        return await metered(() => handler(request, signal));
      } catch (error) {
        if (GodwitError.from(error).code !== "unavailable") await this.#gate.enter(signal);
        throw error;
      }
    });
  }

  /**
   * Handles a call that reads and is repeated so often that a moment's delay does not matter. It gets no signal: it
   * waits for nothing, and making one would cost more than its answer.
   */
  glance<Q, R>(handler: (request: Q) => Promise<R>): handleUnaryCall<Q, R> {
    return (call, callback) =>
      this.#answer(call, callback, () => {
        this.#gate.look();
        return metered(() => handler(call.request));
      });
  }

  /** Handles a call that every scheduler answers. */
  anywhere<Q, R>(handler: Unary<Q, R>): handleUnaryCall<Q, R> {
    return (call, callback) => {
      const signal = this.#signalOf(call);
      this.#answer(call, callback, () => handler(call.request, signal));
    };
  }

  #answer<Q, R>(call: ServerUnaryCall<Q, R>, callback: sendUnaryData<R>, work: () => Promise<R>): void {
    this.#work(call, call.request, work).then(
      (response) => callback(null, response),
      (error: unknown) => callback(statusOf(this.#seen(error, call.getPath()))),
    );
  }

  clientStream<Q, R>(handler: ClientStream<Q, R>): handleClientStreamingCall<Q, R> {
    return (call, callback) => {
      const signal = this.#signalOf(call);
      const work = async (): Promise<R> => {
        const { all, first } = await this.#peek<Q>(call, signal);
        return await this.#work(call, first, async () => {
          await this.#gate.enter(signal);
          return await handler(all, signal);
        });
      };
      work().then(
        (response) => callback(null, response),
        (error: unknown) => callback(statusOf(this.#seen(error, call.getPath()))),
      );
    };
  }

  /**
   * Handles a stream that continues when this scheduler no longer leads, because standby schedulers have the
   * same state.
   */
  serverStream<Q, R>(handler: ServerStream<Q, R>): handleServerStreamingCall<Q, R> {
    return (call) => {
      const signal = this.#signalOf(call);
      void this.#send(call, () => handler(call.request, signal), signal);
    };
  }

  /**
   * Handles a stream of large messages. The next message is only made when the last one has gone out, so that
   * they do not pile up in memory.
   */
  bulkStream<Q, R>(handler: ServerStream<Q, R>): handleServerStreamingCall<Q, R> {
    return (call) => {
      const signal = this.#signalOf(call);
      void this.#send(call, () => handler(call.request, signal), signal, { oneByOne: true });
    };
  }

  /** Handles a stream that ends when this scheduler no longer leads, with an error that says where to continue. */
  leaderStream<Q, R>(handler: ServerStream<Q, R>): handleServerStreamingCall<Q, R> {
    return (call) => {
      const { term } = this.#gate;
      const signal = AbortSignal.any([this.#signalOf(call), term]);
      void this.#send(call, () => handler(call.request, signal), signal, { term });
    };
  }

  duplex<Q, R>(handler: Duplex<Q, R>): handleBidiStreamingCall<Q, R> {
    return (call) => {
      const signal = this.#signalOf(call);
      this.#peek<Q>(call, signal).then(
        ({ all, first }) => this.#send(call, () => handler(all, signal), signal, { first }),
        (error: unknown) => this.#fail(call, error),
      );
    };
  }

  /** Waits for the first request of a stream, which says what the call is about. */
  async #peek<Q>(
    call: Parameters<typeof requestsOf<Q>>[0],
    signal: AbortSignal,
  ): Promise<{ first: Q | undefined; all: AsyncIterable<Q> }> {
    this.#gate.look();
    const rest = requestsOf<Q>(call, signal);
    const head = await rest.next();
    async function* all(): AsyncGenerator<Q> {
      if (head.done === true) return;
      yield head.value;
      yield* rest;
    }
    return { first: head.done === true ? undefined : head.value, all: all() };
  }

  async #send<Q, R>(
    call: ServerWritableStream<Q, R> | ServerDuplexStream<Q, R>,
    responses: () => AsyncIterable<R>,
    signal: AbortSignal,
    {
      first,
      oneByOne = false,
      term,
    }: { readonly first?: unknown; readonly oneByOne?: boolean; readonly term?: AbortSignal } = {},
  ): Promise<void> {
    try {
      await this.#work(call, "request" in call ? call.request : first, async () => {
        await this.#gate.enter(signal);
        for await (const response of responses()) {
          if (signal.aborted) break;
          if (oneByOne) await written(call, response, signal);
          else if (!call.write(response)) await drained(call, signal);
        }
        this.#guard.revoked(call).throwIfAborted();
      });
      if (this.#stopping.aborted) throw stopped();
      term?.throwIfAborted();
      call.end();
    } catch (error) {
      this.#fail(call, term?.aborted === true ? term.reason : error);
    }
  }

  #fail<Q, R>(call: ServerWritableStream<Q, R> | ServerDuplexStream<Q, R>, error: unknown): void {
    const failure = statusOf(this.#seen(error, call.getPath()));
    // grpc-js sends the status of a failed streaming call when it gets an "error" event.
    if (!call.cancelled) call.emit("error", failure);
  }

  /** Resolves when no call is open. */
  idle(): Promise<void> {
    if (this.#open === 0) return Promise.resolve();
    this.#idle ??= Promise.withResolvers<void>();
    return this.#idle.promise;
  }

  /** Does the work of a call, under the id that the client has given its request, if any. */
  async #work<T>(call: GuardedCall, request: unknown, work: () => Promise<T>): Promise<T> {
    const [id] = call.metadata.get("godwit-request");
    this.#open += 1;
    try {
      return await this.#guard.run(
        call,
        request,
        id === undefined ? work : () => withRequest(String(id), work),
      );
    } finally {
      this.#open -= 1;
      if (this.#open === 0) this.#idle?.resolve();
    }
  }

  #signalOf(
    call: GuardedCall & {
      on(event: "cancelled", listener: () => void): unknown;
      cancelled: boolean;
    },
  ): AbortSignal {
    const controller = new AbortController();
    call.on("cancelled", () => controller.abort(new GodwitError("cancelled", "the client went away")));
    if (call.cancelled) controller.abort(new GodwitError("cancelled", "the client went away"));
    return AbortSignal.any([controller.signal, this.#stopping, this.#guard.revoked(call)]);
  }

  #seen(value: unknown, path: string): GodwitError {
    if (this.#stopping.aborted) return stopped();
    const error = GodwitError.from(value);
    if (error.code === "internal") this.#logger.error({ err: value, path }, "a call failed unexpectedly");
    else this.#logger.debug({ path, code: error.code, reason: error.message }, "call refused or failed");
    return error;
  }
}

const stopped = (): GodwitError =>
  new GodwitError("unavailable", "the API is stopping; try again in a moment");

/**
 * Resolves when the message has gone out to the client. It also resolves when the signal aborts, because grpc-js
 * does not report the message then.
 */
async function written<R>(
  call: { write(message: R, done: () => void): boolean },
  message: R,
  signal: AbortSignal,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = (): void => resolve();
  signal.addEventListener("abort", done, { once: true });
  call.write(message, done);
  await promise;
  signal.removeEventListener("abort", done);
}

/** Resolves when the call takes more messages, or when the signal aborts. */
function drained(
  call: {
    once(event: "drain", listener: () => void): unknown;
    off(event: "drain", listener: () => void): unknown;
  },
  signal: AbortSignal,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = (): void => {
    call.off("drain", done);
    signal.removeEventListener("abort", done);
    resolve();
  };
  call.once("drain", done);
  signal.addEventListener("abort", done, { once: true });
  if (signal.aborted) done();
  return promise;
}

/**
 * Yields the client's requests. grpc-js ends the stream of a client that vanished just like that of a client
 * that has sent everything; the signal tells them apart. Leaving the loop early must not destroy the call,
 * because responses still have to go out.
 */
async function* requestsOf<Q>(
  call: ServerReadableStream<Q, unknown> | ServerDuplexStream<Q, unknown>,
  signal: AbortSignal,
): AsyncGenerator<Q> {
  const iterator = call.iterator({ destroyOnReturn: false });
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  aborted.catch(() => undefined); // the signal may abort when nobody is waiting any more
  const onAbort = (): void => reject(GodwitError.from(signal.reason, "cancelled"));
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    for (;;) {
      signal.throwIfAborted();
      const next = (await Promise.race([iterator.next(), aborted])) as IteratorResult<Q>;
      if (next.done === true) break;
      yield next.value;
    }
    signal.throwIfAborted();
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
