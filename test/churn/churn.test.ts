import { expect, test } from "vitest";

import { runChurn } from "./run.ts";
import { hadEnoughRounds } from "./summary.ts";

test("the random program finds every byte in place after verified moves", async () => {
  // The second of these three seeds is large enough for held memory, and the third has a slow disk.
  const moves = 9;
  const { seeds, logs } = await runChurn({
    moves,
    firstSeed: 3,
    atOnce: 3,
    without: [],
    verify: true,
    failures: 1,
    slowness: 1,
  });
  expect(
    seeds.filter(({ failure }) => failure !== undefined),
    `the logs are in ${logs}`,
  ).toEqual([]);
  const made = seeds.flatMap((seed) => seed.moves);
  expect(made).toHaveLength(moves);
  expect(made.map(({ mode }) => mode)).toEqual(expect.arrayContaining(["precopy", "checkpoint"]));
  expect(hadEnoughRounds(seeds)).toBe(true);
});
