import { expect, test } from "vitest";

import { withCrowd } from "./crowd-size.ts";

const SMALL = { memoryBytes: 1e6, processes: 4, threads: 40, connections: 200, descriptors: 220 };

test("a container without a crowd keeps its size", () => {
  expect(withCrowd(SMALL, 3)).toEqual(SMALL);
});

test("siblings, and many threads and connections, count in part", () => {
  const large = { ...SMALL, processes: 100, threads: 1164, connections: 5250, descriptors: 5300 };
  expect(withCrowd(large, 98)).toEqual({
    ...SMALL,
    processes: 17,
    threads: 414,
    connections: 850,
    descriptors: 900,
  });
});
