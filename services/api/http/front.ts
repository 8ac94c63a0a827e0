/**
 * Hands the API's HTTP connections to the thread that translates them into gRPC calls, so that JSON costs the scheduler
 * no time. The thread starts with the first connection, and again after it has died.
 */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { Worker } from "node:worker_threads";

import type { Logger } from "pino";

import type { Tickets } from "../access/tickets.ts";
import type { Peer } from "./forward.ts";
import type { HttpOrder } from "./thread.ts";

/** A thread that outgrows this ends, and the scheduler goes on. */
const LIMITS = { maxOldGenerationSizeMb: 1_024 };
/** This detects clients whose host vanished, so that their streams are ended. */
const KEEPALIVE_MS = 30_000;

export class HttpFront implements AsyncDisposable {
  readonly #order: HttpOrder;
  readonly #tickets: Tickets;
  readonly #logger: Logger;
  readonly #open = new Set<Promise<void>>();
  #thread: { readonly worker: Worker; readonly listening: Promise<unknown> } | undefined;

  constructor(order: HttpOrder, tickets: Tickets, logger: Logger) {
    this.#order = order;
    this.#tickets = tickets;
    this.#logger = logger;
  }

  /** @param client is a connection whose certificate, if it has one, was verified */
  take(client: Socket): void {
    const tls = client instanceof TLSSocket ? client : undefined;
    const certificate = tls?.getPeerX509Certificate() && tls.getPeerCertificate();
    const issued = this.#tickets.issue(certificate);
    const peer: Peer = {
      ticket: issued.ticket,
      address: client.remoteAddress ?? "",
      isHttp2: tls?.alpnProtocol === "h2",
    };
    const closed = new Promise<void>((resolve) => client.once("close", resolve));
    this.#open.add(closed);
    void closed.then(() => {
      issued[Symbol.dispose]();
      this.#open.delete(closed);
    });
    client.setKeepAlive(true, KEEPALIVE_MS).on("error", () => client.destroy());
    this.#listening().then(
      () => {
        const inner = connect({ path: this.#order.socket, allowHalfOpen: true });
        inner.on("error", () => inner.destroy()).once("close", () => client.destroySoon());
        void closed.then(() => inner.destroy());
        inner.write(`${JSON.stringify(peer)}\n`);
        client.pipe(inner).pipe(client);
      },
      () => client.destroy(),
    );
  }

  /** Resolves when the connections that are open now have closed. */
  async closed(): Promise<void> {
    await Promise.all(this.#open);
  }

  #listening(): Promise<unknown> {
    if (this.#thread === undefined) {
      const worker = new Worker(new URL("thread.ts", import.meta.url), {
        name: "http",
        workerData: this.#order,
        resourceLimits: LIMITS,
      });
      worker.on("error", (err) => this.#logger.error({ err }, "the thread for HTTP calls has failed"));
      worker.on("exit", () => (this.#thread = undefined));
      this.#thread = { worker, listening: once(worker, "message") };
    }
    return this.#thread.listening;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread?.worker.terminate();
  }
}
