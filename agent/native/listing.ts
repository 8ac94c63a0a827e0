/** Lists fields of kernel structures for a process's threads or open files, or for this thread's network namespace's TCP sockets. agent/c/kernel/listing.h explains the paths. */

import { bulkFunction } from "./bulk-library.ts";

const load = bulkFunction("int godwit_load_listing(int listed, const uint8_t *paths, int words)");
const list = bulkFunction(
  "long godwit_list(int listed, int program, int words, int pid, void *into, long room)",
);
const findLandlock = bulkFunction("int godwit_find_landlock(int program, int words)");

const LISTED = { threads: 0, files: 1, sockets: 3 } as const;

export class Listing {
  readonly #listed: number;
  readonly #paths: readonly string[];
  #loaded: number | undefined;
  #room = new BigUint64Array(1024);

  /** @param paths the first must name a field whose value is unique to each row */
  constructor(listed: keyof typeof LISTED, paths: readonly string[]) {
    this.#listed = LISTED[listed];
    this.#paths = paths;
  }

  /** Loading takes some ten milliseconds, once. The descriptor stays open. */
  get #program(): number {
    return (this.#loaded ??= load.now(
      this.#listed,
      Buffer.from(`${this.#paths.join("\0")}\0`),
      this.#paths.length,
    ));
  }

  /** This is false on a kernel without BPF and BTF. */
  get isAvailable(): boolean {
    return this.#program >= 0;
  }

  /** Returns all rows one after the other, which are valid until the next call. A process that has ended has none. */
  words(pid = 0): BigUint64Array {
    while (this.isAvailable) {
      const count = list.now(
        this.#listed,
        this.#program,
        this.#paths.length,
        pid,
        this.#room,
        this.#room.length,
      );
      if (count < 0) throw new Error(`the kernel does not list process ${pid}`);
      if (count <= this.#room.length) return this.#room.subarray(0, count);
      this.#room = new BigUint64Array(2 * count);
    }
    return new BigUint64Array(0);
  }

  rows(pid: number): BigUint64Array[] {
    const [words, { length }] = [this.words(pid).slice(), this.#paths];
    return Array.from({ length: words.length / length }, (_, row) =>
      words.subarray(row * length, (row + 1) * length),
    );
  }

  /** Returns the index of Landlock's word in a thread's row, or 0 on a kernel without Landlock. */
  findLandlock(): number {
    const word = findLandlock.now(this.#program, this.#paths.length);
    if (word < 0) throw new Error("cannot start a thread");
    return word;
  }
}
