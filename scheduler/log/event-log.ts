/**
 * The cluster's event history for operators: a bounded JetStream stream that the leader writes after each commit.
 */

import {
  DiscardPolicy,
  jetstream,
  JetStreamApiCodes,
  JetStreamApiError,
  jetstreamManager,
  RetentionPolicy,
  StorageType,
  type JetStreamClient,
  type JetStreamManager,
} from "@nats-io/jetstream";
import { nanos, type NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import { EVENT_STREAM, EVENT_SUBJECT } from "../../proto/contract/subjects.ts";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { pauseOn, thisMachine } from "./machine.ts";
import { keepReplicas } from "./replicas.ts";

const machine = thisMachine();

const KEPT_EVENTS = 10_000;
const ATTEMPT_MS = 2_000;
/**
 * How long JetStream recognises duplicates. This covers two leaders that publish the same events at the same
 * time; a leader that comes later first reads which events there are.
 */
const REPEAT_WINDOW_MS = 24 * 3_600_000;
const RETRY_MS = 250;
const READ_AHEAD = 128;
/** How often a follower looks for new events without having been told of any. */
const FOLLOW_MS = 1_000;
const READ_DEADLINE_MS = 15_000;

/**
 * Position of an event: the sequence of its log entry, and its index among the events of that entry.
 * Everybody who derives the event from the log gets the same position.
 */
interface Place {
  readonly sequence: number;
  readonly at: number;
}

interface Pending extends Place {
  readonly event: Event;
}

const isAfter = (one: Place, other: Place): boolean =>
  one.sequence > other.sequence || (one.sequence === other.sequence && one.at > other.at);

/** Message id by which JetStream recognises duplicates. */
const idOf = ({ at, sequence }: Place): string => `${sequence}.${at}`;

/** The event history as a scheduler uses it. */
export interface EventStore extends AsyncDisposable {
  add(events: readonly Event[]): void;
  start(): void;
  stop(): void;
  events(options: { sinceMs: number; follow: boolean; signal: AbortSignal }): AsyncIterable<Event>;
}

const NONE: Place = { sequence: 0, at: -1 };

/** Returns the position of the newest event in the stream. */
const newestPlace = async (manager: JetStreamManager): Promise<Place> => {
  try {
    const last = await manager.streams.getMessage(EVENT_STREAM, { last_by_subj: EVENT_SUBJECT });
    if (last === null) return NONE;
    const { sequence } = Event.decode(last.data);
    const at = /^\d+\.(\d+)$/.exec(last.header.get("Nats-Msg-Id"))?.[1];
    return { sequence, at: Number(at ?? -1) };
  } catch (error) {
    if (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.NoMessageFound) return NONE;
    throw error;
  }
};

export class EventLog implements EventStore {
  readonly #client: JetStreamClient;
  readonly #manager: JetStreamManager;
  readonly #logger: Logger;
  readonly #stop = new AbortController();
  /** The newest event in the stream, as of the last look. */
  #newest: Place;
  /** False when another leader may have published since `#newest` was read. */
  #isKnown = true;
  #pending: Pending[] = [];
  #publishing = false;
  #wake = Promise.withResolvers<void>();
  #published = Promise.withResolvers<void>();
  readonly #loop: Promise<void>;

  private constructor(client: JetStreamClient, manager: JetStreamManager, newest: Place, logger: Logger) {
    this.#client = client;
    this.#manager = manager;
    this.#newest = newest;
    this.#logger = logger;
    this.#loop = this.#run();
  }

  static async open(connection: NatsConnection, replicas: number, logger: Logger): Promise<EventLog> {
    const manager = await jetstreamManager(connection, { timeout: ATTEMPT_MS });
    try {
      await manager.streams.info(EVENT_STREAM);
    } catch (error) {
      if (!(error instanceof JetStreamApiError) || error.code !== JetStreamApiCodes.StreamNotFound)
        throw error;
      await manager.streams.add({
        name: EVENT_STREAM,
        subjects: [EVENT_SUBJECT],
        storage: StorageType.File,
        retention: RetentionPolicy.Limits,
        discard: DiscardPolicy.Old,
        max_msgs: KEPT_EVENTS,
        num_replicas: replicas,
        duplicate_window: nanos(REPEAT_WINDOW_MS),
      });
    }
    await keepReplicas(connection, EVENT_STREAM, replicas);
    const newest = await newestPlace(manager);
    return new EventLog(jetstream(connection, { timeout: ATTEMPT_MS }), manager, newest, logger);
  }

  /** Queues events, which are published as soon as `start` has been called. */
  add(events: readonly Event[]): void {
    for (const [at, event] of events.entries()) {
      const one = { event, sequence: event.sequence, at };
      if (isAfter(one, this.#newest)) this.#pending.push(one);
    }
    // With more than this, the oldest events would be pushed out of the stream anyway.
    if (this.#pending.length > KEPT_EVENTS) this.#pending.splice(0, this.#pending.length - KEPT_EVENTS);
    this.#wake.resolve();
  }
  /** Starts publishing; only the leader may call this. */
  start(): void {
    this.#publishing = true;
    this.#isKnown = false;
    this.#wake.resolve();
  }
  stop(): void {
    this.#publishing = false;
    this.#pending = [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    this.#wake.resolve();
    this.#published.resolve();
    await this.#loop;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    let failures = 0;
    while (!signal.aborted) {
      const next = this.#publishing ? this.#pending[0] : undefined;
      if (next === undefined) {
        await this.#wake.promise;
        this.#wake = Promise.withResolvers<void>();
        continue;
      }
      try {
        if (!this.#isKnown) {
          const newest = await newestPlace(this.#manager);
          if (isAfter(newest, this.#newest)) this.#newest = newest;
          this.#pending = this.#pending.filter((one) => isAfter(one, this.#newest));
          this.#isKnown = true;
          continue;
        }
        await this.#client.publish(EVENT_SUBJECT, Event.encode(next.event).finish(), {
          msgID: idOf(next),
          timeout: ATTEMPT_MS,
        });
        if (this.#pending[0] === next) this.#pending.shift();
        this.#published.resolve();
        this.#published = Promise.withResolvers<void>();
        failures = 0;
      } catch (error) {
        if (failures === 0) this.#logger.warn({ err: error }, "cannot publish events; trying again");
        failures += 1;
        await pauseOn(machine, RETRY_MS, signal);
      }
    }
  }

  async #read(sequence: number): Promise<Event | undefined> {
    try {
      const stored = await this.#manager.streams.getMessage(EVENT_STREAM, { seq: sequence });
      return stored === null ? undefined : Event.decode(stored.data);
    } catch (error) {
      if (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.NoMessageFound)
        return undefined;
      throw error;
    }
  }

  /** Skips older events by bisection, because the times of events never go back. */
  async #firstSince(sinceMs: number, first: number, last: number): Promise<number> {
    let [low, high] = [Math.max(first, 1), last + 1];
    while (high - low > READ_AHEAD / 8) {
      const middle = Math.floor((low + high) / 2);
      if (((await this.#read(middle))?.atMs ?? sinceMs) < sinceMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Yields all events not older than `sinceMs`, oldest first, and with `follow` also new ones as they come.
   * Ends when the signal aborts.
   */
  async *events(options: { sinceMs: number; follow: boolean; signal: AbortSignal }): AsyncGenerator<Event> {
    const { sinceMs, follow } = options;
    const signal = AbortSignal.any([options.signal, this.#stop.signal]);
    let next = 1;
    let failingSinceMs: number | undefined;
    while (!signal.aborted) {
      const published = this.#published.promise;
      let batch: (Event | undefined)[];
      let ended: boolean;
      try {
        const { first_seq: first, last_seq: last } = (await this.#manager.streams.info(EVENT_STREAM)).state;
        next =
          next === 1 && sinceMs > 0 ? await this.#firstSince(sinceMs, first, last) : Math.max(next, first);
        const count = Math.min(READ_AHEAD, last - next + 1);
        batch = await Promise.all(
          Array.from({ length: Math.max(0, count) }, (_, offset) => this.#read(next + offset)),
        );
        next += batch.length;
        ended = next > last;
        failingSinceMs = undefined;
      } catch (error) {
        failingSinceMs ??= performance.now();
        if (!follow && performance.now() - failingSinceMs > READ_DEADLINE_MS)
          throw new GodwitError("unavailable", "cannot read the events: check nats-server and try again", {
            cause: error,
          });
        await pauseOn(machine, RETRY_MS, signal);
        continue;
      }
      for (const event of batch) {
        if (signal.aborted) return;
        if (event !== undefined && event.atMs >= sinceMs) yield event;
      }
      if (!ended) continue;
      if (!follow) return;
      const timeUp = new AbortController();
      await Promise.race([published, pauseOn(machine, FOLLOW_MS, AbortSignal.any([signal, timeUp.signal]))]);
      timeUp.abort();
    }
  }
}
