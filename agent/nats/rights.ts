/** Detects NATS permissions of an older version, for a warning to the operator. */

import { Empty, type NatsConnection } from "@nats-io/transport-node";

import { isDenied } from "../../shared/net/nats-errors.ts";
import { answerSubject } from "../../proto/contract/subjects.ts";

/**
 * Interval of the checks. The servers' configuration may change at any time, but they log each refusal, so
 * checks are rare.
 */
const LOOK_EVERY_MS = 3_600_000;
const ANSWER_WITHIN_MS = 2_000;

/**
 * Checks whether this host's NATS user still has the permissions of an older deploy/nats/cluster.conf. With
 * those, a host can answer on any subject, and read the answers to others. They are recognized because they
 * do not let a host publish on the subjects on which it answers now.
 */
export class NatsRights {
  readonly #connection: NatsConnection;
  readonly #subject: string;
  #lookAtMs = 0;
  #areOld = false;

  constructor(connection: NatsConnection, node: string) {
    this.#connection = connection;
    this.#subject = answerSubject(node, "rights");
  }

  /** Returns the result of the last check, and starts another one when it is due. */
  areOld(): boolean {
    const nowMs = performance.now();
    if (nowMs >= this.#lookAtMs) {
      this.#lookAtMs = nowMs + LOOK_EVERY_MS;
      void this.#look();
    }
    return this.#areOld;
  }

  async #look(): Promise<void> {
    try {
      // Nobody listens on this subject, and the server says so at once if the request is permitted.
      await this.#connection.request(this.#subject, Empty, { timeout: ANSWER_WITHIN_MS });
    } catch (error) {
      this.#areOld = isDenied(error);
    }
  }
}
