import { expect, test } from "vitest";

import { lineOf, parseNote } from "./plan.ts";

test("a note keeps numbers of 64 bits", () => {
  const line = "call 7 202 -516 9223372036854775807";
  expect(lineOf(parseNote(line))).toBe(line);
});

test.each(["segment 1 3", "on", "robust 1", "robust 1 2 3", "robust 1 2\t\0segment", "constructor 1", ""])(
  "another host cannot put %j into a plan",
  (line) => {
    expect(() => parseNote(line)).toThrow("does not know");
  },
);
