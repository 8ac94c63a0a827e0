/** Keeps named pieces of data in a JetStream stream, one message each. A piece never changes. */

import {
  jetstream,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamManager,
  jetstreamManager,
  StorageType,
} from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";

import { LOG_STREAM } from "../../proto/contract/subjects.ts";
import { keepReplicas } from "../../scheduler/mod.ts";

const ATTEMPT_MS = 5_000;

interface Place {
  readonly stream: string;
  /** Each piece has a subject of its own below this one. */
  readonly subject: string;
  /** Describes the stream to those who look at nats-server. */
  readonly holds: string;
}

/** Returns an error handler that ignores these JetStream errors. */
const unless =
  (...codes: number[]) =>
  (error: unknown): undefined => {
    if (error instanceof JetStreamApiError && codes.includes(error.code)) return undefined;
    throw error;
  };

export class MessageStore {
  readonly #connection: NatsConnection;
  readonly #place: Place;

  constructor(connection: NatsConnection, place: Place) {
    this.#connection = connection;
    this.#place = place;
  }

  #manager(): Promise<JetStreamManager> {
    return jetstreamManager(this.#connection, { checkAPI: false, timeout: ATTEMPT_MS });
  }

  #subjectOf(name: string): string {
    return `${this.#place.subject}.${name}`;
  }

  /** Returns the names of all pieces, or undefined if there is no stream yet. */
  async names(): Promise<string[] | undefined> {
    const { stream, subject } = this.#place;
    const { streams } = await this.#manager();
    const info = await streams
      .info(stream, { subjects_filter: this.#subjectOf(">") })
      .catch(unless(JetStreamApiCodes.StreamNotFound));
    return info && Object.keys(info.state.subjects ?? {}).map((one) => one.slice(subject.length + 1));
  }

  /** Makes the stream if there is none, on as many servers as the log. Returns the names of all pieces. */
  async open(): Promise<string[]> {
    const { holds, stream } = this.#place;
    const { streams } = await this.#manager();
    const { num_replicas: replicas } = (await streams.info(LOG_STREAM)).config;
    const names = await this.names();
    if (names !== undefined) await keepReplicas(this.#connection, stream, replicas);
    else
      await streams.add({
        name: stream,
        subjects: [this.#subjectOf(">")],
        description: `Godwit's ${holds}. Do not publish or delete here.`,
        storage: StorageType.File,
        num_replicas: replicas,
        allow_direct: true,
      });
    return names ?? [];
  }

  /** Resolves when the piece is on disk. A retry stores no duplicate. */
  async put(name: string, piece: Uint8Array): Promise<void> {
    await jetstream(this.#connection)
      .publish(this.#subjectOf(name), piece, { expect: { lastSubjectSequence: 0 }, timeout: ATTEMPT_MS })
      .catch(unless(JetStreamApiCodes.StreamWrongLastSequence));
  }

  /** Returns undefined if the piece is missing or damaged. */
  async get(name: string, isIntact: (piece: Uint8Array) => boolean): Promise<Uint8Array | undefined> {
    const { stream } = this.#place;
    const { direct, streams } = await this.#manager();
    const query = { last_by_subj: this.#subjectOf(name) };
    const intact = (found: { data: Uint8Array } | null | undefined): Uint8Array | undefined => {
      const piece = found?.data;
      return piece !== undefined && isIntact(piece) ? piece : undefined;
    };
    // Any server answers a direct get, but only the stream's leader knows for certain that a message is missing.
    return (
      intact(await direct.getMessage(stream, query).catch(() => undefined)) ??
      intact(
        await streams
          .getMessage(stream, query)
          .catch(unless(JetStreamApiCodes.NoMessageFound, JetStreamApiCodes.StreamNotFound)),
      )
    );
  }

  async remove(name: string): Promise<void> {
    await (await this.#manager()).streams.purge(this.#place.stream, { filter: this.#subjectOf(name) });
  }
}
