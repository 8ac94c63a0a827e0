import { expect, test } from "vitest";

import { parseCrowdNote } from "./crowd-note.ts";

const sibling = { innerPid: 8, model: 7, there: [{ address: 4096, pages: 2 }] };
const note = { siblings: [sibling], rseq: [[8, 0x7000_0020, 32]] };

test("a note is read as it was written", () => {
  expect(parseCrowdNote(JSON.stringify(note))).toEqual(note);
});

test.each([
  null,
  { siblings: [] },
  { ...note, rseq: [[8, -1, 32]] },
  { ...note, siblings: [null] },
  { ...note, siblings: [{ ...sibling, innerPid: "../8" }] },
  { ...note, siblings: [{ ...sibling, there: [{ address: 1, pages: 1 }] }] },
  { ...note, siblings: [{ ...sibling, there: [{ address: 0, pages: 0.5 }] }] },
])("%j is refused", (wrong) => {
  expect(() => parseCrowdNote(JSON.stringify(wrong))).toThrow("invalid notes about its crowd");
});
