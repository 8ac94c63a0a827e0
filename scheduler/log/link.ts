/**
 * The scheduler's messaging over NATS with agents and other schedulers. The log has its own access
 * (jetstream-log.ts).
 */

import { TimeoutError, type NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { isNobody } from "../../shared/net/nats-errors.ts";
import { isInbox } from "../../proto/contract/subjects.ts";
import { ConnectionWatch } from "./connection.ts";

export interface Incoming {
  readonly subject: string;
  readonly data: Uint8Array;
  /** Does nothing when the sender does not wait for an answer. */
  respond(bytes: Uint8Array): void;
}

/**
 * Result of a request. "nobody" means that certainly nobody listens; "silence" means that somebody may, but
 * did not answer in time.
 */
export type Answer =
  | { readonly kind: "answer"; readonly data: Uint8Array }
  | { readonly kind: "nobody" }
  | { readonly kind: "silence" };

/** State of the connection to NATS. */
export interface LinkState {
  readonly connected: boolean;
  /** True when the connection is closed for good. */
  readonly closed: boolean;
  readonly disconnectedSinceMs: number | undefined;
  /** Calls the listener at every reconnect, and when the connection is closed for good. */
  onReconnect(listener: () => void): Disposable;
}

export interface Link extends LinkState {
  /** Name of the connected nats-server; empty while there is none. */
  readonly serverName: string;
  /** Largest message that NATS accepts. */
  readonly maxPayloadBytes: number;
  publish(subject: string, bytes: Uint8Array): void;
  subscribe(subject: string, take: (message: Incoming) => void): Disposable;
  /**
   * Sends a request and waits for the answer. Never rejects: while the connection is down, the result is "silence".
   */
  ask(subject: string, bytes: Uint8Array, withinMs: number): Promise<Answer>;
  /** Resolves when the server has received everything that was published. */
  flush(): Promise<void>;
}

export class NatsLink implements Link {
  readonly #connection: NatsConnection;
  readonly #watch: ConnectionWatch;
  readonly #logger: Logger;

  constructor(connection: NatsConnection, nowMs: () => number, logger: Logger) {
    this.#connection = connection;
    this.#watch = new ConnectionWatch(connection, nowMs);
    this.#logger = logger;
  }

  get connected(): boolean {
    return this.#watch.connected;
  }
  get closed(): boolean {
    return this.#watch.closed;
  }
  get disconnectedSinceMs(): number | undefined {
    return this.#watch.disconnectedSinceMs;
  }
  onReconnect(listener: () => void): Disposable {
    return this.#watch.onReconnect(listener);
  }
  get serverName(): string {
    return this.connected ? (this.#connection.info?.server_name ?? "") : "";
  }
  get maxPayloadBytes(): number {
    return this.#connection.info?.max_payload ?? Infinity;
  }

  publish(subject: string, bytes: Uint8Array): void {
    this.#connection.publish(subject, bytes);
  }

  subscribe(subject: string, take: (message: Incoming) => void): Disposable {
    const subscription = this.#connection.subscribe(subject, {
      callback: (error, message) => {
        if (error !== null) this.#logger.error({ err: error, subject }, "cannot receive messages");
        else
          take({
            subject: message.subject,
            data: message.data,
            respond: (bytes) => {
              // Answer only to inboxes: a host could otherwise name any subject and make the scheduler write there.
              if (isInbox(message.reply)) message.respond(bytes);
            },
          });
      },
    });
    return { [Symbol.dispose]: () => subscription.unsubscribe() };
  }

  async ask(subject: string, bytes: Uint8Array, withinMs: number): Promise<Answer> {
    try {
      const { data } = await this.#connection.request(subject, bytes, { timeout: withinMs });
      return { kind: "answer", data };
    } catch (error) {
      if (isNobody(error)) return { kind: "nobody" };
      if (!(error instanceof TimeoutError)) this.#logger.debug({ err: error, subject }, "a request failed");
      return { kind: "silence" };
    }
  }

  async flush(): Promise<void> {
    await this.#connection.flush();
  }
}
