import { expect, test } from "vitest";

import { stateOf } from "./pagemap-read.ts";

const BITS = { present: 63, swapped: 62, file: 61, guard: 58, exclusive: 56, dirty: 55 };

test.each<[(keyof typeof BITS)[], string]>([
  [[], "none"],
  [["dirty"], "none"],
  [["present", "file"], "none"],
  [["swapped", "guard"], "none"],
  [["present", "exclusive"], "unchanged"],
  [["swapped"], "unchanged"],
  [["present", "exclusive", "dirty"], "written"],
  [["swapped", "dirty"], "written"],
  // This may be the page of zeros, in the place of one that was sent.
  [["present"], "written"],
])("a page with the bits %j is %s", (bits, state) => {
  expect(stateOf(bits.reduce((entry, name) => entry | (1 << (BITS[name] - 32)), 0))).toBe(state);
});
