/** Tells the source of a move which pages the target still holds: those need not be sent again. */

import { GodwitError } from "../../../shared/error.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import type { MigrationHost } from "../migration-host.ts";
import { HeldIndex } from "./held-index.ts";
import type { HeldPages } from "./held-pages.ts";
import { openReceiver } from "../../stream/receiver.ts";
import { collect } from "../../stream/record-bodies.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import { readRecords, type StreamRecord } from "../../stream/records.ts";
import { openSender } from "../../stream/sender.ts";
import { bandwidthOf, offerEnds, STREAM_IDLE_MS } from "../stream-ends.ts";

/** Address space of a process; see page-run.ts. */
const SPACE = /^1-\d{1,19}$/;
/** Largest number of pages that a host may offer: 8 GiB of memory. It never holds more. */
const MAX_PAGES = 2 ** 21;
const MAX_BODY_BYTES = 16 * 1024;

/** Returns the link rate that held memory has to beat, or 0 if it is not known. */
export function linkRateOf(host: MigrationHost, order: MigrationOrder): number {
  const rate = Math.min(
    host.costs.linkRate(order.peerNode) ?? Infinity,
    bandwidthOf({ host, order }) || Infinity,
  );
  return rate === Infinity ? 0 : rate;
}

/** The target's end: sends the list of its held pages as soon as the source asks for it. */
export class Offer implements Disposable {
  readonly #over = new AbortController();

  constructor(host: MigrationHost, order: MigrationOrder, memory: HeldPages, moves: AbortSignal) {
    const signal = AbortSignal.any([moves, this.#over.signal]);
    void (async () => {
      try {
        await using sender = await openSender({
          streams: host.streams,
          ends: offerEnds(host, "target", order),
          signal,
          idleTimeoutMs: STREAM_IDLE_MS,
        });
        const writer = new RecordWriter(sender);
        for (const run of memory.index.runs())
          await writer.write(RecordKind.HELD_PAGES, memory.index.encode(run), run.space);
        await writer.end();
        await sender.finish();
      } catch (error) {
        // This is not fatal: without the list the source sends every page.
        if (!signal.aborted)
          host.logger.warn(
            { err: error, migration: order.id },
            "could not tell the source which pages are held here; it will send every page",
          );
      }
    })();
  }

  [Symbol.dispose](): void {
    this.#over.abort(new GodwitError("cancelled", "the dump has arrived"));
  }
}

/**
 * How long the source waits for the list. The target has already said that it has held pages, and is ready
 * to send their list, so a longer wait would gain nothing.
 */
const OFFER_MS = 10_000;

/**
 * The source's end: reads the list of pages that the target holds. Returns undefined when the list does not
 * arrive; all pages are then sent.
 */
export async function takeOffer(
  host: MigrationHost,
  order: MigrationOrder,
  moves: AbortSignal,
): Promise<{ index: HeldIndex; bytes: number } | undefined> {
  try {
    const signal = AbortSignal.any([moves, AbortSignal.timeout(OFFER_MS)]);
    await using receiver = await openReceiver({
      streams: host.streams,
      ends: offerEnds(host, "source", order),
      signal,
    });
    const index = await readOffer(readRecords(receiver.chunks()));
    return { index, bytes: receiver.receivedBytes };
  } catch (error) {
    moves.throwIfAborted();
    host.logger.warn(
      { err: error, migration: order.id },
      "the list of pages held on the target did not arrive; sending every page",
    );
    return undefined;
  }
}

/** @throws GodwitError `corrupt` if the list is malformed */
async function readOffer(records: AsyncIterable<StreamRecord>): Promise<HeldIndex> {
  const index = new HeldIndex();
  let bytes = 0;
  for await (const { header, body } of records) {
    if (header.kind === RecordKind.END) continue;
    if (header.kind !== RecordKind.HELD_PAGES || !SPACE.test(header.name) || header.length > MAX_BODY_BYTES)
      throw new GodwitError("corrupt", "unexpected record in the list of held pages");
    bytes += header.length;
    if (bytes > MAX_PAGES * 24) throw new GodwitError("corrupt", "the list of held pages is too long");
    if (!index.decode(header.name, await collect(body)))
      throw new GodwitError("corrupt", "the list of held pages is malformed");
  }
  return index;
}
