import { expect, test } from "vitest";

import { imageOf } from "./image-entries.ts";
import { parentsIn, unsharedRanges } from "./shared-mappings.ts";

const range = (start: number, end: number) => ({ start, end });

test("a mapping is shared between parent and child, but not between siblings or when it has grown", () => {
  const tree = imageOf(0x5027_3030, [
    Uint8Array.of(8, 1, 16, 0),
    Uint8Array.of(8, 2, 16, 1),
    Uint8Array.of(8, 3, 16, 1),
  ]);
  const ranges = new Map([
    [1, [range(10, 20), range(30, 40)]],
    [2, [range(10, 20), range(30, 45), range(50, 60)]],
    [3, [range(10, 25), range(50, 60)]],
  ]);
  expect([...unsharedRanges(ranges, parentsIn(tree))]).toEqual([
    [1, [range(30, 40)]],
    [2, [range(30, 45), range(50, 60)]],
    [3, [range(10, 25), range(50, 60)]],
  ]);
});
