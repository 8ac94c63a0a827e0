import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { RepositoryTurns } from "./turns.ts";

const NEVER = new AbortController().signal;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a task that has waited for an hour is refused and never runs, while the running one goes on", async () => {
  const turns = new RepositoryTurns();
  const long = Promise.withResolvers<string>();
  const first = turns.run(NEVER, () => long.promise);
  const task = vi.fn<() => Promise<void>>();
  const second = turns.run(NEVER, task).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(59 * 60_000);
  expect(turns.notices()).toEqual(["waiting: the backup repository has 2 earlier jobs"]);
  const third = turns.run(NEVER, () => Promise.resolve("third"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await second).toMatchObject({ code: "refused", message: expect.stringContaining("60 minutes") });
  long.resolve("first");
  expect(await Promise.all([first, third])).toEqual(["first", "third"]);
  expect(task).not.toHaveBeenCalled();
  expect(turns.notices()).toEqual([]);
});

test("a task whose caller has left gives up its place, and a failed one gives up its turn", async () => {
  const turns = new RepositoryTurns();
  const long = Promise.withResolvers<void>();
  const first = turns.run(NEVER, () => long.promise);
  const leaving = new AbortController();
  const second = turns.run(leaving.signal, () => Promise.resolve());
  leaving.abort(new Error("left"));
  await expect(second).rejects.toThrow("left");
  expect(turns.notices()).toEqual(["waiting: the backup repository has 1 earlier job"]);
  long.reject(new Error("failed"));
  await expect(first).rejects.toThrow("failed");
  expect(await turns.run(NEVER, () => Promise.resolve("next"))).toBe("next");
});
