/**
 * Held memory: pages kept after a container moved away, so that a move back sends less. They are kept for a limited
 * time and up to a limited size, in a folder that only root can enter, encrypted with keys that exist only in
 * this process. An agent that starts could not read what is there, and deletes it.
 */

import { mkdir } from "node:fs/promises";

import type { Logger } from "pino";

import { unmountAndRemove } from "../../native/remove-tree.ts";
import type { HeldPages } from "./held-pages.ts";
import { ASSUMED_RATES, isWorthReading, isWorthRecording, learnt } from "./disk-rates.ts";
import { Recording } from "./recording.ts";

/** Disk space that held memory may take in all. */
const LIMIT_BYTES = 4 * 1024 ** 3;
/** How long pages are kept after the container has left. */
const AGE_MS = 600_000;

export interface HeldMemoryOptions {
  readonly folder: string;
  readonly logger: Logger;
  readonly limitBytes?: number;
  readonly ageMs?: number;
}

interface Entry {
  readonly memory: HeldPages;
  readonly expiry: NodeJS.Timeout;
  lent: boolean;
  /** Whether to remove the entry as soon as no move uses it. */
  over: boolean;
}

/** Held pages that a move is using. They are kept until it disposes of this. */
export interface Loan extends AsyncDisposable {
  readonly memory: HeldPages;
  /** Marks the pages as no longer needed: the container has come back with all of its memory. */
  settle(): void;
}

export class HeldMemory implements AsyncDisposable {
  readonly #folder: string;
  readonly #logger: Logger;
  readonly #limitBytes: number;
  readonly #ageMs: number;
  /** Entries by the container's id, the oldest first. */
  readonly #entries = new Map<string, Entry>();
  #rates = ASSUMED_RATES;
  #recordings = 0;
  #closed = false;

  private constructor({ folder, logger, limitBytes, ageMs }: HeldMemoryOptions) {
    this.#folder = folder;
    this.#logger = logger;
    this.#limitBytes = limitBytes ?? LIMIT_BYTES;
    this.#ageMs = ageMs ?? AGE_MS;
  }

  static async open(options: HeldMemoryOptions): Promise<HeldMemory> {
    await unmountAndRemove(options.folder);
    await mkdir(options.folder, { recursive: true, mode: 0o700 });
    return new HeldMemory(options);
  }

  /** Whether a move back over a link of this rate would gain from a recording. */
  isWorthRecording(linkBytesPerSecond: number): boolean {
    return isWorthRecording(this.#rates, linkBytesPerSecond);
  }

  /** Begins to record the pages of a container that is about to move away. */
  record(containerId: string): Recording {
    this.#recordings += 1;
    return new Recording({
      containerId,
      path: `${this.#folder}/${containerId}-${this.#recordings}.pages`,
      limitBytes: this.#limitBytes,
      logger: this.#logger,
    });
  }

  /** Keeps what was recorded, as the container has left. Does not wait for the disk. */
  keep(recording: Recording): void {
    void (async () => {
      try {
        await using _ = recording;
        const memory = await recording.memory();
        if (memory === undefined) return;
        this.#rates = { ...this.#rates, writing: learnt(this.#rates.writing, recording.writing) };
        if (!this.#closed) await this.#add(memory);
      } catch (error) {
        this.#logger.error({ err: error }, "could not hold the memory of a container that moved away");
      }
    })();
  }

  /** Discards what was recorded, as the container has not left. Does not wait for the disk. */
  drop(recording: Recording): void {
    recording[Symbol.asyncDispose]().catch((error: unknown) => {
      this.#logger.error({ err: error }, "could not delete the recorded memory of a container");
    });
  }

  /** Adds an entry, and removes the oldest ones if there is not enough room for all. */
  async #add(memory: HeldPages): Promise<void> {
    const id = memory.containerId;
    await this.forget(id);
    for (const [older] of this.#entries) {
      if (this.#bytes + memory.sizeBytes <= this.#limitBytes) break;
      await this.forget(older);
    }
    const expiry = setTimeout(() => this.#forgetLater(id), this.#ageMs);
    expiry.unref();
    this.#entries.set(id, { memory, expiry, lent: false, over: false });
    this.#logger.info(
      { container: id, bytes: memory.sizeBytes },
      "holding the memory of a container that moved away",
    );
  }

  get #bytes(): number {
    return this.#entries.values().reduce((sum, { memory }) => sum + memory.sizeBytes, 0);
  }

  /**
   * Returns the held pages for a move that brings the container back, or undefined if there are none. Where the
   * link is faster than they could be read, they are removed instead.
   */
  lend(containerId: string, linkBytesPerSecond = 0): Loan | undefined {
    const entry = this.#entries.get(containerId);
    if (entry === undefined || entry.lent) return undefined;
    if (!isWorthReading(this.#rates, linkBytesPerSecond)) {
      this.#forgetLater(containerId);
      return undefined;
    }
    entry.lent = true;
    return {
      memory: entry.memory,
      settle: () => {
        entry.over = true;
      },
      [Symbol.asyncDispose]: async () => {
        entry.lent = false;
        this.#rates = { ...this.#rates, reading: learnt(this.#rates.reading, entry.memory.reading) };
        if (entry.over || entry.memory.isDamaged) await this.#remove(containerId, entry);
      },
    };
  }

  /** Removes a container's pages, at once or as soon as the move that uses them is over. */
  async forget(containerId: string): Promise<void> {
    const entry = this.#entries.get(containerId);
    if (entry === undefined) return;
    entry.over = true;
    if (!entry.lent) await this.#remove(containerId, entry);
  }

  #forgetLater(container: string): void {
    this.forget(container).catch((error: unknown) => {
      this.#logger.error({ err: error, container }, "could not delete the held memory of a container");
    });
  }

  async #remove(containerId: string, entry: Entry): Promise<void> {
    clearTimeout(entry.expiry);
    if (this.#entries.get(containerId) === entry) this.#entries.delete(containerId);
    await entry.memory.remove();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    for (const { expiry } of this.#entries.values()) clearTimeout(expiry);
    this.#entries.clear();
    await unmountAndRemove(this.#folder);
  }
}
