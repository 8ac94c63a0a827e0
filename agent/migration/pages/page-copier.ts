/** Sends pages whose content the target lacks, and keeps track of what the target has. */

import { append, type Pages } from "../../memory/page-runs.ts";
import type { ProcessMemory } from "../../memory/process-memory.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS, hashBlocks, isDigest, readAndHashPages } from "../../native/block-hash.ts";
import { BULK_THREADS, type BulkThreads } from "../../native/bulk-threads.ts";
import { addressOf } from "../../native/sockets.ts";
import { Spares } from "../../stream/spares.ts";
import type { HeldIndex } from "../held-memory/held-index.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { PageLedger } from "./page-ledger.ts";
import type { SentAs } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";
import { spaceOfProcess } from "../../model/address-space.ts";

export const BUFFER_BYTES = 4 * 1024 * 1024;
/** Pages are read in batches of this size, each into a part of the buffer, so that several can be under way. */
const BATCH_BYTES = 1024 * 1024;
const BATCH_PAGES = BATCH_BYTES / PAGE_BYTES;
const BATCHES = BUFFER_BYTES / BATCH_BYTES;

interface Batch {
  readonly runs: readonly Pages[];
  readonly bytes: Uint8Array;
  readonly digests: Uint32Array | Promise<Uint32Array>;
}

/** A buffer for pages, at a fixed address. */
export class PageBuffer {
  readonly bytes = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  readonly address = addressOf(this.bytes);
}

export const pageBuffers = new Spares(() => new PageBuffer());

/** Returns the name of a process's address space; see SPACE_NAME in page-run.ts. */
export function spaceOf(memory: ProcessMemory): string {
  return spaceOfProcess(memory.innerPid);
}

export class PageCopier {
  readonly sender: ImageSender;
  readonly ledger: PageLedger;
  /**
   * Whether a page may be sent as a reference to an equal page of the previous process, as is common among forks. This is correct
   * only while all pages in the ledger are from the current round.
   */
  inherits = false;
  readonly #held: HeldIndex | undefined;
  readonly #threads: BulkThreads;

  /**
   * @param held pages that the target has held since the container's last stay there
   * @param ledger pages that the target has received already
   */
  constructor(
    sender: ImageSender,
    held: HeldIndex | undefined,
    ledger = new PageLedger(),
    threads = BULK_THREADS,
  ) {
    this.#threads = threads;
    this.sender = sender;
    this.#held = held;
    this.ledger = ledger;
  }

  /**
   * Finds the pages whose content is new to the target and hands them to `writer`. The caller then sends them
   * with `writer.flush(buffer.bytes)`.
   */
  compare(
    buffer: PageBuffer,
    offset: number,
    { space, address, pages }: Pages & { readonly space: string },
    writer: PageWriter,
  ): void {
    const digests = hashBlocks(buffer.bytes.subarray(offset, offset + pages * PAGE_BYTES), PAGE_BYTES);
    for (let index = 0; index < pages; index += 1) {
      const kind = this.#kindOf(space, address / PAGE_BYTES + index, digests, index * DIGEST_WORDS);
      if (kind !== undefined)
        writer.add(space, address + index * PAGE_BYTES, kind, offset + index * PAGE_BYTES);
    }
  }

  /** Returns how a page is sent, or undefined if the target has it. */
  #kindOf(space: string, page: number, digests: Uint32Array, at: number, before = ""): SentAs | undefined {
    if (!this.ledger.note(space, page, digests, at)) return undefined;
    if (before !== "" && this.ledger.has(before, page, digests, at)) return "inherited";
    return this.#held?.holds(space, page, digests, at) === true ? "held" : "content";
  }

  /**
   * Reads pages and sends those whose content the target lacks. Short runs share a buffer. Returns the pages that
   * could not be read, mostly because they no longer exist.
   */
  async send(
    memory: ProcessMemory,
    runs: Iterable<Pages>,
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<Pages[]> {
    const unread: Pages[] = [];
    const space = spaceOf(memory);
    const threads = this.#threads;
    const begun: Batch[] = [];
    const buffer = pageBuffers.take();
    let count = 0;
    try {
      for await (const batch of batchesOf(runs, fairTurns(signal))) {
        const offset = (count++ % BATCHES) * BATCH_BYTES;
        const bytes = buffer.bytes.subarray(offset, offset + BATCH_BYTES);
        // A worker thread helps only if there is an earlier batch to send meanwhile. Most freezes have one batch.
        const wantsThread = begun.length > 0;
        const digests = readAndHashPages(memory.descriptor, batch, bytes, { threads, wantsThread });
        begun.push({ runs: batch, bytes, digests });
        const first = begun.length > Math.min(BATCHES - 1, threads.count) ? begun.shift() : undefined;
        if (first !== undefined) await this.#sendBatch(space, first, writer, unread);
      }
      for (const batch of begun) await this.#sendBatch(space, batch, writer, unread);
    } finally {
      // The threads must end first: the caller closes the descriptor, and the buffer is used again.
      await Promise.allSettled(begun.map(async ({ digests }) => await digests));
      pageBuffers.giveBack(buffer);
    }
    signal.throwIfAborted();
    return unread;
  }

  async #sendBatch(space: string, batch: Batch, writer: PageWriter, unread: Pages[]): Promise<void> {
    const digests = await batch.digests;
    const before = this.inherits ? writer.spaceBefore(space) : "";
    let index = 0;
    for (const run of batch.runs)
      for (let done = 0; done < run.pages; done += 1, index += 1) {
        const address = run.address + done * PAGE_BYTES;
        if (!isDigest(digests, index * DIGEST_WORDS)) {
          append(unread, { address, pages: 1 });
          continue;
        }
        const kind = this.#kindOf(space, address / PAGE_BYTES, digests, index * DIGEST_WORDS, before);
        if (kind !== undefined) writer.add(space, address, kind, index * PAGE_BYTES);
      }
    await writer.flush(batch.bytes, digests);
  }
}

/** Cuts long runs and joins short ones into lists of at most BATCH_PAGES pages. */
async function* batchesOf(
  runs: Iterable<Pages>,
  turn: () => Promise<void>,
): AsyncGenerator<Pages[], void, undefined> {
  let batch: Pages[] = [];
  let room = BATCH_PAGES;
  for (const run of runs)
    for (let done = 0; done < run.pages;) {
      const pages = Math.min(room, run.pages - done);
      batch.push({ address: run.address + done * PAGE_BYTES, pages });
      done += pages;
      room -= pages;
      if (room > 0) continue;
      yield batch;
      [batch, room] = [[], BATCH_PAGES];
      await turn();
    }
  if (batch.length > 0) yield batch;
}
