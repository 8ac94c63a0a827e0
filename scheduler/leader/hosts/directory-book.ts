/** Keeps the encoded listings of the directory in the order of their changes, and cuts slices from them. Pure. */

import { encoded } from "../../../proto/encoded.ts";
import { DirectoryPage, type DirectoryPosition, Listing } from "../../../proto/gen/godwit/v1/network.ts";

/** Field number and wire type of DirectoryPage.listings. */
const LISTING_TAG = (3 << 3) | 2;
/** A slice stays far below the size of a NATS message, so that it does not hold up the orders behind it. */
const SLICE_BYTES = 256 * 1024;
/** A new edition begins when the outdated changes outnumber the listings by this many. */
const MAX_OUTDATED = 4_096;

interface Change {
  readonly key: string;
  /** Undefined when a later change has replaced it. */
  bytes: Uint8Array | undefined;
}

export class DirectoryBook {
  readonly #leaderEpoch: number;
  #edition = 1;
  /** The change with revision N stands at N - 1. Removals are changes too. */
  #changes: Change[] = [];
  /** The last change of each key. */
  readonly #latest = new Map<string, Change>();
  readonly #removed = new Set<string>();

  constructor(leaderEpoch: number) {
    this.#leaderEpoch = leaderEpoch;
  }

  get position(): DirectoryPosition {
    return { leaderEpoch: this.#leaderEpoch, edition: this.#edition, revision: this.#changes.length };
  }

  note(listing: Listing): void {
    const { item, key } = listing;
    const before = this.#latest.get(key);
    if (before === undefined && item === undefined) return;
    const bytes = encoded(Listing, listing);
    if (before?.bytes !== undefined && Buffer.compare(before.bytes, bytes) === 0) return;
    if (before !== undefined) before.bytes = undefined;
    const change = { key, bytes };
    this.#changes.push(change);
    this.#latest.set(key, change);
    if (item === undefined) this.#removed.add(key);
    else this.#removed.delete(key);
    if (this.#changes.length > 2 * (this.#latest.size - this.#removed.size) + MAX_OUTDATED) this.#compact();
  }

  /** Forgets everything. Nodes replace what they have by what is noted from now on. */
  clear(): void {
    this.#latest.clear();
    this.#compact();
  }

  #compact(): void {
    for (const key of this.#removed) this.#latest.delete(key);
    this.#removed.clear();
    this.#changes = [...this.#latest.values()];
    this.#edition += 1;
  }

  /** Returns the next slice for a node, and the position after it; undefined when the node has everything. */
  sliceAfter(known: DirectoryPosition): { bytes: Uint8Array; position: DirectoryPosition } | undefined {
    const isCurrent = known.leaderEpoch === this.#leaderEpoch && known.edition === this.#edition;
    if (isCurrent && known.revision >= this.#changes.length) return undefined;
    const base = isCurrent ? known.revision : 0;
    const parts: { tag: number; bytes: Uint8Array }[] = [];
    let revision = base;
    for (let size = 0; revision < this.#changes.length && size < SLICE_BYTES; revision += 1) {
      const bytes = this.#changes[revision]?.bytes;
      if (bytes !== undefined) parts.push({ tag: LISTING_TAG, bytes });
      size += bytes?.length ?? 0;
    }
    const position = { ...this.position, revision };
    const last = revision === this.#changes.length;
    return { bytes: encoded(DirectoryPage, { position, base, last, listings: [] }, parts), position };
  }
}
