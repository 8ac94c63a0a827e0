import fc from "fast-check";
import { expect, test } from "vitest";
import { IgnoreRules, Pattern } from "./patterns.ts";

test.each([
  [
    "*.md\n!README*.md\nREADME-secret.md",
    ["a.md", ".md", "README-secret.md"],
    ["README.md", "a/b.md", "amd"],
  ],
  ["*/temp?\n# a\n.\n", ["a/temp1", "a/temp1/b"], ["temp1", "a/b/temp1", "a/temp", "# a"]],
  ["**/x\n /a/ \n./b/**", ["x", "c/d/x/y", "a/z", "b/c"], ["ax", "c/a", "b"]],
  ["*\n!src/[a-c]\\*", [".git", "src/d*", "src/ab"], ["src/a*"]],
  ["src/**.js", ["src/.js", "src/a/.js"], ["src/main.js", "src/a/b.js"]],
  ["**.js\n**.t?", ["a.js", "a/b.js", "a/.ts"], ["a.ts", "a.jsx"]],
  ["a**/b\nc**", ["ab", "a/b", "ax/y/b", "cd/e"], ["axb", "dc"]],
  ["src\n!src/**.js", ["src/main.js"], ["src/.js"]],
  ["*.[[:digit:]]\n[^a\\_]x\n?", ["log.1", "bx", "\u{1f600}"], ["log.d]", "ax", "_x"]],
])("the rules %j", (text, ignored, kept) => {
  const rules = new IgnoreRules(text);
  expect([...ignored, ...kept].filter((path) => rules.ignores(path))).toEqual(ignored);
});

test("a walk enters every folder above a path that matches", () => {
  const listOf = (...words: string[]) => fc.array(fc.constantFrom(...words), { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(listOf("a", "*", "**", "?b", "a**", "**b", "."), listOf("a", "ab"), (parts, names) => {
      const pattern = new Pattern(parts.join("/"));
      fc.pre(pattern.covers(names.join("/")));
      return names
        .map((_, at) => names.slice(0, at + 1).join("/"))
        .every((path) => pattern.covers(path) || pattern.passes(path));
    }),
  );
});
