import { expect, onTestFinished, test, vi } from "vitest";

import { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { pruneImages } from "./pruner.ts";

const HOUR_MS = 3_600_000;

test("an image is removed a day after its last use", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let [unpacked, used] = [
    ["a", "b", "c"],
    ["a", "b"],
  ];
  const store = {
    list: () => Promise.resolve(unpacked),
    prune: (keep: ReadonlySet<string>) => Promise.resolve(void (unpacked = [...keep])),
  };
  using _ = pruneImages(store, () => used.map((digest) => Image.create({ digest })), {
    warn: vi.fn<() => void>(),
  });
  await vi.advanceTimersByTimeAsync(24 * HOUR_MS);
  expect(unpacked).toEqual(["a", "b", "c"]);
  used = ["a"];
  await vi.advanceTimersByTimeAsync(24 * HOUR_MS);
  expect(unpacked).toEqual(["a", "b"]);
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(unpacked).toEqual(["a"]);
});
