import { expect, test } from "vitest";

import { circlesAmong } from "./folder-circles.ts";

test("siblings that import each other are named once, with the imports of the rarer direction", () => {
  const circles = circlesAmong([
    ["top/a/deep/one.ts", "top/b/one.ts"],
    ["top/a/two.ts", "top/b/one.ts"],
    ["top/b/two.ts", "top/a/two.ts"],
    ["top/b/two.ts", "top/c/one.ts"],
  ]);
  expect(circles).toEqual(["top/b and top/a import each other:\n  top/b/two.ts → top/a/two.ts"]);
});

test("a folder and its parent may import each other", () => {
  const circles = circlesAmong([
    ["top/one.ts", "top/a/one.ts"],
    ["top/a/one.ts", "top/two.ts"],
    ["top/a/one.ts", "top/a/two.ts"],
  ]);
  expect(circles).toEqual([]);
});
