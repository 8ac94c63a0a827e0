/**
 * The cluster's events for operators. Every scheduler derives them from the log and lists them from its memory, so a
 * listing never waits for the disk. The leader stores them in batches, because the log is trimmed and they outlive it.
 *
 * To compact the stream, the leader appends all events that are still kept once more, and purges what came before.
 */

import { EventEmitter, once } from "node:events";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { fairTurns } from "../../shared/async/fair-turns.ts";
import { GodwitError } from "../../shared/error.ts";
import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import type { EventDraft } from "../operations/event.ts";
import { batchesOf, endOf, EventHistory, isAfter, type Place, type Placed, START } from "./event-history.ts";
import { EventStream, gapBefore, type Tail } from "./event-stream.ts";
import { pauseOn, thisMachine } from "./machine.ts";

const machine = thisMachine();

const RETRY_MS = 250;
/** Events gather for this long after a batch, because each one costs a write to the disk that the log shares. */
const GATHER_MS = 100;
const READ_DEADLINE_MS = 15_000;
/** A snapshot of the log waits this long for the events that it covers. */
const FLUSH_MS = 10_000;
/** The stream is compacted when it has grown by one of these, which keeps the time to load it short. */
const COMPACT_AFTER = { messages: 4_000, bytes: 16 * 2 ** 20 };

export interface EventQuery {
  readonly sinceMs: number;
  readonly follow: boolean;
  readonly signal: AbortSignal;
  readonly wanted?: (event: Event) => boolean;
  /** Limits the past events to this many of the newest. */
  readonly last?: number | undefined;
}

/** The events that the leader has yet to store. */
export interface EventBacklog {
  readonly events: number;
  /** The time for which the oldest of them has waited. */
  readonly lagMs: number;
}

interface Entry {
  readonly sequence: number;
  readonly atMs: number;
}

/** The event history as a scheduler uses it. */
export interface EventStore extends AsyncDisposable {
  /** Call this for every entry of the log, also for those without events. */
  add(entry: Entry, events: readonly EventDraft[]): void;
  /** Starts storing; only the leader may call this. */
  start(): void;
  stop(): void;
  backlog(): EventBacklog;
  /** Returns all events that are kept; undefined until the stored ones are loaded. */
  history(): readonly Event[] | undefined;
  events(query: EventQuery): AsyncIterable<readonly Event[]>;
}

/** State of the stream's writer during one term as leader. */
interface Term {
  readonly beganMs: number;
  /** The cached end of the stream; undefined means that it must be read again. */
  tail?: Tail | undefined;
  compacted: Pick<Tail, "bytes" | "messages">;
  compaction?: { readonly batches: Placed[][]; readonly purgeThrough: number } | undefined;
}

export class EventLog implements EventStore {
  readonly #stream: EventStream;
  readonly #logger: Logger;
  readonly #history: EventHistory;
  readonly #compactAfter: typeof COMPACT_AFTER;
  readonly #stop = new AbortController();
  readonly #news = new EventEmitter().setMaxListeners(0);
  #applied: Entry = { sequence: 0, atMs: 0 };
  /** The first entry after a snapshot of the log, for as long as the events before it have not been loaded. */
  #loadBefore: Entry | undefined;
  #stored = START;
  /** `flush` wants the stream marked as complete up to here, even if that takes an empty batch. */
  #promised = START;
  #term: Term | undefined;
  readonly #loop: Promise<void>;

  private constructor(stream: EventStream, logger: Logger, { compactAfter = COMPACT_AFTER, room }: Sizes) {
    this.#stream = stream;
    this.#logger = logger;
    this.#history = new EventHistory(room);
    this.#compactAfter = compactAfter;
    this.#loop = this.#run();
  }

  static async open(
    connection: NatsConnection,
    replicas: number,
    logger: Logger,
    sizes: Sizes = {},
  ): Promise<EventLog> {
    return new EventLog(await EventStream.open(connection, replicas), logger, sizes);
  }

