/**
 * A client's certificate is seen only where its TLS connection ends, but an HTTP call is passed on to the leader. So each
 * HTTP connection gets a ticket: a secret that stands for its certificate until it closes. The leader asks the API that
 * issued the ticket, on a NATS subject that only schedulers may use.
 */

import { randomBytes } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError } from "../../../shared/error.ts";
import { isInbox, ticketSubject } from "../../../proto/contract/subjects.ts";
import type { Identity } from "./certificates.ts";

const ANSWER_MS = 5_000;

export const isTicket = (token: string): boolean => /^ticket_[0-9a-f]{16}_[0-9a-f]{64}$/.test(token);

export class Tickets implements Disposable {
  readonly #issuer = randomBytes(8).toString("hex");
  readonly #open = new Map<string, Identity>();
  readonly #connection: NatsConnection;
  readonly #subscription: { unsubscribe(): void };

  constructor(connection: NatsConnection) {
    this.#connection = connection;
    this.#subscription = connection.subscribe(ticketSubject(this.#issuer), {
      callback: (error, question) => {
        if (error === null && isInbox(question.reply))
          question.respond(JSON.stringify(this.#open.get(question.string()) ?? null));
      },
    });
  }

  /** The ticket of a connection without a certificate stands for nobody. */
  issue(certificate: Identity | undefined): Disposable & { readonly ticket: string } {
    const ticket = `ticket_${this.#issuer}_${randomBytes(32).toString("hex")}`;
    if (certificate !== undefined) {
      const { fingerprint256, subject, subjectaltname = "" } = certificate;
      this.#open.set(ticket, { fingerprint256, subject, subjectaltname });
    }
    return { ticket, [Symbol.dispose]: () => this.#open.delete(ticket) };
  }

  async certificateOf(ticket: string): Promise<Identity | undefined> {
    const [, issuer = ""] = ticket.split("_");
    if (issuer === this.#issuer) return this.#open.get(ticket);
    try {
      const answer = await this.#connection.request(ticketSubject(issuer), ticket, { timeout: ANSWER_MS });
      return answer.json<Identity | null>() ?? undefined;
    } catch (cause) {
      throw new GodwitError(
        "unavailable",
        "the control machine that took the call did not confirm the caller's certificate; try again",
        { cause },
      );
    }
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
  }
}
