/**
 * Sends a container's shared memory in rounds while it runs, and what has changed since while it is frozen. A segment that
 * no round has met is left to CRIU, which sends all of it in the freeze.
 */

import { availableParallelism } from "node:os";
import { Readable } from "node:stream";

import { RecordKind, type SentSegments, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { Segment, segmentPaths } from "../../memory/segments.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { RecordWriter } from "../files/record-writer.ts";
import type { InTurn } from "../source/freeze.ts";
import { MOST_SEGMENTS, SegmentsProgram } from "./segments-program.ts";

/** In the freeze, up to this many batches of 512 KiB wait while the stream carries other pages. */
const WAITING_BATCHES = 256;

interface Followed {
  readonly segment: Segment;
  /** Its size on the target. */
  sizeBytes: number;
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
  readonly #path: string;
  readonly #writer: Pick<RecordWriter, "write">;
  readonly #signal: AbortSignal;
  readonly #followed = new Map<number, Followed>();
  /** Inodes of the segments whose content CRIU has left out. */
  readonly #leftOut = new Set<number>();
  /** How many segments the target has had to make. */
  #made = 0;
  #program: SegmentsProgram | undefined;

  /** @param path the program of deploy/segments/segments.c */
  constructor(path: string, writer: Pick<RecordWriter, "write">, signal: AbortSignal) {
    this.#path = path;
    this.#writer = writer;
    this.#signal = signal;
  }

  /** The number of pages that the last round has found. */
  get pages(): number {
    return this.#followed.values().reduce((sum, { pages }) => sum + pages, 0);
  }

  /** Returns the number of pages that it has sent. It leaves the other cores to the container. */
  async copyRunning(pids: Iterable<number>): Promise<number> {
    const paths = segmentPaths(pids);
    for (const [inode, path] of paths) {
      const isWanted = !this.#followed.has(inode) && this.#made < MOST_SEGMENTS;
      const segment = isWanted ? Segment.open(inode, path) : undefined;
      if (segment === undefined || segment.copyableBytes === 0) {
        segment?.[Symbol.dispose]();
        continue;
      }
      this.#followed.set(inode, { segment, sizeBytes: 0, pages: 0 });
      this.#made += 1;
    }
    return await this.#send(this.#changes(1, (inode) => paths.has(inode)));
  }

  /** Sends the last changes, and returns their number of pages. No process may write any more. */
  copyFrozen(inTurn: InTurn): Promise<number> {
    const changes = this.#changes(availableParallelism(), () => true);
    return this.#send(Readable.from(changes, { highWaterMark: WAITING_BATCHES }), inTurn);
  }

  /** Tells whether CRIU may leave out the content of this segment. The container must be frozen. */
  leavesOut(inode: number): boolean {
    if ((this.#followed.get(inode)?.segment.copyableBytes ?? 0) > 0) this.#leftOut.add(inode);
    return this.#leftOut.has(inode);
  }

  /** Call this after the dump and the last round. */
  describe(): SentSegments | undefined {
    const inodes = [...this.#leftOut];
    const pages = inodes.reduce((sum, inode) => sum + (this.#followed.get(inode)?.pages ?? 0), 0);
    return inodes.length === 0 ? undefined : { inodes, contentBytes: pages * PAGE_BYTES };
  }

  async #send(pieces: AsyncIterable<Piece>, inTurn: InTurn = (work) => work()): Promise<number> {
    let sent = 0;
    for await (const { body, inode, kind, pages } of pieces) {
      await inTurn(() => this.#writer.write(kind, body, String(inode)));
      sent += pages;
    }
    return sent;
  }

  async *#changes(threads: number, isMapped: (inode: number) => boolean): AsyncGenerator<Piece> {
    for (const [inode, one] of this.#followed) {
      const program = (this.#program ??= new SegmentsProgram(this.#path, "scan", this.#signal));
      const { copyableBytes, descriptor, isSealable, name } = one.segment;
      const sizeBytes = isMapped(inode) ? copyableBytes : 0;
      await program.write(`${descriptor} ${sizeBytes} ${threads}\n`);
      if (sizeBytes !== one.sizeBytes) {
        const body = SharedSegment.encode({ name, sizeBytes, isSealable }).finish();
        yield { kind: RecordKind.SEGMENT, inode, body, pages: 0 };
        one.sizeBytes = sizeBytes;
      }
      for (let length = 1; length > 0;) {
        const head = await program.read(8);
        const pages = head.readUInt32LE(4);
        length = head.readUInt32LE(0);
        if (length === 0) one.pages = pages;
        else yield { kind: RecordKind.SEGMENT_PAGES, inode, body: await program.read(length), pages };
      }
      if (sizeBytes > 0) continue;
      this.#followed.delete(inode);
      one.segment[Symbol.dispose]();
    }
  }

  /** The program ends last, so that it is the one to wait while the kernel frees the memory. */
  [Symbol.dispose](): void {
    for (const { segment } of this.#followed.values()) segment[Symbol.dispose]();
    this.#followed.clear();
    this.#program?.[Symbol.dispose]();
  }
}
