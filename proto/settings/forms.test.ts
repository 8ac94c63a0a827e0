import { expect, test } from "vitest";

import { inSeconds } from "./forms.ts";
import type { KeyReader } from "./key.ts";

test.each([
  // An optional field must stay absent without its key, as it does without its flag.
  [undefined, undefined],
  [0, 0],
  [1_500, 2],
])("a key with %s ms gives a setting of %s s", (ms, seconds) => {
  const map: Partial<KeyReader> = { durationMs: () => ms };
  expect(inSeconds("--warm-up <duration>", "").key?.read(map as KeyReader)).toBe(seconds);
});
