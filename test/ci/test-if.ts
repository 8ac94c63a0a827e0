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

/** Whether this is `npm run test:all`, in which tests may also try more cases of one kind. */
export const IS_LONG_RUN = process.env["GODWIT_LONG"] === "1";

/** Declares a test that takes half a minute or more, and whose feature has a shorter test as well. */
export const longTest = testIf(IS_LONG_RUN, "it is long: npm run test:all runs it");
