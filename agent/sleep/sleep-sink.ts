/** Takes the place of the stream to a target, and writes a copy into the files of a sleep. */

import type { FileHandle } from "node:fs/promises";

import { attemptAll } from "../../shared/attempt-all.ts";
import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { GodwitError } from "../../shared/error.ts";
import { SealedFileWriter } from "../checkpoints/sealed-file.ts";
import { decodePageRun, LAST_ROUND, PAGE_RUN_HEAD_BYTES } from "../migration/pages/page-run.ts";
import { SealedPagesWriter } from "../pager/sealed-pages.ts";
import { encodeRecordHeader, readRecords, type StreamRecord } from "../stream/records.ts";
import { FileSender } from "../stream/file-sender.ts";
import type { SleepFiles } from "./sleep-files.ts";
import { SlotIndexWriter } from "./slot-index.ts";
import { CAN_RESTORE_ARRIVING } from "../migration/connections/arriving.ts";

/** A sync begins after this many batches of pages (64 MiB), unless the last one is still under way. */
const SYNC_BATCHES = 32;

/** Bytes that wait to be stored. Their writer must not change them until `taken` has settled. */
interface Offer {
  readonly bytes: Uint8Array;
  readonly taken: PromiseWithResolvers<void>;
}

/** This sink ignores `hurry`, because no client waits during the freeze: the first request cancels the sleep. */
export class SleepSink extends FileSender {
  /**
   * A page that forked processes share is stored once. The other optional formats are off: any host may have to wake
   * the container, and may have to try more than once.
   */
  readonly peer = { takesArriving: CAN_RESTORE_ARRIVING, takesConnections: true, takesInherited: true };
  rawBytes = 0;
  readonly #files: SleepFiles;
  readonly #pages: SealedPagesWriter;
  readonly #stream: SealedFileWriter;
  readonly #index = new SlotIndexWriter();
  readonly #stored: Promise<void>;
  /** Resolves with undefined at the end of the stream. */
  #offered = Promise.withResolvers<Offer | undefined>();
  #last: Offer | undefined;
  #failure: { readonly error: unknown } | undefined;
  #indexBytes = 0;
  /** A sync that has failed stays here, because the kernel reports a write error only once. */
  #syncing: Promise<void> | undefined;

  constructor(files: SleepFiles) {
    super();
    this.#files = files;
    this.#stream = new SealedFileWriter(files.stream.path, files.stream.key, files.stream.base);
    // One batch is sealed while another is written, and a third is filled meanwhile.
    this.#pages = new SealedPagesWriter(files.pages, {
      threads: 2,
      beforeBatch: (number, file) => this.#syncAlong(number, file),
    });
    this.#stored = this.#store();
    this.#stored.catch((error: unknown) => {
      this.#failure = { error };
      this.#last?.taken.reject(error);
    });
  }

  /** The size of the files. */
  get sentBytes(): number {
    return this.#pages.sizeBytes + this.#stream.sizeBytes + this.#indexBytes;
  }

  async write(bytes: Uint8Array): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.rawBytes += bytes.byteLength;
    this.#last = { bytes, taken: Promise.withResolvers() };
    this.#offered.resolve(this.#last);
    await this.#last.taken.promise;
  }

  /** Empties the disk's own cache during the copy. That of a virtual disk can hold gigabytes. */
  #syncAlong(batch: number, file: FileHandle): void {
    if (this.#syncing !== undefined || (batch + 1) % SYNC_BATCHES !== 0) return;
    this.#syncing = file.datasync().then(() => (this.#syncing = undefined));
    this.#syncing.catch(() => undefined); // awaited when the stream ends
  }

  async *#chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let offer = await this.#offered.promise; offer !== undefined; offer = await this.#offered.promise) {
      this.#offered = Promise.withResolvers();
      yield offer.bytes;
      offer.taken.resolve();
    }
  }

  async #store(): Promise<void> {
    for await (const record of readRecords(this.#chunks())) {
      const { body, header } = record;
      if (header.kind === RecordKind.PAGES) await this.#storePages(record);
      else if (header.kind !== RecordKind.ROUND_END) {
        this.#stream.write(encodeRecordHeader(header));
        for await (const piece of body) this.#stream.write(piece);
      } else if (header.name !== LAST_ROUND) this.#index.endRound();
    }
    await this.#pages.end();
    await this.#syncing;
    this.#stream.end();
    const { base, key, path } = this.#files.index;
    using index = new SealedFileWriter(path, key, base);
    index.write(this.#index.encode());
    index.end();
    this.#indexBytes = index.sizeBytes;
  }

  async #storePages({ body, header }: StreamRecord): Promise<void> {
    const head = new Uint8Array(PAGE_RUN_HEAD_BYTES);
    const { slot } = this.#pages;
    let filled = 0;
    for await (const piece of body) {
      const part = piece.subarray(0, PAGE_RUN_HEAD_BYTES - filled);
      head.set(part, filled);
      filled += part.byteLength;
      this.#pages.append(piece.subarray(part.byteLength));
      await this.#pages.catchUp();
    }
    const { address = 0, kind, pages = 0 } = decodePageRun(head, header.length - PAGE_RUN_HEAD_BYTES) ?? {};
    if (kind === "content") this.#index.add(header.name, { address, pages }, slot);
    else if (kind === "inherited") this.#index.inherit(header.name, { address, pages });
    else if (kind === "gone") this.#index.remove(header.name, { address, pages });
    else throw new GodwitError("internal", "a sleep cannot store this record of pages");
  }

  /** Resolves when the files are complete. The caller syncs them. */
  override async finish(): Promise<void> {
    this.#offered.resolve(undefined);
    await this.#stored;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([this.finish()]);
    await attemptAll([() => this.#stream[Symbol.dispose](), () => this.#pages[Symbol.asyncDispose]()]);
  }
}
