/** Joins consecutive pages of a buffer into runs and writes them to a migration's stream. */

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import type { Pages } from "../../memory/page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS } from "../../native/block-hash.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { Recording } from "../held-memory/recording.ts";
import { encodePageRun, MAX_RUN_PAGES, PAGE_RUN_HEAD_BYTES, type PageRun, type SentAs } from "./page-run.ts";

interface OpenRun {
  readonly space: string;
  readonly address: number;
  pages: number;
  readonly kind: SentAs;
  /** Position of the first page in the buffer. */
  readonly offset: number;
}

export class PageWriter {
  readonly #sender: ImageSender;
  readonly #recording: Recording | undefined;
  readonly #ready: OpenRun[] = [];
  /**
   * Caches the record header and run head by content length, for one address space. A gigabyte may have tens of
   * thousands of runs, and encoding a header takes longer than encrypting a short run.
   */
  readonly #heads = new Map<number, { readonly both: Buffer; readonly ofRun: Buffer }>();
  #headsSpace = "";
  #open: OpenRun | undefined;
  #lastSpace = "";
  #spaceBefore = "";
  contentPages = 0;
  heldPages = 0;

  /** @param recording receives the same pages as the target, if given */
  constructor(sender: ImageSender, recording?: Recording) {
    this.#sender = sender;
    this.#recording = recording;
  }

  /** Returns the address space whose pages were added before those of `space`, or "". */
  spaceBefore(space: string): string {
    return space === this.#lastSpace ? this.#spaceBefore : this.#lastSpace;
  }

  /** Whether a page has ever been added. */
  get hasAny(): boolean {
    return this.contentPages + this.heldPages > 0;
  }

  /**
   * Adds one page, which lies at `offset` of the buffer, to those to be written. Call `flush` before the
   * buffer is used again.
   */
  add(space: string, address: number, kind: SentAs, offset: number): void {
    if (kind === "held") this.heldPages += 1;
    else if (kind === "content") this.contentPages += 1;
    if (space !== this.#lastSpace) [this.#spaceBefore, this.#lastSpace] = [this.#lastSpace, space];
    const run = this.#open;
    if (
      run !== undefined &&
      run.kind === kind &&
      run.space === space &&
      run.address + run.pages * PAGE_BYTES === address &&
      run.pages < MAX_RUN_PAGES &&
      run.offset + run.pages * PAGE_BYTES === offset
    ) {
      run.pages += 1;
      return;
    }
    this.#open = { space, address, kind, offset, pages: 1 };
    this.#ready.push(this.#open);
  }

  /**
   * Writes the pages that were added.
   *
   * @param buffer holds the pages; it may be used again afterwards
   * @param digests those of the buffer's pages, without which they are not recorded
   */
  async flush(buffer: Uint8Array, digests?: Uint32Array): Promise<void> {
    this.#open = undefined;
    for (const run of this.#ready) {
      const bytes = buffer.subarray(run.offset, run.offset + run.pages * PAGE_BYTES);
      if (this.#recording !== undefined && digests !== undefined) {
        const at = (run.offset / PAGE_BYTES) * DIGEST_WORDS;
        await this.#recording.add(run.space, run.address, bytes, digests.subarray(at));
      }
      const isSent = run.kind === "content";
      await this.#writeHead(run.space, run, isSent ? bytes.byteLength : 0);
      if (isSent) await this.#sender.write(bytes);
    }
    // The target may still be reading the held pages of the last chunk when the container is frozen.
    // Flushing here keeps that chunk small.
    if (this.#ready.some(({ kind }) => kind === "held")) await this.#sender.flush();
    this.#ready.length = 0;
  }

  /** Announces an address space, and lists those of its pages that were sent before and no longer exist. */
  async writeSpace(space: string, gone: readonly Pages[]): Promise<void> {
    await this.#writeHead(space, { address: 0, pages: 0, kind: "gone" }, 0);
    for (const { address, pages } of gone) await this.#writeHead(space, { address, pages, kind: "gone" }, 0);
  }

  /** Lists pages whose content is sent later. */
  async writeFollowing(space: string, following: readonly Pages[]): Promise<void> {
    for (const { address, pages } of following)
      await this.#writeHead(space, { address, pages, kind: "following" }, 0);
  }

  #writeHead(space: string, run: PageRun, contentBytes: number): Promise<void> {
    if (space !== this.#headsSpace) this.#heads.clear();
    this.#headsSpace = space;
    let heads = this.#heads.get(contentBytes);
    if (heads === undefined) {
      const length = PAGE_RUN_HEAD_BYTES + contentBytes;
      const header = encodeRecordHeader({ kind: RecordKind.PAGES, length, name: space });
      const both = Buffer.concat([header], header.byteLength + PAGE_RUN_HEAD_BYTES);
      this.#heads.set(contentBytes, (heads = { both, ofRun: both.subarray(header.byteLength) }));
    }
    encodePageRun(run, heads.ofRun);
    return this.#sender.write(heads.both);
  }
}
