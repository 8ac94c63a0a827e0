/** Sums up a run of CI. Pure. */

import { join, relative } from "node:path";

/** A file in vitest's results. */
export interface TestFile {
  readonly name: string;
  readonly status: "passed" | "failed";
  /** Says why the file failed outside its tests. */
  readonly message?: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly failureMessages?: readonly string[];
    readonly meta?: { readonly skipReason?: string };
  }[];
}

export interface Step {
  readonly name: string;
  readonly hasSucceeded: boolean;
  /** A step without test files counts as one test. */
  readonly files: readonly TestFile[];
}

const pathOf = ({ name }: TestFile): string => relative(join(import.meta.dirname, "../.."), name);

const count = (files: readonly TestFile[], status: string): number =>
  files.flatMap((file) => file.assertionResults).filter((one) => one.status === status).length;

/** Counts a file's failures. A file that cannot be loaded has no failed test, but still counts as one. */
const failuresIn = (file: TestFile): number => Math.max(count([file], "failed"), 1);

/** Describes a file's first failure in one line, for those who see only the end of the output. */
function firstFailure(file: TestFile): string {
  const text = file.assertionResults.flatMap((one) => one.failureMessages ?? [])[0] ?? file.message ?? "";
  const line = text.split(`${file.name}:`)[1]?.split(":")[0];
  const reason = (text.split(/\n\s+at /)[0] ?? "").replaceAll(/\s+/g, " ").slice(0, 500);
  return line === undefined ? `  ${reason}` : `  line ${line}: ${reason}`;
}

/** Names the tests that no step has run, with the reasons that they have given to test-if.ts. */
function skipsIn(files: readonly TestFile[]): Set<string> {
  const tests = files.flatMap((file) =>
    file.assertionResults.map((one) => ({ ...one, file, title: `${pathOf(file)}: ${one.fullName}` })),
  );
  // The tests of a file whose set-up has failed count as skipped too, but that file is reported as failed.
  const tried = new Set(
    tests
      .filter(({ file, status }) => status !== "skipped" || file.status === "failed")
      .map(({ title }) => title),
  );
  return new Set(
    tests
      .filter(({ title }) => !tried.has(title))
      .map(({ meta, title }) => `SKIPPED ${title}\n  ${meta?.skipReason ?? "no reason given"}`),
  );
}

/**
 * @param repeated Failed files that have run once more, alone. One that has passed then is printed as FLAKY and does not fail
 * the run, so that a race is noticed without blocking anybody.
 */
export function outcomeOf(
  steps: readonly Step[],
  repeated: readonly TestFile[],
): { hasPassed: boolean; lines: string[] } {
  const all = steps.flatMap(({ files }) => files);
  const lines = [...skipsIn(all)];
  let [passed, failed] = [count(all, "passed"), 0];
  for (const { files, hasSucceeded, name } of steps)
    if (hasSucceeded) passed += files.length === 0 ? 1 : 0;
    else if (files.every(({ status }) => status === "passed")) {
      failed += 1;
      lines.push(`FAILED ${name}, outside any test`);
    }
  for (const file of all.filter(({ status }) => status === "failed")) {
    const again = repeated.filter(({ name }) => name === file.name);
    const isFlaky = again.length > 0 && again.every(({ status }) => status === "passed");
    if (isFlaky) passed += count([file], "failed");
    else failed += failuresIn(file);
    const names = file.assertionResults.flatMap(({ fullName, status }) =>
      status === "failed" ? fullName : [],
    );
    lines.push(
      `${isFlaky ? "FLAKY" : "FAILED"} ${pathOf(file)}: ${names.join("; ") || "the file itself"}`,
      firstFailure(file),
    );
  }
  return {
    hasPassed: failed === 0 && count(all, "passed") > 0,
    lines: [...lines, `${passed} passed, ${failed} failed`],
  };
}
