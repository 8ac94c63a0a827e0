/** Decides when the leader has a snapshot made, and trims the log afterwards. */

import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import type { LogStore } from "./log-store.ts";
import type { Machine } from "./machine.ts";
import type { Replica } from "./replica.ts";
import type { MakeSnapshot } from "./snapshot-making.ts";
import type { SnapshotSaved } from "./snapshots.ts";

export interface SnapshotterOptions {
  readonly make: MakeSnapshot;
  /**
   * Makes a snapshot from the replica in memory. This is for the case that no stored snapshot is usable and
   * the log is incomplete: nobody else has the state then.
   */
  readonly rescue: () => Promise<SnapshotSaved>;
  readonly log: Pick<LogStore, "trimBefore">;
  readonly replica: Pick<Replica, "sequence">;
  /**
   * Number of entries between two snapshots. There may be more if the entries are small compared with the state.
   */
  readonly every: number;
  readonly machine: Pick<Machine, "after">;
  readonly logger: Logger;
}

/**
 * How long a shutdown waits for a snapshot in progress. This suffices for a small state; the snapshot of a
 * large one is given up, and the next leader makes it.
 */
const SETTLE_MS = 3_000;
/**
 * Size in bytes from which a snapshot counts as large, because making it takes seconds of a core. A large one
 * is only made again when the log has grown by the size of the last one. So snapshots take no larger share of
 * the work in a large cluster than in a small one, and the log that a start has to read is not much larger
 * than the snapshot.
 */
const LARGE_BYTES = 8 * 1024 ** 2;

/** Has a snapshot made after a number of entries, and trims the log before the older of the two that are kept. */
export class Snapshotter implements AsyncDisposable {
  readonly #options: SnapshotterOptions;
  readonly #stop = new AbortController();
  #sequence: number;
  #stateHash = "";
  #nextAt: number;
  /** Size of the newest snapshot that was made here, in bytes. */
  #bytes = 0;
  /** Bytes of the log entries since that snapshot, as far as they were passed to `consider`. */
  #grownBytes = 0;
  #saving: Promise<void> | undefined;
  #failure: GodwitError | undefined;

  constructor(options: SnapshotterOptions) {
    this.#options = options;
    this.#sequence = options.replica.sequence;
    this.#nextAt = this.#sequence + options.every;
  }

  /** Sequence of the last entry that a verified snapshot covers. */
  get sequence(): number {
    return this.#sequence;
  }
  /** Hash of the state in that snapshot; empty until this scheduler has made one. */
  get stateHash(): string {
    return this.#stateHash;
  }
  get failure(): GodwitError | undefined {
    return this.#failure;
  }

  /** Starts a snapshot if one is due. Call this after each entry, with its size. */
  consider(bytes: number): void {
    const { replica } = this.#options;
    this.#grownBytes += bytes;
    if (this.#saving !== undefined || this.#stop.signal.aborted || replica.sequence < this.#nextAt) return;
    if (this.#bytes >= LARGE_BYTES && this.#grownBytes < this.#bytes) return;
    this.#saving = this.#save(replica.sequence).finally(() => {
      this.#saving = undefined;
    });
  }

  async settle(): Promise<void> {
    await this.#saving;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.#options.machine.after(SETTLE_MS, () => this.#stop.abort());
    await this.#saving;
    this.#stop.abort();
  }

  async #save(wanted: number): Promise<void> {
    const { every, log, logger, replica } = this.#options;
    const coveredBytes = this.#grownBytes;
    try {
      const { bytes, sequence, stateHash, trimBehind } = await this.#made(wanted);
      this.#sequence = sequence;
      this.#stateHash = stateHash;
      this.#nextAt = sequence + every;
      this.#bytes = bytes;
      this.#grownBytes -= coveredBytes;
      this.#failure = undefined;
      // The entry that the older snapshot covers is kept, so that the snapshot can be checked against it.
      if (trimBehind !== undefined) await log.trimBefore(trimBehind);
      logger.info({ sequence, bytes, trimmedBefore: trimBehind }, "snapshot taken");
    } catch (error) {
      // A missing snapshot only makes the log longer than necessary, so the next attempt may wait.
      this.#nextAt = replica.sequence + Math.max(1, Math.floor(every / 10));
      this.#failure = GodwitError.from(error, "unavailable");
      if (!this.#stop.signal.aborted)
        logger.warn({ err: error }, "cannot take a snapshot; the log is not trimmed");
    }
  }

  async #made(wanted: number): Promise<SnapshotSaved> {
    const { logger, make, rescue } = this.#options;
    try {
      return await make(wanted, this.#stop.signal);
    } catch (error) {
      if (GodwitError.from(error).code !== "corrupt") throw error;
      logger.warn({ err: error }, "no stored snapshot is usable: taking a new one from the leader's memory");
      return rescue();
    }
  }
}
