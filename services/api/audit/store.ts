/**
 * Keeps the segments of the audit trail in a JetStream stream, one message each. A message never changes: its subject has
 * its revision and its digest. It counts only while the index in the state names it.
 */

import { Empty, type NatsConnection } from "@nats-io/transport-node";

import { isNobody } from "../../../shared/net/nats-errors.ts";
import type { Segment } from "../../../proto/contract/audit-trail.ts";
import { AUDIT_HOLD_SUBJECT, AUDIT_STREAM, AUDIT_SUBJECT } from "../../../proto/contract/subjects.ts";
import { MessageStore } from "../message-store.ts";
import { digestOf } from "./pages.ts";

export type SegmentKey = Pick<Segment, "digest" | "revision">;

const nameOf = ({ digest, revision }: SegmentKey): string => `${revision}.${digest}`;

export class SegmentStore {
  readonly #connection: NatsConnection;
  readonly #messages: MessageStore;

  constructor(connection: NatsConnection) {
    this.#connection = connection;
    this.#messages = new MessageStore(connection, {
      stream: AUDIT_STREAM,
      subject: AUDIT_SUBJECT,
      holds: "audit trail",
    });
  }

  /** Makes the stream if there is none. Returns all that it holds. */
  async open(): Promise<SegmentKey[]> {
    return (await this.#messages.open()).map((name) => {
      const [revision, digest = ""] = name.split(".");
      return { revision: Number(revision), digest };
    });
  }

  /** Resolves when the page is on disk. A retry stores no duplicate. */
  put(key: SegmentKey, page: Uint8Array): Promise<void> {
    return this.#messages.put(nameOf(key), page);
  }

  /** Returns undefined if the page is missing or damaged. */
  get(key: SegmentKey): Promise<Uint8Array | undefined> {
    return this.#messages.get(nameOf(key), (page) => digestOf(page) === key.digest);
  }

  remove(key: SegmentKey): Promise<void> {
    return this.#messages.remove(nameOf(key));
  }

  /** Returns whether a backup is copying the streams. A backup that is too busy to answer counts too. */
  isHeld(): Promise<boolean> {
    return this.#connection.request(AUDIT_HOLD_SUBJECT, Empty, { timeout: 500 }).then(
      () => true,
      (error: unknown) => !isNobody(error),
    );
  }
}
