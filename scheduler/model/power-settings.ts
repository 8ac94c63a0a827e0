/** The balancer's settings for saving power: their defaults and allowed ranges. */

import type { BalanceSettings } from "../../proto/gen/godwit/v1/spec.ts";
import { formatPercent } from "./quantity.ts";

const DEFAULTS = { savePower: false, spareHosts: 1, lowForMs: 900_000, packTo: 0.6, wakeAt: 0.8 };
export type PowerSettings = Readonly<typeof DEFAULTS>;

const MAX_SPARE_HOSTS = 100;
const LONGEST_LOW_MS = 7 * 24 * 3_600_000;
/** `wakeAt` is at least this many points above `packTo`. Otherwise a small change of load would switch hosts. */
const GAP_POINTS = 10;

export const isPowerSetting = (name: string): boolean => Object.hasOwn(DEFAULTS, name);

export const powerSettingsOf = (given: Readonly<BalanceSettings>): PowerSettings => ({
  savePower: given.savePower ?? DEFAULTS.savePower,
  spareHosts: given.spareHosts ?? DEFAULTS.spareHosts,
  lowForMs: given.lowForMs ?? DEFAULTS.lowForMs,
  packTo: given.packTo ?? DEFAULTS.packTo,
  wakeAt: given.wakeAt ?? DEFAULTS.wakeAt,
});

/** Returns what is wrong with the settings, or undefined. */
export function powerFault(given: Readonly<BalanceSettings>): string | undefined {
  const { lowForMs, packTo, spareHosts, wakeAt } = powerSettingsOf(given);
  if (!Number.isInteger(spareHosts) || spareHosts < 0 || spareHosts > MAX_SPARE_HOSTS)
    return `--spare-hosts must be from 0 to ${MAX_SPARE_HOSTS}, not ${spareHosts}`;
  if (!Number.isInteger(lowForMs) || lowForMs < 1_000 || lowForMs > LONGEST_LOW_MS)
    return "--low-for must be from a second to a week";
  if (!(packTo >= 0.01 && wakeAt <= 1)) return "--pack-to and --wake-at must be from 1% to 100%";
  return Math.round((wakeAt - packTo) * 100) >= GAP_POINTS
    ? undefined
    : `--wake-at (${formatPercent(wakeAt)}) must be at least ${GAP_POINTS} points above --pack-to (${formatPercent(packTo)})`;
}
