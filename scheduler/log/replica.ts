/** One copy of the cluster's state, built from the log entry by entry. */

import { createHash } from "node:crypto";
import { GodwitError } from "../../shared/error.ts";
import { LogEntry, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { applyEntry } from "../state/apply.ts";
import { emptyCluster, replaceCluster, type Cluster } from "../state/cluster.ts";
import { canonicalPieces } from "../state/hash.ts";
import type { Outcome } from "../state/rejection.ts";
import type { StoredEntry } from "./log-store.ts";

export const sha256 = (bytes: Uint8Array): Buffer => createHash("sha256").update(bytes).digest();

export const stateHash = (
  cluster: Cluster,
  pieces: Iterable<Uint8Array> = canonicalPieces(cluster),
): string => {
  const hash = createHash("sha256");
  for (const piece of pieces) hash.update(piece);
  return hash.digest("hex");
};

export interface Applied {
  readonly sequence: number;
  readonly entry: LogEntry;
  readonly outcomes: readonly Outcome[];
  /** Size of the entry in the log, in bytes. */
  readonly bytes: number;
}

export interface ReplicaStart {
  readonly cluster: Cluster;
  readonly sequence: number;
  /** SHA-256 of the entry with that sequence. */
  readonly chainHash: Buffer;
}

/** A copy of the state that follows the log. Each entry is checked against the hash of the one before. */
export class Replica {
  readonly cluster: Cluster;
  #sequence: number;
  #chainHash: Buffer;
  #lastAtMs = 0;
  #hash: { readonly sequence: number; readonly value: string } | undefined;

  constructor(start: ReplicaStart = { cluster: emptyCluster(), sequence: 0, chainHash: Buffer.alloc(0) }) {
    this.cluster = start.cluster;
    this.#sequence = start.sequence;
    this.#chainHash = start.chainHash;
  }

  /**
   * Replaces the state with that of a snapshot. The cluster object stays the same, so those who hold it see
   * the new state.
   */
  restart(start: ReplicaStart): void {
    replaceCluster(this.cluster, start.cluster);
    this.#sequence = start.sequence;
    this.#chainHash = start.chainHash;
    this.#hash = undefined;
  }

  get sequence(): number {
    return this.#sequence;
  }
  /** The hash that the next entry must carry as `prevHash`. */
  get chainHash(): Buffer {
    return this.#chainHash;
  }
  get lastAtMs(): number {
    return this.#lastAtMs;
  }
  /**
   * Returns the hash of the state. Its cost grows with the state, so it is computed on request and cached
   * until the next entry.
   */
  hash(): string {
    if (this.#hash?.sequence !== this.#sequence)
      this.#hash = { sequence: this.#sequence, value: stateHash(this.cluster) };
    return this.#hash.value;
  }

  /**
   * Applies the next entry.
   * @throws GodwitError `corrupt` when the entry does not follow from this replica's state, which is then unchanged
   */
  apply(stored: StoredEntry, seen?: (command: Command) => void): Applied {
    const { sequence, bytes } = stored;
    if (sequence !== this.#sequence + 1)
      throw new GodwitError(
        "corrupt",
        `the log continues with entry ${sequence} instead of ${this.#sequence + 1}`,
      );
    let entry: LogEntry;
    try {
      entry = LogEntry.decode(bytes);
    } catch (error) {
      throw new GodwitError("corrupt", `entry ${sequence} of the log cannot be read`, { cause: error });
    }
    if (!entry.prevHash.equals(this.#chainHash))
      throw new GodwitError(
        "corrupt",
        `the log's hash chain breaks at entry ${sequence}: it or the previous entry was changed; restore the log from a good replica`,
      );
    const outcomes = applyEntry(this.cluster, entry, sequence, seen);
    this.#sequence = sequence;
    this.#chainHash = sha256(bytes);
    this.#lastAtMs = Math.max(this.#lastAtMs, entry.atMs);
    return { sequence, entry, outcomes, bytes: bytes.length };
  }
}
