import { randomBytes } from "node:crypto";
import { mkdirSync, truncateSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import { shareOfImage } from "../forecast/file-sample.ts";
import { estimateTree, filesInVolume } from "./estimate.ts";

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
  expect(await filesInVolume(top.path, 3 * BYTES, signal)).toBe(4);
});

test("the holes of a volume's file do not make it seem to compress", async () => {
  await using top = await temporaryFolder();
  const image = `${top.path}/image`;
  writeFileSync(image, Buffer.concat([randomBytes(BYTES), Buffer.alloc(BYTES, "text")]));
  truncateSync(image, 20 * BYTES);
  expect(await shareOfImage(image, 100 * BYTES)).toBeCloseTo(0.5, 1);
});
