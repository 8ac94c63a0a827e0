import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, expect, test } from "vitest";

import { builderIn, C_TARGETS } from "./c/build.ts";

const [SEED, RUNS, SECONDS] = ["1", "300", "200"];
const folder = mkdtempDisposableSync(`${tmpdir()}/godwit-fuzz-`);
const build = builderIn(folder.path);
afterAll(() => folder.remove());

test.each(C_TARGETS)("%s: changed inputs reach new code, and the sanitizers find nothing", (name) => {
  const words = [`${folder.path}/fault`, SEED, RUNS, SECONDS];
  const { status, stderr, stdout } = spawnSync(build(name), words, { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(Number(/of which (\d+)/.exec(stdout)?.[1])).toBeGreaterThan(1);
});
