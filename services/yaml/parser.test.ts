import fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";

import { TreeParser } from "./parser.ts";
import { Source } from "./source.ts";
import { childOf, entriesOf, type Tree } from "./tree.ts";

const treeOf = (text: string, parser: TreeParser): Tree | undefined =>
  [...parser.parse(new Source("f", text))][0]?.tree;

const plain = (tree: Tree | undefined): unknown =>
  tree?.kind === "text"
    ? tree.text
    : Object.fromEntries(entriesOf(tree).map(([key, inner]) => [key, plain(inner)]));

test.each(["godwit", "compose"] as const)(
  "%s follows aliases and merge keys as the library does",
  (dialect) => {
    const entry = fc.tuple(fc.constantFrom("a", "b", "c", "<<"), fc.array(fc.nat(), { maxLength: 3 }));
    const mapping = fc.uniqueArray(entry, { selector: ([key]) => key });
    fc.assert(
      fc.property(fc.array(mapping, { maxLength: 6 }), (mappings) => {
        const lines = mappings.map((entries, at) => {
          const pairs = entries.map(([key, picks]) => {
            const aliases = picks.map((pick) => `*m${pick % (at + 1)}`);
            return `${key}: ${key === "<<" ? `[${aliases.join(", ")}]` : (aliases[1] ?? `v${at}`)}`;
          });
          return `m${at + 1}: &m${at + 1} {${pairs.join(", ")}}`;
        });
        const text = ["m0: &m0 {a: first}", ...lines].join("\n");
        const expected: unknown = parse(text, { merge: true, maxAliasCount: -1 });
        expect(plain(treeOf(text, new TreeParser(dialect)))).toEqual(expected);
      }),
    );
  },
);

test.each([
  ["godwit", '{"own":"True","merged":"1.10"}'],
  ["compose", '{"merged":"1.10","own":"true"}'],
] as const)("%s has its own order of merged entries and spelling of flags", (dialect, expected) => {
  const tree = treeOf("a: &a {merged: 1.10}\nb: {<<: *a, own: True}", new TreeParser(dialect));
  expect(JSON.stringify(plain(childOf(tree, "b")))).toBe(expected);
});

test("the limit on merged entries holds for all files together", () => {
  const keys = Array.from({ length: 1_000 }, (_, at) => `k${at}`).join();
  const text = `a: &a {${keys}}\nb: [${"{<<: *a},".repeat(100)}]`;
  const [parser, second] = [new TreeParser(), new Source("second", text)];
  expect(treeOf(text, parser)?.kind).toBe("map");
  expect([...parser.parse(second)]).toEqual([{ offset: 0, isValid: false, tree: undefined }]);
  expect(second.problems).toMatchObject([{ message: expect.stringContaining("copy more than") }]);
});
