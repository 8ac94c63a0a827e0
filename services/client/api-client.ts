/** The API as async functions and iterables. With several schedulers, calls find the one that leads. */

import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import {
  connectivityState,
  InterceptingCall,
  Metadata,
  type ClientDuplexStream,
  type ClientReadableStream,
  type Interceptor,
  type MethodDefinition,
} from "@grpc/grpc-js";
import { GodwitClient, GodwitService } from "../../proto/gen/godwit/v1/api.ts";
import { READING_CALLS, REPEATABLE_CALLS } from "../../proto/gen/godwit/v1/idempotency.ts";
import { GodwitError } from "../../shared/error.ts";
import { apiAddress, type ApiAddress } from "./address.ts";
import { fromApi, GRPC, isCallFailure, isUnreachable, leaderElsewhere } from "./call-failure.ts";
import { channelCredentials, channelOptions, RETRY_MS, settledState } from "./channel.ts";
import type { Environment } from "./contexts.ts";
import type { Renewal } from "./renewal.ts";

/** Timeout of a call. A change of leader takes seconds, and nats-server's own elections add a few. */
const PATIENCE_MS = 30_000;
/**
 * Time without an answer after which the other schedulers are asked who leads, because this one may be paused.
 */
const STALL_MS = 2_000;
/** The other schedulers are dialled too if the first has not taken the connection in this time. */
const HEAD_START_MS = 100;
/** Number of times that each scheduler is tried while none of them answers. */
const ROUNDS = 4;
/** Time in which a scheduler must acknowledge a new token. It may have to ask the provider for its keys first. */
const SHOW_TOKEN_MS = 10_000;

type Methods = typeof GodwitService;
type UnaryName = {
  [M in keyof Methods]: Methods[M] extends { requestStream: false; responseStream: false } ? M : never;
}[keyof Methods];
type RequestOf<M extends UnaryName> = Parameters<Methods[M]["requestSerialize"]>[0];
type ResponseOf<M extends UnaryName> = ReturnType<Methods[M]["responseDeserialize"]>;

/** Calls that are safe to retry when no answer came. The .proto file marks each of them. */
const REPEATABLE: ReadonlySet<string> = new Set([...READING_CALLS, ...REPEATABLE_CALLS]);

interface Endpoint {
  readonly target: string;
  readonly stub: GodwitClient;
}

/** Asks the kernel, because loading node:crypto would add milliseconds to the start of every command. */
function randomHex(length: number): string {
  const [bytes, source] = [Buffer.alloc(length), openSync("/dev/urandom", "r")];
  try {
    readSync(source, bytes);
  } finally {
    closeSync(source);
  }
  return bytes.toString("hex");
}

/** Makes metadata with a request id, by which the scheduler recognizes retries and carries the request out once. */
export function requestMetadata(): Metadata {
  const metadata = new Metadata();
  metadata.set("godwit-request", randomHex(8));
  return metadata;
}

export class ApiClient implements Disposable {
  /** The file of the certificate that this client shows, if it has one. */
  readonly certFile: string | undefined;
  /** Called with the reason when the API makes a call wait. */
  onWaiting: ((reason: string) => void) | undefined;
  /** Keeps a stored login fresh. The client owns it. */
  renewal: Renewal | undefined;
  readonly #endpoints: Endpoint[];
  /** When a new token arrives, the API finds this client's open calls by this id. */
  readonly #id = randomHex(16);
  #env: Environment;
  #newerToken: string | undefined;
  readonly #forAddress: string | undefined;
  #at = 0;

  /**
   * @param env holds the certificate or token for further addresses that a scheduler names
   * @param forAddress the address of the browser on whose behalf the calls are made
   */
  constructor(addresses: readonly ApiAddress[], env: Environment = process.env, forAddress?: string) {
    this.certFile = addresses.find(({ tls }) => tls?.cert !== undefined)?.tls?.cert;
    this.#env = env;
    this.#forAddress = forAddress;
    this.#endpoints = addresses.map((address) => this.#endpoint(address));
  }

