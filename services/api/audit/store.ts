/**
 * Keeps the segments of the audit trail in a JetStream stream, one message each. A message never changes: its subject has
 * its revision and its digest. It counts only while the index in the state names it.
 */

import {
  jetstream,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamManager,
  jetstreamManager,
  StorageType,
} from "@nats-io/jetstream";
import { Empty, type NatsConnection } from "@nats-io/transport-node";

import { isNobody } from "../../../shared/net/nats-errors.ts";
import type { Segment } from "../../../proto/contract/audit-trail.ts";
import {
  AUDIT_HOLD_SUBJECT,
  AUDIT_STREAM,
  AUDIT_SUBJECT,
  LOG_STREAM,
} from "../../../proto/contract/subjects.ts";
import { keepReplicas } from "../../../scheduler/mod.ts";
import { digestOf } from "./pages.ts";

const ATTEMPT_MS = 5_000;

export type SegmentKey = Pick<Segment, "digest" | "revision">;

const subjectOf = ({ digest, revision }: SegmentKey): string => `${AUDIT_SUBJECT}.${revision}.${digest}`;

/** Returns a handler of errors that lets these answers of JetStream pass. */
const unless =
  (...codes: number[]) =>
  (error: unknown): undefined => {
    if (error instanceof JetStreamApiError && codes.includes(error.code)) return undefined;
    throw error;
  };

export class SegmentStore {
  readonly #connection: NatsConnection;

  constructor(connection: NatsConnection) {
    this.#connection = connection;
  }

  #manager(): Promise<JetStreamManager> {
    return jetstreamManager(this.#connection, { checkAPI: false, timeout: ATTEMPT_MS });
  }

  /** Makes the stream if there is none, on as many servers as the log. Returns all that it holds. */
  async open(): Promise<SegmentKey[]> {
    const { streams } = await this.#manager();
    const { num_replicas: replicas } = (await streams.info(LOG_STREAM)).config;
    const info = await streams
      .info(AUDIT_STREAM, { subjects_filter: `${AUDIT_SUBJECT}.>` })
      .catch(unless(JetStreamApiCodes.StreamNotFound));
    if (info !== undefined) await keepReplicas(this.#connection, AUDIT_STREAM, replicas);
    else
      await streams.add({
        name: AUDIT_STREAM,
        subjects: [`${AUDIT_SUBJECT}.>`],
        description: "Godwit's audit trail. Do not publish or delete here.",
        storage: StorageType.File,
        num_replicas: replicas,
        allow_direct: true,
      });
    return Object.keys(info?.state.subjects ?? {}).map((subject) => {
      const [revision, digest = ""] = subject.slice(AUDIT_SUBJECT.length + 1).split(".");
      return { revision: Number(revision), digest };
    });
  }

  /** Resolves when the page is on disk. A repetition stores nothing. */
  async put(key: SegmentKey, page: Uint8Array): Promise<void> {
    await jetstream(this.#connection)
      .publish(subjectOf(key), page, { expect: { lastSubjectSequence: 0 }, timeout: ATTEMPT_MS })
      .catch(unless(JetStreamApiCodes.StreamWrongLastSequence));
  }

  /** Returns undefined if the page is missing or damaged. */
  async get(key: SegmentKey): Promise<Uint8Array | undefined> {
    const { direct, streams } = await this.#manager();
    const query = { last_by_subj: subjectOf(key) };
    const intact = (found: { data: Uint8Array } | null | undefined): Uint8Array | undefined => {
      const page = found?.data;
      return page !== undefined && digestOf(page) === key.digest ? page : undefined;
    };
    // Any server answers the fast way, but only the stream's leader knows for certain that a message is missing.
    return (
      intact(await direct.getMessage(AUDIT_STREAM, query).catch(() => undefined)) ??
      intact(
        await streams
          .getMessage(AUDIT_STREAM, query)
          .catch(unless(JetStreamApiCodes.NoMessageFound, JetStreamApiCodes.StreamNotFound)),
      )
    );
  }

  async remove(key: SegmentKey): Promise<void> {
    await (await this.#manager()).streams.purge(AUDIT_STREAM, { filter: subjectOf(key) });
  }

  /** Whether a backup is copying the streams. One that is too busy to answer counts too. */
  isHeld(): Promise<boolean> {
    return this.#connection.request(AUDIT_HOLD_SUBJECT, Empty, { timeout: 500 }).then(
      () => true,
      (error: unknown) => !isNobody(error),
    );
  }
}
