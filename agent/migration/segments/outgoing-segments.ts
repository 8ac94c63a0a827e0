/**
 * Sends a container's shared memory in rounds while it runs, and what has changed since while it is frozen. A segment
 * that no round has seen is left to CRIU, which sends all of it in the freeze. So is a partial last page.
 */

import { availableParallelism } from "node:os";

import { RecordKind, type SentSegments, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { pinnedWritesEnded } from "../../memory/io/pinned-pages.ts";
import { findSegments, findSystemV, type FoundSegment, type Segment } from "../../memory/segments.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { isSameSystemV } from "../../native/system-v.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";
import { isWorthWatching, MAPPINGS_FOR_A_HASH, SegmentWatch, type WatchMeans } from "./segment-watch.ts";
import { MAX_SEGMENTS, SegmentsProgram } from "./segments-program.ts";
import type { InTurn } from "../../stream/sender.ts";

/** The segments that a checkpoint has stored, for the next one to build upon. */
export interface StoredSegments {
  /** How many segments a restore has to make. */
  readonly made: number;
  readonly segments: ReadonlyMap<number, { readonly sent: SharedSegment; readonly hashes: Uint8Array }>;
}

export interface SegmentsMeans {
  /** The program of agent/c/segments. */
  readonly path: string;
  readonly writer: Pick<RecordWriter, "write">;
  readonly pids: () => readonly number[];
  readonly signal: AbortSignal;
  /** Undefined if the kernel cannot track writes. */
  readonly watch?: WatchMeans | undefined;
  readonly base?: StoredSegments | undefined;
}

interface Followed {
  readonly segment: Segment;
  /** The segment as the target has it. */
  sent: SharedSegment;
  /** Pages that exist. */
  pages: number;
}

interface Piece {
  readonly kind: RecordKind;
  readonly inode: number;
  readonly body: Uint8Array;
  readonly pages: number;
}

export class OutgoingSegments implements Disposable {
  readonly #means: SegmentsMeans;
  readonly #followed = new Map<number, Followed>();
  /** Inodes of the segments whose content CRIU has left out. */
  readonly #leftOut = new Set<number>();
  #base: StoredSegments["segments"];
  /** How many segments the target has had to make. */
  #made: number;
  #started: SegmentsProgram | undefined;
  #watch: SegmentWatch | undefined;

  constructor(means: SegmentsMeans) {
    this.#means = means;
    this.#base = means.base?.segments ?? new Map();
    this.#made = means.base?.made ?? 0;
  }

  /** The number of pages that the last round has found. */
  get pages(): number {
    return this.#followed.values().reduce((sum, { pages }) => sum + pages, 0);
  }

  /** Finding the changes now would take as long as hashing this many pages. */
  get hashedPages(): number {
    const shareOf = (inode: number): number =>
      (this.#watch?.mappings.get(inode) ?? MAPPINGS_FOR_A_HASH) / MAPPINGS_FOR_A_HASH;
    return this.#followed.entries().reduce((sum, [inode, { pages }]) => sum + pages * shareOf(inode), 0);
  }

  get #program(): SegmentsProgram {
    return (this.#started ??= new SegmentsProgram(this.#means.path, "scan", this.#means.signal));
  }

  /** Copies one round, on one core, and returns the number of pages sent. */
  async copyRunning(): Promise<number> {
    const { pids, signal, watch } = this.#means;
    const found = findSegments(pids());
    await this.#follow(found);
    if (watch !== undefined && this.#followed.size > 0) {
      const isWanted = ([inode, { segment }]: [number, Followed]): boolean =>
        isWorthWatching(segment, found.get(inode)?.mappings ?? Infinity);
      const wanted = this.#followed.entries().filter(isWanted);
      this.#watch ??= new SegmentWatch(this.#program, watch);
      await this.#watch.collect(1, true);
      await this.#watch.begin(new Map(wanted.map(([inode, { segment }]) => [inode, segment])), pids);
    }
    const isSettled = (this.#watch?.mappings.size ?? 0) > 0 && (await pinnedWritesEnded(pids(), signal));
    return await this.#send(this.#changes(1, isSettled, (inode, one) => isSame(one, found.get(inode))));
  }

  /** Sends the last changes, and returns their number of pages. No process may write any more. */
  async copyFrozen(inTurn: InTurn): Promise<number> {
    const threads = availableParallelism();
    await this.#watch?.collect(threads, false);
    const changes = this.#changes(threads, false, (inode) => this.#isUsable(inode));
    return await this.#send(changes, inTurn);
  }

  /** Tells whether CRIU may leave out the content of this segment. The container must be frozen. */
  leavesOut(inode: number): boolean {
    if (this.#isUsable(inode)) this.#leftOut.add(inode);
    return this.#leftOut.has(inode);
  }

  /** Call this after the dump and the last round. */
  describe(): SentSegments | undefined {
    const inodes = [...this.#leftOut];
    const pages = inodes.reduce((sum, inode) => sum + (this.#followed.get(inode)?.pages ?? 0), 0);
    return inodes.length === 0 ? undefined : { inodes, contentBytes: pages * PAGE_BYTES };
  }

  async stored(): Promise<StoredSegments> {
    const segments = new Map<number, { sent: SharedSegment; hashes: Uint8Array }>();
    for (const [inode, { segment, sent }] of this.#followed) {
      const pieces = await Array.fromAsync(this.#program.batches(`save ${segment.descriptor}`), ({ body }) =>
        Buffer.from(body),
      );
      segments.set(inode, { sent, hashes: Buffer.concat(pieces) });
    }
    return { made: this.#made, segments };
  }

  /** Tells whether the target's copy can be used for the frozen container's segment. */
  #isUsable(inode: number): boolean {
    const one = this.#followed.get(inode);
    if (one === undefined || one.segment.sizeBytes < PAGE_BYTES) return false;
    if (one.sent.systemVKey === undefined) return fits(one.segment, one.sent);
    return isSame(one, findSystemV(this.#means.pids()).get(inode));
  }

  async #follow(found: ReadonlyMap<number, FoundSegment>): Promise<void> {
    const base = new Map(this.#base);
    this.#base = new Map();
    for (const [inode, one] of found) {
      const isWanted = !this.#followed.has(inode) && (base.has(inode) || this.#made < MAX_SEGMENTS);
      const segment = isWanted ? one.open() : undefined;
      if (segment === undefined) continue;
      const { isSealable, name } = segment;
      const sent = SharedSegment.fromPartial({ name, isSealable, systemVKey: one.systemV?.key });
      const stored = base.get(inode);
      const isStored = stored !== undefined && isSame({ segment, sent: stored.sent }, one);
      if (isStored) {
        this.#followed.set(inode, { segment, sent: stored.sent, pages: 0 });
        base.delete(inode);
        await this.#program.ask(`load ${segment.descriptor} ${stored.sent.sizeBytes}`, stored.hashes);
      } else if (segment.sizeBytes >= PAGE_BYTES && this.#made < MAX_SEGMENTS) {
        this.#followed.set(inode, { segment, sent, pages: 0 });
        this.#made += 1;
      } else segment[Symbol.dispose]();
    }
    for (const inode of base.keys())
      await this.#means.writer.write(RecordKind.SEGMENT, new Uint8Array(0), String(inode));
  }

  async #send(pieces: AsyncIterable<Piece>, inTurn: InTurn = (work) => work()): Promise<number> {
    let sent = 0;
    for await (const { body, inode, kind, pages } of pieces) {
      await inTurn(() => this.#means.writer.write(kind, body, String(inode)));
      sent += pages;
    }
    return sent;
  }

  async *#changes(
    threads: number,
    isSettled: boolean,
    isKept: (inode: number, one: Followed) => boolean,
  ): AsyncGenerator<Piece> {
    for (const [inode, one] of this.#followed) {
      const { descriptor, sizeBytes: size } = one.segment;
      const sizeBytes = size >= PAGE_BYTES && isKept(inode, one) ? size : 0;
      if (sizeBytes !== one.sent.sizeBytes) {
        one.sent = { ...one.sent, sizeBytes };
        yield { kind: RecordKind.SEGMENT, inode, body: SharedSegment.encode(one.sent).finish(), pages: 0 };
      }
      const batches = this.#program.batches(
        `scan ${descriptor} ${sizeBytes} ${threads} ${Number(isSettled)}`,
      );
      let next = await batches.next();
      for (; next.done !== true; next = await batches.next())
        yield { kind: RecordKind.SEGMENT_PAGES, inode, ...next.value };
      one.pages = next.value;
      if (sizeBytes > 0) continue;
      this.#followed.delete(inode);
      one.segment[Symbol.dispose]();
    }
  }

  /** End the program last, so that it holds the last reference and it is the one that blocks while memory is freed. */
  [Symbol.dispose](): void {
    for (const { segment } of this.#followed.values()) segment[Symbol.dispose]();
    this.#followed.clear();
    this.#started?.[Symbol.dispose]();
  }
}

/** Tells whether a segment has the same properties that the target can only set at creation. */
const fits = (segment: Segment, sent: SharedSegment): boolean =>
  segment.isSealable === sent.isSealable &&
  segment.name.equals(sent.name) &&
  (sent.systemVKey === undefined || [0, segment.sizeBytes].includes(sent.sizeBytes));

/** Tells whether a segment still exists and fits. After a restore, the kernel soon reuses the ids of System V segments. */
function isSame({ segment, sent }: Omit<Followed, "pages">, found: FoundSegment | undefined): boolean {
  if (found === undefined || found.systemV?.key !== sent.systemVKey || !fits(segment, sent)) return false;
  if (found.systemV === undefined) return true;
  using present = found.open();
  return present !== undefined && isSameSystemV(segment.descriptor, present.descriptor);
}
