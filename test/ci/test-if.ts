/** Skips a test with a reason, which `.ci/run` prints. Vitest's own skips have none in its results. */

import { test, type TestFunction } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    skipReason?: string;
  }
}

/** @param skipReason says what this machine lacks if it cannot run the test */
export const testIf =
  (canRun: boolean, skipReason: string) =>
  (name: string, body: TestFunction, timeout?: number): void =>
    // oxlint-disable-next-line vitest/expect-expect -- the caller has the assertions
    test(
      // oxlint-disable-next-line vitest/valid-title -- the caller gives the title
      name,
      { ...(timeout !== undefined && { timeout }), ...(!canRun && { skip: true, meta: { skipReason } }) },
      body,
    );

/** Whether this is `npm run test:long -- cases`, in which tests try more cases of a kind. */
export const IS_LONG_RUN = process.env["GODWIT_LONG"] === "1";

/** Declares a costly test whose feature has another test in CI. */
export const longTest = testIf(IS_LONG_RUN, "it is a further case: npm run test:long -- cases");
