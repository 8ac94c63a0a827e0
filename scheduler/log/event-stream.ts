/**
 * The JetStream stream that stores the events. Each message is an `Event` with a batch, whose own place says up to
 * where the stream is complete. An old stream also has single events, until it is compacted.
 */

import {
  DiscardPolicy,
  jetstream,
  JetStreamApiCodes,
  jetstreamManager,
  RetentionPolicy,
  StorageType,
  type JetStreamClient,
  type JetStreamManager,
} from "@nats-io/jetstream";
import { type NatsConnection } from "@nats-io/transport-node";
import { EVENT_STREAM, EVENT_SUBJECT } from "../../proto/contract/subjects.ts";
import { encoded } from "../../proto/encoded.ts";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { gapEvent } from "./events.ts";
import { endOf, isAfter, type Place, type Placed, START } from "./event-history.ts";
import { hasCode } from "./jetstream-log.ts";
import { keepReplicas } from "./replicas.ts";

/** Only single events reach this limit, because a stream of batches is compacted long before. */
const KEPT_MESSAGES = 10_000;
const ATTEMPT_MS = 2_000;
const READ_AHEAD = 32;

/** The end of the stream. */
export interface Tail {
  /** All events up to this place are stored. */
  readonly through: Place;
  /** The stream's own sequence of its last message. */
  readonly last: number;
  readonly messages: number;
  readonly bytes: number;
}

export interface StoredEvents {
  /** They are in no order, and some may come twice. */
  readonly events: readonly Placed[];
  readonly through: Place;
  /** True if the stream ends with a single event, which does not say whether later entries of the log had any. */
  readonly endsOpen: boolean;
}

/** Returns a gap event for an unknown number of events that are missing before this log entry. */
export const gapBefore = ({ atMs, sequence }: Pick<Event, "atMs" | "sequence">, fromMs: number): Placed => ({
  ...gapEvent({ fromMs }),
  ...endOf(sequence - 1),
  atMs,
});

export class EventStream {
  readonly #client: JetStreamClient;
  readonly #manager: JetStreamManager;

  private constructor(client: JetStreamClient, manager: JetStreamManager) {
    this.#client = client;
    this.#manager = manager;
  }

  static async open(connection: NatsConnection, replicas: number): Promise<EventStream> {
    const manager = await jetstreamManager(connection, { timeout: ATTEMPT_MS });
    try {
      await manager.streams.info(EVENT_STREAM);
    } catch (error) {
      if (!hasCode(error, JetStreamApiCodes.StreamNotFound)) throw error;
      await manager.streams.add({
        name: EVENT_STREAM,
        subjects: [EVENT_SUBJECT],
        storage: StorageType.File,
        retention: RetentionPolicy.Limits,
        discard: DiscardPolicy.Old,
        max_msgs: KEPT_MESSAGES,
        num_replicas: replicas,
      });
    }
    await keepReplicas(connection, EVENT_STREAM, replicas);
    return new EventStream(jetstream(connection, { timeout: ATTEMPT_MS }), manager);
  }

  /** Returns undefined for a message that is gone or damaged. */
  async #read(seq: number): Promise<Placed | undefined> {
    const stored = await this.#manager.streams.getMessage(EVENT_STREAM, { seq }).catch((error: unknown) => {
      if (hasCode(error, JetStreamApiCodes.NoMessageFound)) return null;
      throw error;
    });
    if (stored === null) return undefined;
    try {
      const event = Event.decode(stored.data);
      // An old single event has its index only in the id of its message.
      event.index ??= Number(/^\d+\.(\d+)$/.exec(stored.header.get("Nats-Msg-Id"))?.[1] ?? 0);
      return event as Placed;
    } catch {
      return undefined;
    }
  }

  async tail(): Promise<Tail> {
    const { bytes, last_seq: last, messages } = (await this.#manager.streams.info(EVENT_STREAM)).state;
    const { index, sequence } = (messages === 0 ? undefined : await this.#read(last)) ?? START;
    return { through: { sequence, index }, last, messages, bytes };
  }

  /** Reads the whole stream, with gap events in place of lost or damaged messages. */
  async load(signal: AbortSignal): Promise<StoredEvents> {
    for (;;) {
      const { first_seq: first, last_seq: last } = (await this.#manager.streams.info(EVENT_STREAM)).state;
      const messages: (Placed | undefined)[] = [];
      for (let next = Math.max(first, 1); next <= last; next += READ_AHEAD) {
        signal.throwIfAborted();
        const length = Math.min(READ_AHEAD, last - next + 1);
        messages.push(...(await Promise.all(Array.from({ length }, (_, at) => this.#read(next + at)))));
      }
      if (messages.includes(undefined)) {
        // If a compaction has removed the missing messages, their events are at the end of the stream now.
        const { first_seq: firstNow } = (await this.#manager.streams.info(EVENT_STREAM)).state;
        if (firstNow > first && (await this.#read(firstNow))?.batch !== undefined) continue;
      }
      return storedIn(messages, first > 1);
    }
  }

  /** Fails unless the stream still ends at `tail`, so that two leaders cannot both write. */
  async appendBatch(tail: Tail, events: Placed[], { index, sequence }: Place, atMs: number): Promise<Tail> {
    const bytes = encoded(Event, {
      atMs,
      sequence,
      index,
      kind: "batch",
      subject: "",
      message: "",
      batch: { events },
    });
    const { seq } = await this.#client.publish(EVENT_SUBJECT, bytes, {
      expect: { lastSequence: tail.last },
      timeout: ATTEMPT_MS,
    });
    return {
      through: { sequence, index },
      last: seq,
      messages: tail.messages + 1,
      bytes: tail.bytes + bytes.length,
    };
  }

  async purgeThrough(last: number): Promise<void> {
    await this.#manager.streams.purge(EVENT_STREAM, { seq: last + 1 });
  }
}

/** @param isCut true if the stream once had earlier messages */
function storedIn(messages: readonly (Placed | undefined)[], isCut: boolean): StoredEvents {
  const events: Placed[] = [];
  let through = START;
  let before: Placed | undefined;
  // A compaction leaves a batch at the front. A single event is there when JetStream has dropped older ones.
  let isMissing = isCut && messages[0]?.batch === undefined;
  for (const message of messages) {
    if (message === undefined) {
      isMissing = true;
      continue;
    }
    const own = (message.batch?.events ?? [message]) as Placed[];
    if (isMissing) events.push(gapBefore(own[0] ?? message, before?.atMs ?? 0));
    for (const event of own) events.push(event);
    if (isAfter(message, through)) through = { sequence: message.sequence, index: message.index };
    [before, isMissing] = [message, false];
  }
  return { events, through, endsOpen: before !== undefined && before.batch === undefined };
}
