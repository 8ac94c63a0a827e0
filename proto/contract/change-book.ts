/**
 * Records which items changed at which number (of a report or a revision), so that a receiver is only sent
 * what it does not know yet. A receiver that knows everything up to a number is sent the present state of all
 * items that changed since. It may already know some of them, so nothing depends on the messages in between.
 * Pure.
 */

/** Largest number of unconfirmed changes. Beyond it, everything is sent again. */
const MAX_UNCONFIRMED = 4_096;

export class ChangeBook {
  readonly #prints = new Map<string, string>();
  /** The number at which each key was last changed or removed, in ascending order. */
  readonly #recent = new Map<string, number>();
  #floor: number;

  /**
   * @param floor The earliest number from which changes are tracked. A receiver that is further behind must be sent
   * everything.
   */
  constructor(floor = 0) {
    this.#floor = floor;
  }

  get size(): number {
    return this.#prints.size;
  }
  has(key: string): boolean {
    return this.#prints.has(key);
  }
  keys(): IterableIterator<string> {
    return this.#prints.keys();
  }

  /**
   * Records an item.
   * @param print A fingerprint that is equal if and only if the item is equal.
   * @returns True if the item is new or has changed.
   */
  put(key: string, print: string, at: number): boolean {
    if (this.#prints.get(key) === print) return false;
    this.#prints.set(key, print);
    this.#note(key, at);
    return true;
  }
  /** Returns true if the item existed. */
  remove(key: string, at: number): boolean {
    if (!this.#prints.delete(key)) return false;
    this.#note(key, at);
    return true;
  }
  #note(key: string, at: number): void {
    this.#recent.delete(key);
    this.#recent.set(key, at);
    if (this.#recent.size <= this.#prints.size + MAX_UNCONFIRMED) return;
    this.#recent.clear();
    this.#floor = at;
  }

  /**
   * Returns the keys that changed or were removed since `base`. Undefined means that the book does not reach
   * back that far.
   */
  since(base: number): string[] | undefined {
    if (base < this.#floor) return undefined;
    const keys: string[] = [];
    for (const [key, at] of this.#recent) if (at > base) keys.push(key);
    return keys;
  }

  /** Discards changes up to this number, because nobody will ask for them again. */
  settle(upTo: number): void {
    this.#floor = Math.max(this.#floor, upTo);
    for (const [key, at] of this.#recent) {
      if (at > upTo) return;
      this.#recent.delete(key);
    }
  }
}

/**
 * Returns the changed keys of several books. Undefined means that at least one of them does not reach back
 * that far.
 */
export function changedSince<K extends string>(
  books: Readonly<Record<K, ChangeBook>>,
  base: number,
): Record<K, string[]> | undefined {
  const changed = {} as Record<K, string[]>;
  for (const name in books) {
    const keys = books[name].since(base);
    if (keys === undefined) return undefined;
    changed[name] = keys;
  }
  return changed;
}

export function settleAll(books: Readonly<Record<string, ChangeBook>>, upTo: number): void {
  for (const book of Object.values(books)) book.settle(upTo);
}
