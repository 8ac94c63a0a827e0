/** Sends pages whose content the target lacks, and keeps track of what the target has. */

import { append } from "../../memory/page-runs.ts";
import type { MemoryRun, ProcessMemory } from "../../memory/process-memory.ts";
import { fairTurns } from "../../native/fair-turns.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { PageHasher } from "../../native/page-hash.ts";
import { addressOf } from "../../native/sockets.ts";
import type { CacheIndex } from "../page-cache/cache-index.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { PageLedger } from "./page-ledger.ts";
import { PageWriter } from "./page-writer.ts";
import { spaceOfProcess } from "../../model/address-space.ts";

export const BUFFER_BYTES = 4 * 1024 * 1024;
const BUFFER_PAGES = BUFFER_BYTES / PAGE_BYTES;

/** A buffer whose pages can be hashed in place. */
export class PageBuffer {
  readonly bytes = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  readonly address = addressOf(this.bytes);
  readonly hasher = new PageHasher(this.bytes);
}

/** Returns the name of a process's address space; see SPACE_NAME in page-run.ts. */
export function spaceOf(memory: ProcessMemory): string {
  return spaceOfProcess(memory.innerPid);
}

export class PageCopier {
  readonly sender: ImageSender;
  readonly ledger: PageLedger;
  readonly #cached: CacheIndex | undefined;
  /** Allocated when it is first needed, and then reused. */
  #buffer: PageBuffer | undefined;

  /**
   * @param cached pages in the target's cache since the container's last stay there
   * @param ledger pages that the target has received already
   */
  constructor(sender: ImageSender, cached: CacheIndex | undefined, ledger = new PageLedger()) {
    this.sender = sender;
    this.#cached = cached;
    this.ledger = ledger;
  }

  /**
   * Finds the pages whose content is new to the target and hands them to `writer`. The caller then sends them
   * with `writer.flush(buffer.bytes)`.
   */
  compare(
    buffer: PageBuffer,
    offset: number,
    { space, address, pages }: MemoryRun & { readonly space: string },
    writer: PageWriter,
  ): void {
    const first = address / PAGE_BYTES;
    for (let index = 0; index < pages; index += 1) {
      const at = offset + index * PAGE_BYTES;
      const hash = buffer.hasher.hash(at);
      if (this.ledger.get(space, first + index) === hash) continue;
      this.ledger.set(space, first + index, hash);
      const isCached = this.#cached?.holds(space, first + index, buffer.hasher.digest(at)) === true;
      writer.add(space, address + index * PAGE_BYTES, isCached ? "cached" : "content", at);
    }
  }

  /**
   * Reads pages and sends those whose content the target lacks. Short runs share a buffer. Returns the pages that
   * could not be read, mostly because they no longer exist.
   */
  async send(
    memory: ProcessMemory,
    runs: Iterable<MemoryRun>,
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<MemoryRun[]> {
    const unread: MemoryRun[] = [];
    const buffer = (this.#buffer ??= new PageBuffer());
    const space = spaceOf(memory);
    const turn = fairTurns(signal);
    let used = 0;
    for (const run of runs) {
      for (let done = 0; done < run.pages;) {
        await turn();
        const address = run.address + done * PAGE_BYTES;
        const wanted = Math.min(BUFFER_PAGES - used, run.pages - done);
        const pages = memory.readPages(buffer.bytes, used * PAGE_BYTES, address, wanted);
        if (pages === 0) {
          // This page was unmapped meanwhile. Those after it may still exist.
          append(unread, { address, pages: 1 });
          done += 1;
          continue;
        }
        this.compare(buffer, used * PAGE_BYTES, { space, address, pages }, writer);
        done += pages;
        used += pages;
        if (used === BUFFER_PAGES) {
          await writer.flush(buffer.bytes);
          used = 0;
        }
      }
    }
    await writer.flush(buffer.bytes);
    signal.throwIfAborted();
    return unread;
  }
}
