/**
 * Avoids hashing large anonymous segments, such as PostgreSQL's buffers, during the freeze, by tracking the writes of
 * every process that maps them. agent/c/segments/marks.c says when such a watch ends. Segments that are not anonymous
 * can be written without a mapping.
 */

import { closeSync } from "node:fs";
import { freemem } from "node:os";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { type Segment, segmentMappings } from "../../memory/segments.ts";
import type { Tracer } from "../../memory/tracking/tracer.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { SegmentsProgram } from "./segments-program.ts";

/** A smaller segment is hashed in a few milliseconds. */
const MIN_BYTES = 32 * 1024 * 1024;
/** Reading the marks of this many mappings takes as long as hashing their segment. */
export const MAPPINGS_FOR_A_HASH = 100;
/** Each mapping gets complete page tables. They may take this share of the host's free memory. */
const MAX_FREE_SHARE = 1 / 8;
const TABLE_BYTES_PER_PAGE = 8;
/** A container that keeps starting processes ends every watch. At most this many watches are started. */
const MAX_WATCHES = 6;
const MAX_LISTINGS = 3;

export const isWorthWatching = (segment: Segment, mappings: number): boolean =>
  segment.isAnonymous &&
  segment.sizeBytes >= MIN_BYTES &&
  mappings < MAPPINGS_FOR_A_HASH &&
  mappings * (segment.sizeBytes / PAGE_BYTES) * TABLE_BYTES_PER_PAGE < freemem() * MAX_FREE_SHARE;

export interface WatchMeans {
  readonly tracer: Tracer;
  readonly logger: Pick<Logger, "info">;
}

export class SegmentWatch {
  /** The number of mappings of each segment that is watched, by its inode. */
  readonly mappings = new Map<number, number>();
  readonly #program: SegmentsProgram;
  readonly #means: WatchMeans;
  #watches = 0;

  constructor(program: SegmentsProgram, means: WatchMeans) {
    this.#program = program;
    this.#means = means;
  }

  /** Limits the next scans to the pages that were written. If the watch has ended, they scan all pages. */
  async collect(threads: number, resets: boolean): Promise<void> {
    if (this.mappings.size === 0 || (await this.#program.ask(`collect ${threads} ${Number(resets)}`)) > 0)
      return;
    this.#means.logger.info("a process has begun, ended or changed a mapping; hashing all shared memory");
    this.mappings.clear();
  }

  /** Begins a watch unless one is active. The next scan still hashes everything. */
  async begin(segments: ReadonlyMap<number, Segment>, pids: () => readonly number[]): Promise<void> {
    if (this.mappings.size > 0 || segments.size === 0 || this.#watches === MAX_WATCHES) return;
    this.#watches += 1;
    try {
      // A process may have forked before it was watched, so list the processes again until no new one appears.
      const seen = new Set<number>();
      for (let listing = 0; listing < MAX_LISTINGS; listing += 1) {
        const fresh = new Set(pids()).difference(seen);
        if (fresh.size === 0) return;
        for (const pid of fresh) if (await this.#watch(pid, segments)) seen.add(pid);
      }
      throw new GodwitError("unavailable", "it keeps starting processes");
    } catch (error) {
      if (!(error instanceof GodwitError) || error.code !== "unavailable") throw error;
      this.#means.logger.info(
        { reason: error.message },
        "cannot track the writes to shared memory; hashing all of it",
      );
      await this.#program.ask("unwatch");
      this.mappings.clear();
    }
  }

  /** Returns false if nothing is known about the process. */
  async #watch(pid: number, segments: ReadonlyMap<number, Segment>): Promise<boolean> {
    const mapped = segmentMappings(pid);
    if (mapped?.some(({ inode }) => segments.has(inode)) !== true) return mapped !== undefined;
    const { descriptor, mappings } = await this.#means.tracer.userfaultfdOf(pid, [...segments.keys()]);
    await this.#program.ask(`process ${pid} ${descriptor}`).finally(() => closeSync(descriptor));
    for (const { end, inode, offset, start } of mappings) {
      const segment = segments.get(inode);
      const place = `${start} ${(end - start) / PAGE_BYTES} ${offset / PAGE_BYTES}`;
      await this.#program.ask(`mapping ${segment?.descriptor} ${segment?.sizeBytes} ${place}`);
      this.mappings.set(inode, (this.mappings.get(inode) ?? 0) + 1);
    }
    return true;
  }
}