  /**
   * Client of the scheduler that leads, as far as is known. When a call finds another leader, the next call
   * goes there.
   */
  get stub(): GodwitClient {
    const { stub } = this.#endpoints[this.#at] ?? {};
    if (stub === undefined) throw new GodwitError("internal", "no API address is known");
    return stub;
  }

  /** Calls a method and returns its answer: `await api.call("listNodes", {})`. */
  async call<M extends UnaryName>(
    method: M,
    request: RequestOf<M>,
    patienceMs = PATIENCE_MS,
  ): Promise<ResponseOf<M>> {
    return definitionOf(method).responseDeserialize(await this.callEncoded(method, request, patienceMs));
  }

  /** Like `call`, but returns the answer undecoded. The signal cancels the call. */
  async callEncoded<M extends UnaryName>(
    method: M,
    request: RequestOf<M>,
    patienceMs = PATIENCE_MS,
    { metadata = requestMetadata(), signal }: { metadata?: Metadata; signal?: AbortSignal } = {},
  ): Promise<Buffer> {
    const giveUpMs = performance.now() + patienceMs;
    await this.#reachOne();
    /** True once an earlier attempt may have succeeded although its answer never arrived. */
    let ambiguous = false;
    let unanswered = 0;
    for (;;) {
      await this.renewal?.ensure();
      signal?.throwIfAborted();
      try {
        return await this.#once(method, request, metadata, giveUpMs, signal);
      } catch (error) {
        if (error instanceof LeftBehind) {
          if (!REPEATABLE.has(method))
            throw new GodwitError(
              "unavailable",
              `${error.message}; check whether the change was made before you repeat the command`,
            );
          ambiguous = true;
          continue;
        }
        const gone = isCallFailure(error) && error.code === GRPC.notFound && method.startsWith("remove");
        // A retried removal that finds nothing has succeeded. Access is exempt, or a misspelt token would count as revoked.
        if (ambiguous && gone && method !== "removeAccess") return Buffer.alloc(0);
        if (!isUnreachable(error) || performance.now() > giveUpMs) throw error;
        const elsewhere = leaderElsewhere(error);
        if (this.#endpoints.length === 1 && elsewhere?.length !== 0) throw error;
        if (elsewhere === undefined) {
          if (!REPEATABLE.has(method)) throw error;
          ambiguous = true;
        }
        unanswered = isCallFailure(error) && fromApi(error) ? 0 : unanswered + 1;
        if (unanswered >= ROUNDS * this.#endpoints.length) throw error;
        // Retry at once when the leader is known or an address has not been tried yet.
        const hasNext = unanswered % this.#endpoints.length !== 0 || (elsewhere?.length ?? 0) > 0;
        if (!hasNext) await delay(RETRY_MS);
      }
    }
  }

  /**
   * Finds the leader before calls that cannot be repeated, such as streams: from here on `stub` is the
   * leader's client, for as long as it leads.
   */
  async findLeader(): Promise<void> {
    await this.call("leader", {});
  }

  /** Collects the answers of all schedulers that can be reached. */
  async callEach<M extends UnaryName>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>[]> {
    const answers: ResponseOf<M>[] = [];
    await this.renewal?.ensure();
    for (const { target } of [...this.#endpoints]) {
      using one = new ApiClient([apiAddress(target, this.#env)], this.#env);
      try {
        answers.push(await one.call(method, request, STALL_MS));
      } catch (error) {
        if (!isUnreachable(error)) throw error;
      }
    }
    return answers;
  }

  /**
   * Uses a newer ID token from now on, and shows it to the schedulers that may have open calls of this client, which then
   * continue beyond the old token's time. Returns false if one of them has not seen it.
   */
  async useToken(token: string): Promise<boolean> {
    this.#newerToken = token;
    this.#env = { ...this.#env, GODWIT_TOKEN: token };
    const connected = this.#endpoints.filter(
      ({ stub }) => stub.getChannel().getConnectivityState(false) === connectivityState.READY,
    );
    const seen = connected.map(({ stub }) =>
      send(stub, "whoAmI", {}, new Metadata(), SHOW_TOKEN_MS).answer.then(
        () => true,
        // A standby refuses the call only after it has taken the token.
        (error: unknown) => leaderElsewhere(error) !== undefined,
      ),
    );
    return !(await Promise.all(seen)).includes(false);
  }

  [Symbol.dispose](): void {
    this.renewal?.[Symbol.dispose]();
    for (const { stub } of this.#endpoints) stub.close();
  }

  /** Switches to another scheduler if the present one is slow to accept the connection, since its machine may be off. */
  async #reachOne(): Promise<void> {
    if (this.#endpoints.length === 1) return;
    const present = this.#at;
    if ((await settledState(this.stub, HEAD_START_MS)) !== connectivityState.CONNECTING) return;
    const attempts = this.#endpoints.map(async ({ stub }, at) =>
      (await settledState(stub, STALL_MS)) === connectivityState.READY
        ? at
        : Promise.reject(new Error("not connected")),
    );
    const reached = await Promise.any(attempts).catch(() => present); // the call will report it
    if (this.#at === present) this.#at = reached;
  }

  async #once<M extends UnaryName>(
    method: M,
    request: RequestOf<M>,
    metadata: Metadata,
    giveUpMs: number,
    signal: AbortSignal | undefined,
  ): Promise<Buffer> {
    const from = this.#endpoints[this.#at];
    const where = `the scheduler at ${from?.target ?? "its address"}`;
    const channel = this.stub.getChannel();
    let isLeft = false;
    let isSilent = false;
    const { answer, cancel } = send(this.stub, method, request, metadata);
    signal?.addEventListener("abort", cancel);
    const watch = setInterval(() => {
      // The kernel accepts connections for a paused process. Once the process has answered, keepalive notices
      // the pause.
      isSilent =
        performance.now() > giveUpMs && channel.getConnectivityState(false) !== connectivityState.READY;
      if (isSilent) cancel();
      void this.#leadsElsewhere(from).then((elsewhere) => {
        if (!elsewhere) return;
        isLeft = true;
        cancel();
      });
    }, STALL_MS);
    try {
      return await answer;
    } catch (error) {
      if (isLeft) throw new LeftBehind(`${where} does not answer`, { cause: error });
      if (isSilent)
        throw new GodwitError("unavailable", `${where} accepts connections but does not answer`, {
          cause: error,
        });
      throw error;
    } finally {
      clearInterval(watch);
      signal?.removeEventListener("abort", cancel);
    }
  }

  /**
   * Asks the other schedulers who leads. Returns true, and sends later calls to the new leader, if it is not
   * `from`.
   */
  async #leadsElsewhere(from: Endpoint | undefined): Promise<boolean> {
    for (const [at, endpoint] of this.#endpoints.entries()) {
      if (endpoint === from) continue;
      try {
        await send(endpoint.stub, "leader", {}, new Metadata(), STALL_MS).answer;
        this.#at = at;
        return true;
      } catch (error) {
        const elsewhere = leaderElsewhere(error) ?? [];
        if (elsewhere.length === 0 || elsewhere.includes(from?.target ?? "")) continue;
        const known = this.#endpoints.findIndex(({ target }) => elsewhere.includes(target));
        if (known < 0) continue;
        this.#at = known;
        return true;
      }
    }
    return false;
  }

  #endpoint(address: ApiAddress): Endpoint {
    const { target, token } = address;
    const observer: Interceptor = (options, next) =>
      new InterceptingCall(next(options), {
        start: (metadata, _, begin) => {
          if (token !== undefined) {
            metadata.set("authorization", `Bearer ${this.#newerToken ?? token}`);
            metadata.set("godwit-client", this.#id);
          }
          if (this.#forAddress !== undefined) metadata.set("godwit-for", this.#forAddress);
          begin(metadata, {
            onReceiveMetadata: (header, pass) => {
              for (const reason of header.get("godwit-waiting")) this.onWaiting?.(String(reason));
              pass(header);
            },
            onReceiveStatus: (status, pass) => {
              if (status.code === GRPC.unavailable) this.#leave(target, status.metadata);
              const why = status.code === GRPC.unauthenticated ? this.renewal?.failure : undefined;
              pass(why === undefined ? status : { ...status, details: why.message });
            },
          });
        },
      });
    const stub = new GodwitClient(target, channelCredentials(address), {
      ...channelOptions(target),
      interceptors: [observer],
    });
    return { target, stub };
  }

  /** Switches to the leader that this scheduler named, or else to the next address. */
  #leave(target: string, metadata: Metadata): void {
    if (this.#endpoints[this.#at]?.target !== target) return; // a late answer from a scheduler that is no longer used
    const [named] = metadata.get("godwit-leader");
    const elsewhere = (typeof named === "string" ? named.split(",") : []).filter((one) => one !== target);
    const known = this.#endpoints.findIndex((endpoint) => elsewhere.includes(endpoint.target));
    const reachable = elsewhere.find((one) => canReach(one, target, this.#env));
    if (known >= 0) this.#at = known;
    else if (reachable !== undefined)
      this.#at = this.#endpoints.push(this.#endpoint(apiAddress(reachable, this.#env))) - 1;
    else this.#at = (this.#at + 1) % this.#endpoints.length;
  }
}

/** Thrown when a call was given up because another scheduler leads now. */
class LeftBehind extends Error {}

function send<M extends UnaryName>(
  stub: GodwitClient,
  method: M,
  request: RequestOf<M>,
  metadata: Metadata,
  withinMs = Infinity,
): { readonly answer: Promise<Buffer>; readonly cancel: () => void } {
  const { path, requestSerialize } = definitionOf(method);
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  const call = stub.makeUnaryRequest(
    path,
    requestSerialize,
    (bytes) => bytes,
    request,
    metadata,
    { deadline: Date.now() + withinMs },
    (error, response) => {
      if (error !== null) reject(error);
      else if (response === undefined)
        reject(new GodwitError("internal", `the API sent an empty answer to ${path}`));
      else resolve(response);
    },
  );
  return { answer: promise, cancel: () => call.cancel() };
}

const definitionOf = <M extends UnaryName>(method: M): MethodDefinition<RequestOf<M>, ResponseOf<M>> =>
  GodwitService[method] as unknown as MethodDefinition<RequestOf<M>, ResponseOf<M>>;

/**
 * Tells whether an address that a scheduler named can be used from here. The path of a socket is valid on
 * this machine only if the scheduler that named it runs here too.
 */
function canReach(elsewhere: string, from: string, env: Environment): boolean {
  if (elsewhere.startsWith("unix:"))
    return from.startsWith("unix:") && existsSync(elsewhere.slice("unix:".length));
  try {
    apiAddress(elsewhere, env);
    return true;
  } catch {
    return false; // it is on another host, and no certificates are configured
  }
}

/**
 * Yields the messages of a call. Leaving the loop, or aborting the signal, cancels the call.
 * @throws The call's status when it is an error.
 */
export async function* messagesOf<R, Q = never>(
  call: ClientReadableStream<R> | ClientDuplexStream<Q, R>,
  signal?: AbortSignal,
): AsyncGenerator<R> {
  const onAbort = (): void => call.cancel();
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted === true) call.cancel();
  let ended = false;
  try {
    for await (const message of call) yield message as R;
    ended = true;
  } finally {
    signal?.removeEventListener("abort", onAbort);
    if (!ended) {
      // This cancellation is intended, so its error is ignored.
      call.on("error", () => undefined);
      call.cancel();
    }
  }
}

/** Resolves when a call accepts more requests, or has ended and never will. */
export async function untilWritable(call: {
  on(event: string, listener: () => void): unknown;
  off(event: string, listener: () => void): unknown;
}): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = (): void => resolve();
  // A call that the API has ended emits one of the last three events, and never "drain".
  const events = ["drain", "close", "error", "status"];
  for (const event of events) call.on(event, done);
  await promise;
  for (const event of events) call.off(event, done);
}
