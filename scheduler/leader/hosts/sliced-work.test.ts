import { expect, test } from "vitest";
import { SlicedWork } from "./sliced-work.ts";

/** A clock that advances with the work, and an event loop whose turns the test ends. */
class FakeLoop {
  nowMs = 0;
  #soon: (() => void)[] = [];

  monotonicMs(): number {
    return this.nowMs;
  }
  soon(run: () => void): Disposable {
    this.#soon.push(run);
    return { [Symbol.dispose]: () => void (this.#soon = this.#soon.filter((one) => one !== run)) };
  }
  /** Ends a turn of the event loop. Returns false when nothing was left to do. */
  end(): boolean {
    const all = this.#soon.splice(0);
    for (const run of all) run();
    return all.length > 0;
  }
}

const begin = (eachMs: number): { turns: FakeLoop; done: number[]; work: SlicedWork<number> } => {
  const turns = new FakeLoop();
  const done: number[] = [];
  const work = new SlicedWork<number>(turns, (item) => {
    done.push(item);
    turns.nowMs += eachMs;
  });
  return { turns, done, work };
};

test("items that arrive one by one are handled at once", () => {
  const { done, turns, work } = begin(4);
  for (let item = 1; item <= 20; item += 1) {
    expect(work.add(item)).toBe(true);
    expect(done.at(-1)).toBe(item);
    while (turns.end());
  }
});

test("items that arrive together are handled in order, over several turns of the event loop", () => {
  const { done, turns, work } = begin(4);
  const items = Array.from({ length: 10 }, (_, at) => at);
  for (const item of items) work.add(item);
  expect(done).toEqual([0, 1, 2]);
  expect(work.lateMs).toBe(0);
  turns.nowMs += 100;
  expect(work.lateMs).toBe(100);
  turns.end();
  expect(done).toEqual([0, 1, 2, 3, 4, 5]);
  // Work that arrives in the meantime waits behind the rest.
  work.add(10);
  expect(done).toEqual([0, 1, 2, 3, 4, 5]);
  let count = 0;
  while (turns.end()) count += 1;
  expect(done).toEqual([...items, 10]);
  expect(count).toBeLessThan(5);
  expect(work.lateMs).toBe(0);
});

test("items beyond the queue's limit are refused, and none are handled after disposal", () => {
  const { done, turns, work } = begin(100);
  expect(work.add(0)).toBe(true);
  let left = 0;
  for (let item = 1; item <= 20_005; item += 1) if (!work.add(item)) left += 1;
  expect(left).toBe(5);
  work[Symbol.dispose]();
  expect(turns.end()).toBe(false);
  expect(done).toEqual([0]);
});
