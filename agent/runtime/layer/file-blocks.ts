/** Remembers large files by the hashes of their blocks, so that only changed blocks are sent again. */

import { DIGEST_WORDS } from "../../native/block-hash.ts";
import type { Segment } from "../../../shared/tar/sparse.ts";

/** Size of the blocks in which large files are compared. */
export const BLOCK_BYTES = 64 * 1024;
/** Size from which a file counts as large. Smaller files are sent whole. */
export const LARGE_FILE_BYTES = 1024 * 1024;

/** Consecutive blocks that are read at once, and the parts of them that have data. */
export interface BlockWindow {
  readonly firstBlock: number;
  readonly parts: readonly Segment[];
}

/** Yields the windows of at most `blocks` blocks in which a file has data, in order. Pure. */
export function* windowsOf(segments: Iterable<Segment>, blocks: number): Generator<BlockWindow> {
  let firstBlock = -1;
  let parts: Segment[] = [];
  for (const segment of segments) {
    const end = segment.offset + segment.length;
    for (let at = segment.offset; at < end;) {
      const block = Math.floor(at / BLOCK_BYTES);
      if (firstBlock < 0 || block >= firstBlock + blocks) {
        if (parts.length > 0) yield { firstBlock, parts };
        firstBlock = block;
        parts = [];
      }
      const length = Math.min(end, (firstBlock + blocks) * BLOCK_BYTES) - at;
      parts.push({ offset: at, length });
      at += length;
    }
  }
  if (parts.length > 0) yield { firstBlock, parts };
}

/** Returns the numbers of the blocks that the parts touch, in order and each once. Pure. */
export function blocksOf(parts: Iterable<Segment>): number[] {
  const blocks: number[] = [];
  for (const { offset, length } of parts) {
    const end = Math.ceil((offset + length) / BLOCK_BYTES);
    for (
      let block = Math.max((blocks.at(-1) ?? -1) + 1, Math.floor(offset / BLOCK_BYTES));
      block < end;
      block += 1
    )
      blocks.push(block);
  }
  return blocks;
}

/** Returns how many bytes of a block lie within the file. */
export const blockLength = (block: number, sizeBytes: number): number =>
  Math.min(BLOCK_BYTES, sizeBytes - block * BLOCK_BYTES);

/** Hashes of the blocks of a file that have data. All other blocks are holes. Pure. */
export class FileBlocks {
  readonly #numbers: number[];
  #words: Uint32Array;

  /** Allocates the hashes of these blocks, which are in ascending order. An all-zero hash matches no content. */
  constructor(numbers: number[] = []) {
    this.#numbers = numbers;
    this.#words = new Uint32Array(numbers.length * DIGEST_WORDS);
  }

  get count(): number {
    return this.#numbers.length;
  }

  /** Sets the hashes of consecutive blocks, starting at `index` in the list of blocks that have data. */
  setAt(index: number, digests: Uint32Array): void {
    this.#words.set(digests, index * DIGEST_WORDS);
  }

  /** Adds the hash of a block. Blocks must be added in ascending order. */
  push(block: number, digest: ArrayLike<number>): void {
    const at = this.#numbers.length * DIGEST_WORDS;
    if (at === this.#words.length) {
      const larger = new Uint32Array(2 * at || DIGEST_WORDS);
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words.set(digest, at);
    this.#numbers.push(block);
  }

  /**
   * Copies from `other` the hashes of the blocks that both have, or only of those with a 1 in `chosen`. Returns the
   * indexes of this object's remaining blocks.
   */
  takeFrom(other: FileBlocks, chosen?: Uint8Array): number[] {
    const remaining: number[] = [];
    for (let index = 0, from = 0; index < this.#numbers.length; index += 1) {
      const block = this.#numbers[index] as number;
      while ((other.#numbers[from] ?? Infinity) < block) from += 1;
      if (other.#numbers[from] !== block || (chosen !== undefined && chosen[block] !== 1))
        remaining.push(index);
      else
        for (let word = 0; word < DIGEST_WORDS; word += 1)
          this.#words[index * DIGEST_WORDS + word] = other.#words[from * DIGEST_WORDS + word] as number;
    }
    return remaining;
  }

  /** Returns what must be sent to bring a copy from this state of the file to the state `after`. */
  compare(after: FileBlocks): BlockChange {
    const changed: number[] = [];
    const emptied: number[] = [];
    let old = 0;
    for (const [index, block] of after.#numbers.entries()) {
      for (; (this.#numbers[old] ?? Infinity) < block; old += 1) emptied.push(this.#numbers[old] as number);
      const known = this.#numbers[old] === block;
      if (!known || !this.#equals(old, after, index)) changed.push(block);
      if (known) old += 1;
    }
    for (; old < this.#numbers.length; old += 1) emptied.push(this.#numbers[old] as number);
    return { changed, emptied };
  }

  #equals(index: number, other: FileBlocks, otherIndex: number): boolean {
    for (let word = 0; word < DIGEST_WORDS; word += 1) {
      const [at, otherAt] = [index * DIGEST_WORDS + word, otherIndex * DIGEST_WORDS + word];
      if (this.#words[at] !== other.#words[otherAt]) return false;
    }
    return true;
  }
}

export interface BlockChange {
  /** Numbers of the blocks with other content, in ascending order. */
  readonly changed: readonly number[];
  /** Numbers of the blocks that had content and are now holes or behind the end of the file. */
  readonly emptied: readonly number[];
}

/**
 * Largest number of hashes that are kept, enough for 256 GiB of files. Files beyond it are sent whole when
 * they change.
 */
const MAX_BLOCKS = 4 * 1024 * 1024;

/** Remembers the large files of a tree, by path, as they were last sent to its copy. */
export class SentBlocks {
  readonly #files = new Map<string, FileBlocks>();
  #blocks = 0;

  /** Number of remembered hashes. */
  get count(): number {
    return this.#blocks;
  }

  /** Returns a copy that changes independently from now on. */
  fork(): SentBlocks {
    const fork = new SentBlocks();
    for (const [path, blocks] of this.#files) fork.#files.set(path, blocks);
    fork.#blocks = this.#blocks;
    return fork;
  }

  set(path: string, blocks: FileBlocks): void {
    this.delete(path);
    if (this.#blocks + blocks.count > MAX_BLOCKS) return;
    this.#files.set(path, blocks);
    this.#blocks += blocks.count;
  }

  get(path: string): FileBlocks | undefined {
    return this.#files.get(path);
  }

  delete(path: string): void {
    this.#blocks -= this.#files.get(path)?.count ?? 0;
    this.#files.delete(path);
  }
}
