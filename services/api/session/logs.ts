/** Sends a container's log to clients. All who follow a log share one reading of it (log-feed.ts). */

import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError } from "../../../shared/error.ts";
import type { LogsRequest, LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { findContainerOrReplica } from "../find.ts";
import type { FeedPiece, LogFeed, LogFeeds } from "./log-feed.ts";
import { BETWEEN_LINES, type LineState, type Piece, readLines } from "./log-lines.ts";
import { type LogPiece, type LogRequest, LogSource } from "./log-source.ts";

export async function* readLogs(
  { connection, feeds, scheduler }: { scheduler: Scheduler; connection: NatsConnection; feeds: LogFeeds },
  request: LogsRequest,
  signal: AbortSignal,
): AsyncGenerator<LogsResponse> {
  const { id, spec } = findContainerOrReplica(scheduler.state(), request.nameOrId, { byPrefix: true });
  const name = spec?.name ?? id;
  const { follow, fromOffset, tail } = request;
  const read = (how: Partial<LogRequest>, until: AbortSignal): AsyncGenerator<LogPiece> =>
    new LogSource(scheduler, connection, {
      ...{ id, name, follow: false, waits: follow, tail, fromOffset },
      ...how,
    }).pieces(until);
  const reader = new LogReader(request);
  if (!follow) {
    for await (const piece of read({}, signal)) yield* reader.take(piece);
    return;
  }
  using shared = feeds.join(id, (until) => read({ follow: true, tail: 0, fromOffset: undefined }, until));
  const { feed } = shared;
  const end = await feed.begun(signal);
  if (tail === 0) reader.next ??= end;
  while (!signal.aborted) {
    const before = reader.next;
    // The client lacks what was written before the feed began, or what the feed no longer keeps.
    if (before === undefined || feed.lacks(before) > 0)
      for await (const piece of read({ fromOffset: before }, signal)) yield* reader.take(piece);
    const next = reader.next ?? end;
    const lacking = feed.lacks(next);
    if (lacking === 0) {
      yield* reader.ride(feed, next, signal);
      if (feed.isOver && feed.lacks(reader.next ?? next) === 0) return;
    } else if (next === before) {
      if (feed.isOver)
        throw new GodwitError(
          "corrupt",
          `the log of ${name} was removed before its last ${lacking} bytes were read`,
        );
      // The log ends before the feed begins: the container was restarted from its image and began a new log.
      for await (const piece of read({ follow: true, fromOffset: before }, signal)) yield* reader.take(piece);
      return;
    }
  }
}

/** One client's place in the log. */
export class LogReader {
  readonly #timestamps: boolean;
  #lines: LineState = BETWEEN_LINES;
  /** Offset of the next byte; undefined until the first piece. */
  next: number | undefined;

  constructor({ fromOffset, timestamps }: Pick<LogsRequest, "fromOffset" | "timestamps">) {
    this.#timestamps = timestamps;
    this.next = fromOffset;
  }

  *take({ data, hole, offset }: LogPiece): Generator<LogsResponse> {
    this.next = offset + data.length;
    if (data.length === 0) return;
    const { pieces, state } = readLines(hole ? BETWEEN_LINES : this.#lines, data, this.#timestamps);
    this.#lines = state;
    yield* responsesOf(pieces, state, this.next);
  }

  /** Yields the log from the feed, until the feed is over or no longer has this reader's offset. */
  async *ride(feed: LogFeed, from: number, signal: AbortSignal): AsyncGenerator<LogsResponse> {
    for (let next = from; ; next = this.next ?? next) {
      const piece = await feed.after(next, signal);
      if (piece === undefined) return;
      if (next > piece.offset) {
        const known = next - piece.offset;
        yield* this.take({ offset: next, data: piece.data.subarray(known), hole: false });
      } else yield* this.#share(piece);
    }
  }

  /** Makes responses once for all followers that get the same ones. */
  *#share(piece: FeedPiece): Generator<LogsResponse> {
    const before = piece.hole ? BETWEEN_LINES : this.#lines;
    let reading = piece.readings.get(this.#timestamps);
    if (reading?.before !== before) {
      const next = piece.offset + piece.data.length;
      const { pieces, state } = readLines(before, piece.data, this.#timestamps);
      reading = { before, responses: [...responsesOf(pieces, state, next)], after: state };
      piece.readings.set(this.#timestamps, reading);
    }
    this.next = piece.offset + piece.data.length;
    this.#lines = reading.after;
    yield* reading.responses;
  }
}

const NOTHING = Buffer.alloc(0);

/**
 * Makes responses. The last one says up to which offset everything was sent, unless a cut line
 * is still to be continued.
 */
function* responsesOf(
  pieces: readonly Piece[],
  { rest, unfinished }: LineState,
  next: number,
): Generator<LogsResponse> {
  for (const [at, { bytes, stream }] of pieces.entries()) {
    const text = stream === "o" ? { stdout: bytes, stderr: NOTHING } : { stdout: NOTHING, stderr: bytes };
    const isWhole = at === pieces.length - 1 && unfinished.length === 0;
    yield isWhole ? { ...text, nextOffset: next - rest.length } : text;
  }
}
