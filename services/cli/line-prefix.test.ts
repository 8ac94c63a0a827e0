import { expect, test } from "vitest";
import { linePrefixer } from "./line-prefix.ts";

test("lines come whole, wherever the pieces end", () => {
  const lines = linePrefixer("a | ");
  const taken = ["on", "e\n\ntw", "o\nthr"].map((piece) => String(lines.take(Buffer.from(piece))));
  expect([...taken, String(lines.end()), String(lines.end())]).toEqual([
    "",
    "a | one\na | \n",
    "a | two\n",
    "a | thr\n",
    "",
  ]);
});

test("a line without an end is broken after a mebibyte", () => {
  expect(linePrefixer("").take(Buffer.alloc(2 ** 20 + 1)).length).toBe(2 ** 20 + 2);
});
