import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { TenantLimit } from "./tenant-limit.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  ["a tenant's endless turns keep others waiting for one share", "a", ["a", "a", "b", undefined]],
  ["trusted callers keep their turns", undefined, [undefined, undefined]],
])("%s", async (_, first, expected) => {
  const limit = new TenantLimit(2, 1_000);
  const admitted: unknown[] = [];
  for (const tenant of [...Array.from({ length: 50 }, () => first), "b", undefined]) {
    void limit.take(new AbortController().signal, tenant).then(() => admitted.push(tenant));
    await vi.advanceTimersByTimeAsync(0);
  }
  expect(admitted).toEqual([first, first]);
  for (const ms of [1_000, 100_000]) {
    await vi.advanceTimersByTimeAsync(ms);
    expect(admitted).toEqual(expected);
  }
});

test("a tenant that gives up or finishes has its place back", async () => {
  const [limit, stop, { signal }] = [new TenantLimit(1, 1_000), new AbortController(), new AbortController()];
  const first = await limit.take(signal, "a");
  const second = limit.take(stop.signal, "b");
  await vi.advanceTimersByTimeAsync(1);
  stop.abort(new Error("called off"));
  await expect(second).rejects.toThrow("called off");
  first[Symbol.dispose]();
  for (const tenant of ["b", "a"]) (await limit.take(signal, tenant))[Symbol.dispose]();
  expect(vi.getTimerCount()).toBe(0);
});
