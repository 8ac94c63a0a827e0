/** Checks that no test is skipped without a word. */

import { spawnSync } from "node:child_process";
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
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

test("the outcome of a run names each skipped test with its reason", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "godwit-ci-"));
  const results = join(folder.path, "results.json");
  const assertionResults = [
    { fullName: "runs", status: "passed", meta: {} },
    { fullName: "needs more", status: "skipped", meta: { skipReason: "the kernel lacks it" } },
  ];
  const testResults = [{ name: join(repo, "agent/some.test.ts"), status: "passed", assertionResults }];
  writeFileSync(results, JSON.stringify({ testResults }));
  const args = [join(import.meta.dirname, "outcome.ts"), results, "0", "0", results];
  expect(spawnSync(process.execPath, [...args, "0"], { encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: "SKIPPED agent/some.test.ts: needs more\n  the kernel lacks it\n3 passed, 0 failed\n",
  });
  const timedOut = spawnSync(process.execPath, [...args, "124"], { encoding: "utf8" });
  expect([timedOut.status, timedOut.stdout]).toEqual([
    1,
    expect.stringMatching(/FAILED test:hosts.*1 failed\n$/s),
  ]);
});
