/** Serves a node's requests to read or follow the logs of its containers. */

import { randomBytes } from "node:crypto";

import type { Msg, Subscription } from "@nats-io/transport-node";

import { GodwitError } from "../../../shared/error.ts";
import { logsStopSubject, logsSubject } from "../../../proto/contract/subjects.ts";
import { LogsOpen, LogsOpened } from "../../../proto/gen/godwit/v1/agent.ts";
import { SHARES } from "../../model/shares.ts";
import { TokenBucket } from "../../stream/token-bucket.ts";
import { checkOutputSubject, type ClientWatchOptions, watchClients } from "../clients.ts";
import { type EndReason, LogSession } from "./log-session.ts";

export interface LogsServiceOptions extends ClientWatchOptions {
  readonly node: string;
  /** Returns the folder of a container's log, or undefined when the container is not on this host. */
  directoryOf(containerId: string): string | undefined;
  isIsolated?(containerId: string): boolean;
  readonly signal: AbortSignal;
}

export interface LogsService extends AsyncDisposable {
  /**
   * Ends the sessions of a container that has left this host or will write no more ("done"). Clients that follow its
   * log get the rest of it, and then `reason`. Resolves when they have it; the log may then be removed.
   */
  end(containerId: string, reason: EndReason): Promise<void>;
}

/** Limit of open sessions: each holds a folder watch and a subscription. */
const SESSIONS_PER_NODE = 256;
/** Time in which the rest of a log must be sent. After that it is cut off. */
const FINISH_WITHIN_MS = 5_000;

/** Answers this node's requests for logs until it is disposed or `signal` aborts. */
export async function serveLogs(options: LogsServiceOptions): Promise<LogsService> {
  options.signal.throwIfAborted();
  const service = new Service(options);
  // The server processes the subscription before it answers the flush: from here on, requests are answered.
  await options.connection.flush();
  return service;
}

class Service implements LogsService {
  readonly #options: LogsServiceOptions;
  readonly #sessions = new Map<LogSession, Promise<void>>();
  /** All readers of an isolated container share one rate. */
  readonly #rates = new Map<string, TokenBucket>();
  readonly #stopping = new AbortController();
  readonly #requests: Subscription;
  readonly #onAbort: () => void;

  constructor(options: LogsServiceOptions) {
    this.#options = options;
    this.#requests = options.connection.subscribe(logsSubject(options.node), {
      callback: (error, message) => {
        if (error === null) this.#serve(message);
        else options.logger.error({ err: error }, "cannot receive requests for logs");
      },
    });
    this.#onAbort = (): void => this.#stop();
    options.signal.addEventListener("abort", this.#onAbort);
    watchClients(options, () => this.#sessions.keys(), this.#stopping.signal);
  }

  async end(containerId: string, reason: EndReason): Promise<void> {
    this.#rates.delete(containerId);
    const own = [...this.#sessions].filter(([session]) => session.containerId === containerId);
    for (const [session] of own) session.finish(reason);
    const ended = Promise.all(own.map(([, run]) => run));
    const timer = setTimeout(() => {
      for (const [session] of own) session.end(reason);
    }, FINISH_WITHIN_MS);
    await ended;
    clearTimeout(timer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop();
    await Promise.all(this.#sessions.values());
  }

  #stop(): void {
    this.#options.signal.removeEventListener("abort", this.#onAbort);
    this.#stopping.abort();
    this.#requests.unsubscribe();
    for (const session of this.#sessions.keys()) session.end("the node's agent is stopping");
  }

  #serve(message: Msg): void {
    const { connection, node, logger } = this.#options;
    let session: LogSession;
    let stop: Subscription;
    try {
      session = this.#accept(message.data);
      const stopSubject = logsStopSubject(node, randomBytes(8).toString("hex"));
      stop = connection.subscribe(stopSubject, { max: 1, callback: () => session.end("done") });
      message.respond(LogsOpened.encode({ error: "", stopSubject }).finish());
    } catch (error) {
      const refusal = GodwitError.from(error).message;
      if (!connection.isClosed())
        message.respond(LogsOpened.encode({ error: refusal, stopSubject: "" }).finish());
      return;
    }
    const run = session
      .run()
      .catch((error: unknown) => {
        // Only the connection can fail here, and then the client cannot be told.
        logger.debug(
          { err: error, container: session.containerId },
          "lost the connection to a client that reads a log",
        );
      })
      .finally(() => {
        stop.unsubscribe();
        this.#sessions.delete(session);
      });
    this.#sessions.set(session, run);
  }

  #accept(request: Uint8Array): LogSession {
    const open = decodeOpen(request);
    checkOutputSubject(open.outputSubject);
    if (this.#stopping.signal.aborted) throw new GodwitError("unavailable", "the node's agent is stopping");
    const directory = this.#options.directoryOf(open.containerId);
    if (directory === undefined) {
      throw new GodwitError("not-found", `container ${open.containerId} is not on this node`);
    }
    if (this.#sessions.size >= SESSIONS_PER_NODE) {
      throw new GodwitError(
        "exhausted",
        `clients already read ${SESSIONS_PER_NODE} logs of this node, the most it allows; end one first`,
      );
    }
    return new LogSession(this.#options.connection, open, directory, this.#takeShare(open.containerId));
  }

  /** Returns the rate for one more reader of the container, if it has one. */
  #takeShare(id: string): TokenBucket | undefined {
    if (this.#options.isIsolated?.(id) !== true) return undefined;
    const { logBytesPerSecond, logReaders } = SHARES;
    if ([...this.#sessions.keys()].filter(({ containerId }) => containerId === id).length >= logReaders)
      throw new GodwitError(
        "exhausted",
        `${logReaders} clients already read this log, the most that an isolated container may have; end one first`,
      );
    const rate = this.#rates.get(id) ?? new TokenBucket(logBytesPerSecond, logBytesPerSecond);
    this.#rates.set(id, rate);
    return rate;
  }
}

function decodeOpen(bytes: Uint8Array): LogsOpen {
  try {
    return LogsOpen.decode(bytes);
  } catch (cause) {
    throw new GodwitError("invalid", "the request is not a valid LogsOpen", { cause });
  }
}
