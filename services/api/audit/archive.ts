/**
 * The leader moves audit records from the state into the stream, and applies retention there. Each step first stores a new
 * segment, then puts it into the index with one command of the log, and only then deletes what it replaces. So a leader that
 * dies at any point leaves at most a message that nothing names, and the next leader deletes it.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import {
  EMPTY_TRAIL,
  lastArchived,
  type Segment,
  type Trail,
  weightOf,
} from "../../../proto/contract/audit-trail.ts";
import { encoded } from "../../../proto/encoded.ts";
import { AuditPage } from "../../../proto/gen/godwit/v1/access.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { pageAfter, pageful, rewritten, segmentOf } from "./pages.ts";
import { nextRewrite, type Retention, SEGMENT_BYTES } from "./retention.ts";
import type { SegmentKey, SegmentStore } from "./store.ts";

const ROUND_MS = 500;
/** Records that do not fill a segment wait this long for more. Ages are checked as often. */
const PATIENCE_MS = 60_000;
/** A round makes at most this many rewrites, so that new records do not wait for a long clean-up. */
const REWRITES_A_ROUND = 16;

export interface ArchiveOptions {
  readonly scheduler: Pick<Scheduler, "access" | "confirm" | "leads" | "state">;
  readonly store: Pick<SegmentStore, keyof SegmentStore>;
  readonly retention: Retention;
  readonly logger: Logger;
}

export class AuditArchive {
  readonly #options: ArchiveOptions;
  /** The epoch for which `#leftovers` was read from the stream. A failure resets it. */
  #openedIn: number | undefined;
  /** Messages in the stream that the index may not name. */
  #leftovers: SegmentKey[] = [];
  /** Retention had nothing to do at this revision and time. */
  #tidy = { revision: 0, atMs: 0 };

  constructor(options: ArchiveOptions) {
    this.#options = options;
  }

  /** The state changes in place, so a caller must copy what it needs after an `await`. */
  get trail(): Trail {
    return this.#options.scheduler.state().audit ?? EMPTY_TRAIL;
  }

  /** Returns a segment's encoded page; a gap if the stream has lost it, and undefined if it was replaced meanwhile. */
  async read(segment: Segment): Promise<Uint8Array | undefined> {
    const { logger, scheduler, store } = this.#options;
    const page = await store.get(segment);
    if (page !== undefined) return page;
    // Another leader may have replaced the segment without this scheduler knowing.
    await scheduler.confirm();
    if (!this.trail.archive?.segments.some(({ revision }) => revision === segment.revision)) return undefined;
    const { first, last, newestMs, usage } = segment;
    logger.error({ first, last }, "a segment of the audit trail is missing or damaged");
    const gap = { first, last, reason: "lost", names: usage.map(({ name }) => name), untilMs: newestMs };
    return encoded(AuditPage, { records: [], gaps: [gap] });
  }

  /** Works until the signal aborts; never rejects. */
  async keep(signal: AbortSignal): Promise<void> {
    for (let isFailing = false; !signal.aborted;) {
      try {
        const hasMore = await this.round();
        isFailing = false;
        if (hasMore) continue;
      } catch (error) {
        if (!isFailing && !signal.aborted)
          this.#options.logger.warn({ err: error }, "cannot archive the audit trail; trying again");
        isFailing = true;
      }
      await delay(ROUND_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Does some of what is due. Returns whether it has changed the archive, in which case there may be more. */
  async round(): Promise<boolean> {
    const { scheduler, store } = this.#options;
    if (!scheduler.leads) return false;
    const isDue = this.#isDue();
    if (!isDue && this.trail.archive === undefined) return false;
    try {
      const { epoch } = scheduler.state();
      if (this.#openedIn !== epoch) this.#leftovers = await store.open();
      this.#openedIn = epoch;
      if (isDue) await this.#append();
      let rewrites = 0;
      while (rewrites < REWRITES_A_ROUND && (await this.#rewrite())) rewrites += 1;
      await this.#sweep();
      return isDue || rewrites > 0;
    } catch (error) {
      this.#openedIn = undefined;
      throw error;
    }
  }

  #isDue(): boolean {
    const { ended } = this.trail;
    if (this.#options.scheduler.access.nowMs() - (ended[0]?.endedAtMs ?? Infinity) >= PATIENCE_MS)
      return true;
    let bytes = 0;
    return ended.some((record) => (bytes += weightOf(record)) >= SEGMENT_BYTES);
  }

  async #append(): Promise<void> {
    const { trail } = this;
    const records = pageful(trail.ended);
    if (records.length > 0)
      await this.#commit(pageAfter(lastArchived(trail), records), trail.archive?.revision ?? 0);
  }

  /** Returns false if there was nothing to do. */
  async #rewrite(): Promise<boolean> {
    const { retention, scheduler } = this.#options;
    const { revision = 0, segments = [] } = this.trail.archive ?? {};
    const nowMs = scheduler.access.nowMs();
    if (this.#tidy.revision === revision && nowMs - this.#tidy.atMs < PATIENCE_MS) return false;
    const rewrite = nextRewrite(segments, retention, nowMs);
    if (rewrite === undefined) {
      this.#tidy = { revision, atMs: nowMs };
      return false;
    }
    const pages: AuditPage[] = [];
    for (const page of await Promise.all(rewrite.segments.map((segment) => this.read(segment)))) {
      if (page === undefined) return true;
      pages.push(AuditPage.decode(page));
    }
    await this.#commit(rewritten(pages, rewrite), revision);
    this.#leftovers.push(...rewrite.segments);
    return true;
  }

  /** @param revision the revision of the index from which the page was made */
  async #commit(page: AuditPage, revision: number): Promise<void> {
    const { scheduler, store } = this.#options;
    const { bytes, segment } = segmentOf(page, revision + 1);
    await store.put(segment, bytes);
    await scheduler.access.archive(segment);
  }

  /** A message of a later revision stays, because its command may still reach the log. */
  async #sweep(): Promise<void> {
    if (this.#leftovers.length === 0) return;
    const { store } = this.#options;
    const { revision = 0, segments = [] } = this.trail.archive ?? {};
    const digests = new Map(segments.map((one) => [one.revision, one.digest]));
    this.#leftovers = this.#leftovers.filter((key) => digests.get(key.revision) !== key.digest);
    const unused = this.#leftovers.filter((key) => key.revision <= revision);
    // A backup that begins after this check is safe: its copy of the log refers to none of these segments.
    if (unused.length === 0 || (await store.isHeld())) return;
    for (const key of unused) await store.remove(key);
    this.#leftovers = this.#leftovers.filter((key) => key.revision > revision);
  }
}
