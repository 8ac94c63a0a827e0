/**
 * Does work as it arrives, for a limited time in each turn of the event loop, and the rest in the
 * turns that follow. Thousands of messages at once would otherwise hold up everything that came with
 * them, such as answers of the log.
 */

import type { Machine } from "../../log/machine.ts";

/** Time for this work in each turn of the event loop. */
const SLICE_MS = 10;
/** Largest number of items that wait. Further ones are dropped: their senders ask again. */
const MAX_WAITING = 20_000;

export class SlicedWork<T> implements Disposable {
  readonly #machine: Pick<Machine, "monotonicMs" | "soon">;
  readonly #work: (item: T) => void;
  readonly #waiting: { readonly item: T; readonly sinceMs: number }[] = [];
  /** When the first work of this turn began; undefined while there was none. */
  #beganMs: number | undefined;
  #nextTurn: Disposable | undefined;

  constructor(machine: Pick<Machine, "monotonicMs" | "soon">, work: (item: T) => void) {
    this.#machine = machine;
    this.#work = work;
  }

  get size(): number {
    return this.#waiting.length;
  }
  /** How long the oldest waiting item has waited, in milliseconds. */
  get lateMs(): number {
    const [oldest] = this.#waiting;
    return oldest === undefined ? 0 : this.#machine.monotonicMs() - oldest.sinceMs;
  }

  /** Does the work now or later. Returns false when the item is dropped because too many wait. */
  add(item: T): boolean {
    if (this.size === 0 && this.#hasTime()) this.#work(item);
    else if (this.size < MAX_WAITING) this.#waiting.push({ item, sinceMs: this.#machine.monotonicMs() });
    else return false;
    return true;
  }

  [Symbol.dispose](): void {
    this.#nextTurn?.[Symbol.dispose]();
    this.#waiting.length = 0;
  }

  #hasTime(): boolean {
    const nowIs = this.#machine.monotonicMs();
    this.#beganMs ??= nowIs;
    this.#nextTurn ??= this.#machine.soon(() => this.#goOn());
    return nowIs - this.#beganMs < SLICE_MS;
  }

  #goOn(): void {
    this.#nextTurn = undefined;
    this.#beganMs = undefined;
    let done = 0;
    for (const { item } of this.#waiting) {
      if (!this.#hasTime()) break;
      this.#work(item);
      done += 1;
    }
    // Finished items are removed together, because each shift() would move all the others.
    this.#waiting.splice(0, done);
  }
}
