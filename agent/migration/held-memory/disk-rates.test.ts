import { expect, test } from "vitest";

import { ASSUMED_RATES, isWorthReading, isWorthRecording, learnt } from "./disk-rates.ts";

test.each([
  [12e6, true, true],
  [118e6, true, true],
  [290e6, false, true],
  [1_100e6, false, false],
])("for a link of %d bytes a second, recording pays: %s, and reading: %s", (link, records, reads) => {
  expect([isWorthRecording(ASSUMED_RATES, link), isWorthReading(ASSUMED_RATES, link)]).toEqual([
    records,
    reads,
  ]);
});

test("a slow disk takes held memory out of use, but a few slow pages do not", () => {
  const after = (bytes: number, ms: number): boolean => {
    const writing = learnt(learnt(ASSUMED_RATES.writing, { bytes, ms }), { bytes, ms });
    return isWorthRecording({ ...ASSUMED_RATES, writing }, 118e6);
  };
  expect([after(1e9, 20_000), after(1e6, 20)]).toEqual([false, true]);
});
