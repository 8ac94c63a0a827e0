/**
 * Lists the pages that a host holds of a container that moved away: by address space and page number,
 * the hash of the content and its slot in the sealed pages. Pure.
 */

import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS, isDigest } from "../../native/block-hash.ts";

/** The pages of each 2 MiB block share their arrays. */
const BLOCK_PAGES = 512;
const DIGEST_BYTES = 4 * DIGEST_WORDS;
const HEAD_BYTES = 8;
/** Limits an index to about 160 MB of memory. It gets that large only if hardly any two pages are neighbours. */
const MAX_BLOCKS = 16_384;

interface Block {
  readonly digests: Uint32Array;
  readonly slots: Uint32Array;
}

/** Consecutive pages of one address space. `first` is the number of the first page: its virtual address / 4096. */
export interface HeldRun {
  readonly space: string;
  readonly first: number;
  readonly pages: number;
}

/**
 * A page counts as held only if all 128 bits of its hash are equal. Two pages of a container do not have
 * equal hashes by accident, but XXH3 does not stop a program that constructs two such pages. That does no
 * harm: only pages of one container at the same address are compared, so the program could only damage the
 * memory of its own container, which it can write to anyway.
 */
export class HeldIndex {
  readonly #spaces = new Map<string, Map<number, Block>>();
  #blocks = 0;

  get isEmpty(): boolean {
    return this.#blocks === 0;
  }

  /**
   * Adds a page. Replaces what an earlier call has set for the same page.
   *
   * @param at index in `digests` of the first of its four words
   * @param slot number of the page in the file
   */
  set(space: string, page: number, digests: Uint32Array, at: number, slot: number): void {
    const block = this.#block(space, Math.floor(page / BLOCK_PAGES));
    if (block === undefined) return;
    const index = page % BLOCK_PAGES;
    block.digests.set(digests.subarray(at, at + DIGEST_WORDS), index * DIGEST_WORDS);
    block.slots[index] = slot;
  }

  #block(space: string, number: number): Block | undefined {
    let blocks = this.#spaces.get(space);
    const known = blocks?.get(number);
    if (known !== undefined) return known;
    if (this.#blocks >= MAX_BLOCKS) return undefined;
    if (blocks === undefined) this.#spaces.set(space, (blocks = new Map()));
    const made = {
      digests: new Uint32Array(BLOCK_PAGES * DIGEST_WORDS),
      slots: new Uint32Array(BLOCK_PAGES),
    };
    blocks.set(number, made);
    this.#blocks += 1;
    return made;
  }

  /** @param at index in `digests` of the first word of the page's digest */
  holds(space: string, page: number, digests: Uint32Array, at: number): boolean {
    const held = this.#spaces.get(space)?.get(Math.floor(page / BLOCK_PAGES))?.digests;
    if (held === undefined) return false;
    const from = (page % BLOCK_PAGES) * DIGEST_WORDS;
    for (let word = 0; word < DIGEST_WORDS; word += 1)
      if (held[from + word] !== digests[at + word]) return false;
    return true;
  }

  /** Returns the number of the page in the file, or undefined if the page is not held. */
  slot(space: string, page: number): number | undefined {
    const block = this.#spaces.get(space)?.get(Math.floor(page / BLOCK_PAGES));
    const index = page % BLOCK_PAGES;
    return block !== undefined && isHeld(block, index) ? block.slots[index] : undefined;
  }

  *runs(): Generator<HeldRun> {
    for (const [space, blocks] of this.#spaces) {
      for (const [number, block] of blocks) {
        for (let index = 0; index < BLOCK_PAGES; index += 1) {
          const from = index;
          while (index < BLOCK_PAGES && isHeld(block, index)) index += 1;
          if (index > from) yield { space, first: number * BLOCK_PAGES + from, pages: index - from };
        }
      }
    }
  }

  /** Returns the body of a HELD_PAGES record for one of `runs`. */
  encode({ space, first, pages }: HeldRun): Buffer {
    const body = Buffer.alloc(HEAD_BYTES + pages * DIGEST_BYTES);
    body.writeBigUInt64LE(BigInt(first * PAGE_BYTES), 0);
    const digests = this.#spaces.get(space)?.get(Math.floor(first / BLOCK_PAGES))?.digests;
    const from = (first % BLOCK_PAGES) * DIGEST_WORDS;
    for (let word = 0; word < pages * DIGEST_WORDS; word += 1)
      body.writeUInt32LE(digests?.[from + word] ?? 0, HEAD_BYTES + word * 4);
    return body;
  }

  /** Adds the pages of a body that `encode` has made. Returns false if it is malformed. */
  decode(space: string, body: Buffer): boolean {
    const pages = (body.byteLength - HEAD_BYTES) / DIGEST_BYTES;
    if (!Number.isInteger(pages) || pages < 1 || pages > BLOCK_PAGES) return false;
    const first = Number(body.readBigUInt64LE(0)) / PAGE_BYTES;
    if (!Number.isInteger(first) || first + pages > Number.MAX_SAFE_INTEGER / PAGE_BYTES) return false;
    const digest = new Uint32Array(DIGEST_WORDS);
    for (let page = 0; page < pages; page += 1) {
      for (let word = 0; word < DIGEST_WORDS; word += 1)
        digest[word] = body.readUInt32LE(HEAD_BYTES + page * DIGEST_BYTES + word * 4);
      this.set(space, first + page, digest, 0, 0);
    }
    return true;
  }
}

const isHeld = ({ digests }: Block, index: number): boolean => isDigest(digests, index * DIGEST_WORDS);
