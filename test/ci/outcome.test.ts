import { join } from "node:path";

import { expect, test } from "vitest";

import { outcomeOf, type Step, type TestFile } from "./outcome.ts";

/** @param tests the status of each, by its name */
const file = (tests: Record<string, string>): TestFile => ({
  name: join(import.meta.dirname, "some.test.ts"),
  status: Object.values(tests).includes("failed") ? "failed" : "passed",
  assertionResults: Object.entries(tests).map(([fullName, status]) => ({
    fullName,
    status,
    failureMessages: status === "failed" ? ["it broke"] : [],
    meta: { skipReason: "the kernel lacks it" },
  })),
});
const step = (one: TestFile): Step => ({
  name: "tests",
  hasSucceeded: one.status === "passed",
  files: [one],
});

test("a test is named as skipped unless another step has run it", () => {
  const halves = [
    file({ a: "passed", b: "skipped", c: "skipped" }),
    file({ a: "skipped", b: "passed", c: "skipped" }),
  ];
  expect(outcomeOf(halves.map(step), [])).toEqual({
    hasPassed: true,
    lines: ["SKIPPED test/ci/some.test.ts: c\n  the kernel lacks it", "2 passed, 0 failed"],
  });
});

test("a step that fails outside its tests fails the run, and so does a run without tests", () => {
  const died = { ...step(file({ a: "passed" })), hasSucceeded: false };
  expect(outcomeOf([died], [])).toEqual({
    hasPassed: false,
    lines: ["FAILED tests, outside any test", "1 passed, 1 failed"],
  });
  expect(outcomeOf([{ name: "check", hasSucceeded: true, files: [] }], []).hasPassed).toBe(false);
});

test("a failure is reported even if its file passes when it is repeated", () => {
  const [bad, good] = [file({ a: "passed", b: "failed" }), file({ a: "passed", b: "passed" })];
  expect(outcomeOf([step(bad)], [good])).toEqual({
    hasPassed: true,
    lines: ["FLAKY test/ci/some.test.ts: b", "  it broke", "2 passed, 0 failed"],
  });
  for (const repeated of [[], [bad], [good, bad]])
    expect(outcomeOf([step(bad)], repeated).hasPassed).toBe(false);
});
