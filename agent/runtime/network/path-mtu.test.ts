import { expect, test } from "vitest";

import { findPathMtu } from "./path-mtu.ts";

test.each([576, 577, 1_280, 1_499, 1_500, 8_999, 9_000])(
  "a path of %i bytes is found exactly",
  async (mtu) => {
    expect(await findPathMtu((bytes) => Promise.resolve(bytes <= mtu), 9_000, 1_500)).toBe(mtu);
  },
);

test("a host that answers nothing gives no result", async () => {
  expect(await findPathMtu(() => Promise.resolve(false), 1_500, 1_500)).toBeUndefined();
});

test("a first probe that is lost by chance does not make the path smaller", async () => {
  let probes = 0;
  expect(await findPathMtu(() => Promise.resolve(probes++ > 0), 1_500, 1_500)).toBe(1_500);
});

test("a size that was found before is confirmed without a search", async () => {
  const tried: number[] = [];
  await findPathMtu((bytes) => Promise.resolve(tried.push(bytes) > 0 && bytes <= 1_400), 1_500, 1_400);
  expect(tried).toEqual([1_500, 576, 1_400, 1_401]);
});
