/** Checks that no test is skipped without a word. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const repo = join(import.meta.dirname, "../..");
const SILENT_SKIP =
  /\b(test|it|describe)(\.\w+)*\.(skip|skipIf|runIf|todo)\b|\b(context|ctx)\.skip\(|\(\{ skip \}\) =>/;

test("tests are skipped only with testIf from test/ci/test-if.ts, which takes a reason", () => {
  const files = globSync("{agent,scheduler,services,shared,proto,deploy,test}/**/*.test.ts", { cwd: repo });
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((file) => SILENT_SKIP.test(readFileSync(join(repo, file), "utf8")))).toEqual([]);
});
