/** A few seeds of each kind, for `npm run test:quick`. sim.test.ts has enough of them to reach the rare events. */

import { expect, test } from "vitest";

import { faultsOf, run } from "./outcomes.ts";
import { FIRST_SHUTDOWN_SEED, FIRST_SLEEP_SEED, FIRST_STORAGE_SEED, POWER_OFFSET } from "./seed-kind.ts";

test("simulated clusters break no rule", async () => {
  const special = [FIRST_STORAGE_SEED, FIRST_SLEEP_SEED, FIRST_SHUTDOWN_SEED, POWER_OFFSET].map(
    (first) => first + 100,
  );
  const outcomes = await run([1, 2, 3, 4, 5, 6, ...special]);
  expect(faultsOf(outcomes)).toEqual([]);
  expect(outcomes).toHaveLength(10);
});
