/** Tells the source of a move which pages the target has in its page cache: those need not be sent again. */

import { GodwitError } from "../../shared/error.ts";
import type { MigrationOrder } from "../../proto/gen/godwit/v1/agent.ts";
import type { MigrationHost } from "./migration-host.ts";
import type { CacheIndex } from "./page-cache/cache-index.ts";
import type { CachedMemory } from "./page-cache/cached-memory.ts";
import { readOffer, sendOffer } from "./page-cache/cache-offer.ts";
import { openReceiver } from "../stream/receiver.ts";
import { readRecords } from "../stream/records.ts";
import { openSender } from "../stream/sender.ts";
import { bandwidthOf } from "./source/copy-pilot.ts";
import { offerEnds, STREAM_IDLE_MS } from "./stream-ends.ts";

/** Returns the link rate that the page cache has to beat, or 0 if it is not known. */
export function linkRateOf(host: MigrationHost, order: MigrationOrder): number {
  const rate = Math.min(
    host.costs.linkRate(order.peerNode) ?? Infinity,
    bandwidthOf({ host, order }) || Infinity,
  );
  return rate === Infinity ? 0 : rate;
}

/** The target's end: sends the list of its cached pages as soon as the source asks for it. */
export class Offer implements Disposable {
  readonly #over = new AbortController();

  constructor(host: MigrationHost, order: MigrationOrder, memory: CachedMemory, moves: AbortSignal) {
    const signal = AbortSignal.any([moves, this.#over.signal]);
    void (async () => {
      try {
        await using sender = await openSender({
          streams: host.streams,
          ends: offerEnds(host, "target", order),
          signal,
          idleTimeoutMs: STREAM_IDLE_MS,
        });
        await sendOffer(sender, memory.index);
      } catch (error) {
        // This is not fatal: without the list the source sends every page.
        if (!signal.aborted)
          host.logger.warn(
            { err: error, migration: order.id },
            "could not tell the source which pages are cached here; it will send every page",
          );
      }
    })();
  }

  [Symbol.dispose](): void {
    this.#over.abort(new GodwitError("cancelled", "the dump has arrived"));
  }
}

/**
 * How long the source waits for the list. The target has already said that it has cached pages, and is ready
 * to send their list, so a longer wait would gain nothing.
 */
const OFFER_MS = 10_000;

/**
 * The source's end: reads the list of pages in the target's cache. Returns undefined when the list does not
 * arrive; all pages are then sent.
 */
export async function takeOffer(
  host: MigrationHost,
  order: MigrationOrder,
  moves: AbortSignal,
): Promise<{ index: CacheIndex; bytes: number } | undefined> {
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
      "the list of pages cached on the target did not arrive; sending every page",
    );
    return undefined;
  }
}
