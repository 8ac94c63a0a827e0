import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { loadTarget, TARGET_NAMES } from "./targets.ts";

/** The corpus is limited because it is part of every checkout. */
const MAX_CORPUS_BYTES = 200_000;
const corpus = new URL("corpus/", import.meta.url);

test.each(TARGET_NAMES)("%s: the checks pass for each input of the corpus", async (name) => {
  const { check } = await loadTarget(name);
  const folder = new URL(`${name}/`, corpus);
  const inputs = readdirSync(folder);
  expect(inputs.length).toBeGreaterThan(0);
  for (const input of inputs)
    await expect(
      Promise.resolve(check(readFileSync(new URL(input, folder)))),
      input,
    ).resolves.toBeUndefined();
});

test("the corpus stays small, and has a folder for each target", () => {
  const files = readdirSync(corpus, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  const bytes = files.reduce(
    (sum, { name, parentPath }) => sum + readFileSync(`${parentPath}/${name}`).length,
    0,
  );
  expect(bytes).toBeLessThan(MAX_CORPUS_BYTES);
  expect(readdirSync(corpus).toSorted()).toEqual(TARGET_NAMES.toSorted());
});
