/** A set of a device's blocks. Pure. */

export const BLOCK_BYTES = 4096;
const GROUP_BLOCKS = 256;

export interface Run {
  readonly offset: number;
  readonly length: number;
}

export class BlockSet {
  /** Each group of blocks has a bit mask. */
  readonly #groups = new Map<number, bigint>();

  get isEmpty(): boolean {
    return this.#groups.size === 0;
  }

  /** Adds the blocks that have any of these bytes. */
  add(offset: number, length: number): void {
    const end = Math.ceil((offset + length) / BLOCK_BYTES);
    for (let block = Math.floor(offset / BLOCK_BYTES); block < end;) {
      const [group, first] = [Math.floor(block / GROUP_BLOCKS), block % GROUP_BLOCKS];
      const count = Math.min(end - block, GROUP_BLOCKS - first);
      this.#groups.set(
        group,
        (this.#groups.get(group) ?? 0n) | (((1n << BigInt(count)) - 1n) << BigInt(first)),
      );
      block += count;
    }
  }

  /** Yields the blocks in order, and removes each before it does. Blocks that are added meanwhile may stay for the next call. */
  *take(): Generator<Run> {
    for (const group of [...this.#groups.keys()].sort((a, b) => a - b)) {
      const bits = (this.#groups.get(group) ?? 0n).toString(2);
      this.#groups.delete(group);
      for (const { 0: ones, index } of [...bits.matchAll(/1+/g)].reverse())
        yield {
          offset: (group * GROUP_BLOCKS + bits.length - index - ones.length) * BLOCK_BYTES,
          length: ones.length * BLOCK_BYTES,
        };
    }
  }
}
