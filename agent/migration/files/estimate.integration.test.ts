import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import { estimateTree, surveyVolume } from "./estimate.ts";

const BYTES = 9 * 2 ** 20;

test("an estimate counts the files, and finds how well they compress", async ({ signal }) => {
  await using top = await temporaryFolder();
  mkdirSync(`${top.path}/below`);
  writeFileSync(`${top.path}/random`, randomBytes(BYTES));
  writeFileSync(`${top.path}/below/text`, Buffer.alloc(2 * BYTES, "text"));
  const writers = { lookedAtMs: 0, files: [], isComplete: true };
  const tree = await estimateTree({ name: "", folder: top.path, place: "" }, writers, signal);
  expect(tree).toMatchObject({ files: 4, filesystemBytes: 3 * BYTES });
  expect((tree.compressedFileBytes ?? 0) / BYTES).toBeCloseTo(1, 1);
  const volume = await surveyVolume(top.path, 3 * BYTES, signal);
  expect(volume).toEqual({ files: 4, compressedBytes: tree.compressedFileBytes });
});