  add({ atMs, sequence }: Entry, events: readonly EventDraft[]): void {
    if (this.#applied.sequence === 0 || sequence > this.#applied.sequence + 1)
      this.#loadBefore = { sequence, atMs };
    this.#applied = { sequence, atMs };
    this.#history.add(
      events.map(({ by, kind, message, project, subject }, index) => {
        return { atMs, sequence, kind, subject, message, project, by, index };
      }),
    );
    if (events.length > 0 || this.#loadBefore !== undefined) this.#news.emit("news");
  }

  start(): void {
    this.#term = { beganMs: machine.nowMs(), compacted: { messages: 0, bytes: 0 } };
    this.#news.emit("news");
  }
  stop(): void {
    this.#term = undefined;
    this.#news.emit("stored");
  }

  history(): readonly Event[] | undefined {
    return this.#loadBefore === undefined ? this.#history.events : undefined;
  }

  backlog(): EventBacklog {
    const { events } = this.#history;
    const from = this.#history.positionAfter(this.#stored);
    const oldest = events[from];
    if (this.#term === undefined || oldest === undefined) return { events: 0, lagMs: 0 };
    const sinceMs = Math.max(oldest.atMs, this.#term.beganMs);
    return { events: events.length - from, lagMs: Math.max(0, machine.nowMs() - sinceMs) };
  }

  /**
   * Resolves when the events up to this entry are stored, or after a timeout. A snapshot must wait for this: a
   * scheduler that starts from it cannot derive them, and shows a gap unless the stream is marked as complete.
   */
  async flush(sequence: number, signal: AbortSignal): Promise<void> {
    const place = (this.#promised = endOf(sequence));
    this.#news.emit("news");
    const waiting = AbortSignal.any([signal, this.#stop.signal, AbortSignal.timeout(FLUSH_MS)]);
    while (this.#term !== undefined && this.#owes(place) && !waiting.aborted)
      await this.#next("stored", waiting);
  }

  #owes(place: Place): boolean {
    return isAfter(place, this.#stored);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#loop;
  }

  /** Also resolves when the signal aborts. */
  async #next(what: "news" | "stored", signal: AbortSignal): Promise<void> {
    await once(this.#news, what, { signal }).catch(() => undefined);
  }

  #hasWork(term: Term): boolean {
    if (term.tail === undefined) return true;
    // Another leader has stored events that this scheduler has not seen yet, and that a compaction would lose.
    if (this.#stored.sequence > this.#applied.sequence) return false;
    return this.#hasNew() || this.#isLong(term, term.tail);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    let failures = 0;
    while (!signal.aborted) {
      const term = this.#term;
      try {
        if (this.#loadBefore !== undefined) await this.#load(this.#loadBefore);
        else if (term !== undefined && this.#hasWork(term)) await this.#store(term);
        else await this.#next("news", signal);
        failures = 0;
      } catch (error) {
        if (failures === 0 && !signal.aborted)
          this.#logger.warn({ err: error }, "cannot read or store events; trying again");
        failures += 1;
        // A message may have been stored although no answer came.
        if (term !== undefined) term.tail = undefined;
        await pauseOn(machine, RETRY_MS, signal);
      }
    }
  }

  async #load(before: Entry): Promise<void> {
    const { endsOpen, events, through } = await this.#stream.load(this.#stop.signal);
    if (this.#loadBefore !== before) return;
    const isLost = !endsOpen && isAfter(endOf(before.sequence - 1), through);
    const lost = isLost
      ? [
          gapBefore(
            before,
            events.reduce((most, { atMs }) => Math.max(most, atMs), 0),
          ),
        ]
      : [];
    this.#history.restore([...events, ...lost], through);
    this.#stored = through;
    this.#loadBefore = undefined;
    this.#news.emit("news");
  }

  #hasNew(): boolean {
    return this.#owes(this.#history.events.at(-1) ?? START) || this.#owes(this.#promised);
  }

  #isLong({ compacted }: Term, { bytes, messages }: Tail): boolean {
    const more = this.#compactAfter;
    return messages > compacted.messages + more.messages || bytes > compacted.bytes + more.bytes;
  }

  #reached(term: Term, tail: Tail): Tail {
    term.tail = tail;
    this.#stored = tail.through;
    this.#news.emit("stored");
    return tail;
  }

  /** Stores a batch of new events and takes a step of a compaction, so that neither holds up the other. */
  async #store(term: Term): Promise<void> {
    let { tail } = term;
    if (tail === undefined) return void this.#reached(term, await this.#stream.tail());
    if (this.#hasNew()) tail = this.#reached(term, await this.#appendNew(tail));
    if (this.#isLong(term, tail)) await this.#compact(term, tail);
    else if (this.backlog().lagMs < GATHER_MS) await pauseOn(machine, GATHER_MS, this.#stop.signal);
  }

  #appendNew(tail: Tail): Promise<Tail> {
    const { events } = this.#history;
    const from = this.#history.positionAfter(tail.through);
    const [batch = []] = batchesOf(events, { from });
    const last = batch.at(-1);
    return last === undefined || last === events.at(-1)
      ? this.#stream.appendBatch(tail, batch, endOf(this.#applied.sequence), this.#applied.atMs)
      : this.#stream.appendBatch(tail, batch, last, last.atMs);
  }

  async #compact(term: Term, tail: Tail): Promise<void> {
    if (this.#loadBefore !== undefined) return;
    term.compaction ??= { batches: [...batchesOf(this.#history.events)], purgeThrough: tail.last };
    const { batches, purgeThrough } = term.compaction;
    const [batch] = batches;
    if (batch !== undefined) {
      this.#reached(term, await this.#stream.appendBatch(tail, batch, tail.through, this.#applied.atMs));
      batches.shift();
      return;
    }
    await this.#stream.purgeThrough(purgeThrough);
    term.compacted = this.#reached(term, await this.#stream.tail());
    term.compaction = undefined;
  }

  /**
   * Yields the wanted events in batches, oldest first, and with `follow` also new ones as they come.
   * Ends when the signal aborts.
   */
  async *events(query: EventQuery): AsyncGenerator<readonly Event[]> {
    const { follow, sinceMs, wanted = () => true } = query;
    const signal = AbortSignal.any([query.signal, this.#stop.signal]);
    const turn = fairTurns();
    let { last = Infinity } = query;
    for (let seen = START; !signal.aborted; last = Infinity) {
      if (this.#loadBefore !== undefined) await this.#untilLoaded(signal, follow);
      const { events } = this.#history;
      const to = events.length;
      let from = this.#history.positionAfter(seen, sinceMs);
      if (last !== Infinity) from = startOfLast(events, from, last, wanted);
      seen = events.at(-1) ?? seen;
      for (const batch of batchesOf(events, { from, to, wanted })) {
        if (signal.aborted) return;
        yield batch;
        await turn();
      }
      if (!follow) return;
      if (!isAfter(this.#history.events.at(-1) ?? START, seen)) await this.#next("news", signal);
    }
  }

  async #untilLoaded(signal: AbortSignal, isPatient: boolean): Promise<void> {
    const waiting = isPatient ? signal : AbortSignal.any([signal, AbortSignal.timeout(READ_DEADLINE_MS)]);
    while (this.#loadBefore !== undefined && !waiting.aborted) await this.#next("news", waiting);
    if (waiting.aborted && !signal.aborted)
      throw new GodwitError("unavailable", "cannot read the events: check nats-server and try again");
  }
}

/** Tests make these small. */
interface Sizes {
  readonly room?: number;
  readonly compactAfter?: typeof COMPACT_AFTER;
}

/** Returns the position at which the last `count` wanted events begin, but at least `from`. */
function startOfLast(
  events: readonly Event[],
  from: number,
  count: number,
  wanted: (event: Event) => boolean,
): number {
  let at = events.length;
  for (let found = 0; at > from && found < count;) {
    const event = events[(at -= 1)];
    if (event !== undefined && wanted(event)) found += 1;
  }
  return at;
}
