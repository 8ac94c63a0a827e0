import { expect, test } from "vitest";

import type { Image } from "./image.ts";
import { checkMemory } from "./mappings.ts";

const pages = (status: number, from: number, to: number) => ({ start: from * 4096, end: to * 4096, status });
const OWN = [pages(1, 10, 20), pages(1, 20, 30), pages(1, 40, 50)];
const guard = (from: number, to: number) => pages(1 << 16, from, to);

const check =
  (...guards: object[]) =>
  (): void =>
    checkMemory(
      { mm: new Map([["1", [{ mappings: [...OWN, ...guards] }]]]) } as unknown as Image,
      new Set([1]),
    );

test("guard pages may lie anywhere in the mappings, also across two", () => {
  expect(check(guard(10, 11), guard(19, 21), guard(29, 30), guard(40, 50))).not.toThrow();
});

test.each([
  ["before the mappings", [guard(9, 11)], "outside of its mappings"],
  ["across a gap", [guard(29, 41)], "outside of its mappings"],
  ["behind the mappings", [guard(49, 51)], "outside of its mappings"],
  ["out of order", [guard(12, 13), guard(10, 11)], "out of order"],
  ["before a mapping in the list", [guard(12, 13), pages(1, 60, 70)], "out of order"],
])("guard pages %s are refused", (_, guards, words) => {
  expect(check(...guards)).toThrow(words);
});
