/** The pager's connection to the agent during a post-copy. */

import { closeSync, readSync, writeSync } from "node:fs";

import { acceptFrom } from "../native/unix-listener.ts";
import type { DumpFiles } from "./dump-files.ts";
import type { DumpPages } from "./dump-pages.ts";
import { encodePageMessages, type PageMessage, PageMessageReader } from "./page-messages.ts";

const piece = Buffer.allocUnsafe(64 * 1024);
/** Largest number of messages in one write. */
const MAX_MESSAGES = 4096;

/**
 * Receives which pages have arrived, and asks for those that threads wait for. An agent that has restarted
 * connects again and is then told which pages are missing.
 */
export class AgentConnection {
  readonly #listener: number;
  readonly #dumps: ReadonlyMap<number, DumpPages>;
  readonly #files: DumpFiles;
  readonly #asked = new Set<string>();
  #agent: number | undefined;
  #reader = new PageMessageReader();

  constructor(listener: number, dumps: ReadonlyMap<number, DumpPages>, files: DumpFiles) {
    this.#listener = listener;
    this.#dumps = dumps;
    this.#files = files;
  }

  /** Descriptors to watch for input. */
  get watched(): readonly number[] {
    return this.#agent === undefined ? [this.#listener] : [this.#listener, this.#agent];
  }

  /** Reads what has arrived on the `ready` descriptors. */
  hear(ready: ReadonlySet<number>): void {
    if (this.#agent !== undefined && ready.has(this.#agent)) this.#read(this.#agent);
    if (!ready.has(this.#listener)) return;
    this.#hangUp();
    this.#agent = acceptFrom(this.#listener);
    this.#reader = new PageMessageReader();
    this.#asked.clear();
    const lacking = [...this.#dumps].flatMap(([pid, dump]) =>
      Array.from(dump.absent(), (run) => ({ pid, ...run })),
    );
    this.#say([...lacking, { pid: 0, address: 0, pages: 0 }]);
  }

  /** Asks the agent for pages. Does not ask again for those that it was asked for before. */
  ask(pid: number, wanted: Iterable<{ readonly address: number; readonly pages: number }>): void {
    if (this.#agent === undefined) return;
    const messages: PageMessage[] = [];
    for (const { address, pages } of wanted) {
      const key = `${pid} ${address}`;
      if (this.#asked.has(key)) continue;
      this.#asked.add(key);
      messages.push({ pid, address, pages });
    }
    if (messages.length > 0) this.#say(messages);
  }

  #read(agent: number): void {
    let bytes = 0;
    try {
      bytes = readSync(agent, piece);
    } catch {
      // The agent is gone; the next one will connect.
    }
    if (bytes === 0) {
      this.#hangUp();
      return;
    }
    for (const { pid, address, pages } of this.#reader.read(piece.subarray(0, bytes))) {
      const dump = this.#dumps.get(pid);
      if (dump === undefined)
        throw new Error(`received pages of process ${pid}, which the dump does not have`);
      this.#files.giveBack(dump.arrive(address, pages));
    }
  }

  #say(messages: readonly PageMessage[]): void {
    if (this.#agent === undefined) return;
    try {
      for (let first = 0; first < messages.length; first += MAX_MESSAGES) {
        const bytes = encodePageMessages(messages.slice(first, first + MAX_MESSAGES));
        for (let written = 0; written < bytes.byteLength;) written += writeSync(this.#agent, bytes, written);
      }
    } catch {
      this.#hangUp();
    }
  }

  #hangUp(): void {
    if (this.#agent !== undefined) closeSync(this.#agent);
    this.#agent = undefined;
  }
}
