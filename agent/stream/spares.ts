/**
 * Keeps large buffers for the next move, until V8's next full collection. With new ones for each move, a drain would cause
 * such a collection at every other container.
 */
export class Spares<T extends object> {
  readonly #make: () => T;
  readonly #idle: WeakRef<T>[] = [];

  constructor(make: () => T) {
    this.#make = make;
  }

  take(): T {
    while (this.#idle.length > 0) {
      const spare = this.#idle.pop()?.deref();
      if (spare !== undefined) return spare;
    }
    return this.#make();
  }

  /** Nothing may use `spare` afterwards, not even another thread. */
  giveBack(spare: T): void {
    this.#idle.push(new WeakRef(spare));
  }
}
