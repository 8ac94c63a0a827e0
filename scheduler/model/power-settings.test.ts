import { expect, test } from "vitest";
import { balanceFault, DEFAULT_BALANCE, mergedSettings } from "./balance-settings.ts";

test.each([
  [{ packTo: 0.75 }, "--wake-at (80%) must be at least 10 points above --pack-to (75%)"],
  [{ packTo: 0.7 }, undefined],
  [{ wakeAt: 1.5 }, "--pack-to and --wake-at must be from 1% to 100%"],
  [{ packTo: Number.NaN }, "--pack-to and --wake-at must be from 1% to 100%"],
  [{ spareHosts: 101 }, "--spare-hosts must be from 0 to 100, not 101"],
  [{ lowForMs: 0 }, "--low-for must be from a second to a week"],
])("%o gives %s", (changes, fault) => {
  expect(balanceFault({ ...DEFAULT_BALANCE, ...changes })).toBe(fault);
});

test("a client that knows nothing of power leaves its settings alone", () => {
  const now = { ...DEFAULT_BALANCE, savePower: true };
  expect(mergedSettings(now, DEFAULT_BALANCE, ["threshold"])?.savePower).toBe(true);
  expect(mergedSettings(now, { ...DEFAULT_BALANCE, savePower: false }, ["savePower"])?.savePower).toBe(false);
});
