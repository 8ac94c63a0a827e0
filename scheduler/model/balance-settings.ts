/** The balancer's settings: defaults, allowed ranges, and partial changes. */

import { BalancePolicy, BalanceSettings } from "../../proto/gen/godwit/v1/spec.ts";
import { quoted } from "../../proto/settings/invalid.ts";
import { parseWindow } from "./maintenance-window.ts";
import { isPowerSetting, powerFault } from "./power-settings.ts";

/** The state machine reads `parallel` and `parallelPerNode`, so other defaults for them would change what old logs mean. */
export const DEFAULT_BALANCE: BalanceSettings = {
  policy: BalancePolicy.RECOMMEND,
  threshold: 0.15,
  roundMs: 5_000,
  holdRounds: 5,
  smoothingMs: 10_000,
  settleMs: 10_000,
  coolDownMs: 600_000,
  parallel: 4,
  parallelPerNode: 1,
  blackoutBudgetMs: 1_000,
  expectedStayMs: 600_000,
  gainOverCost: 2,
  // A burst may end right after a move, so some predictions miss by chance. A large cluster soon has three misses in a row.
  misses: 10,
  windows: [],
  freezeUntilMs: 0,
};

const HOUR_MS = 3_600_000;
const MAX_WINDOWS = 32;

/** Smallest and largest allowed value of each setting. They keep a typing error from causing a storm of moves. */
const BOUNDS = {
  threshold: [0.01, 10],
  roundMs: [250, HOUR_MS],
  holdRounds: [1, 1_000],
  smoothingMs: [250, 24 * HOUR_MS],
  settleMs: [0, 24 * HOUR_MS],
  coolDownMs: [0, 365 * 24 * HOUR_MS],
  parallel: [1, 1_000],
  parallelPerNode: [1, 64],
  blackoutBudgetMs: [0, HOUR_MS],
  expectedStayMs: [0, 365 * 24 * HOUR_MS],
  gainOverCost: [0, 1_000],
  misses: [0, 1_000],
  freezeUntilMs: [0, Number.MAX_SAFE_INTEGER],
} as const satisfies Partial<Record<keyof BalanceSettings, readonly [number, number]>>;

/** Returns what is wrong with the settings, or undefined. */
export const balanceFault = (settings: BalanceSettings): string | undefined => {
  for (const [name, [least, most]] of Object.entries(BOUNDS)) {
    const value = settings[name as keyof typeof BOUNDS];
    const isWhole = name === "threshold" || name === "gainOverCost" || Number.isSafeInteger(value);
    if (!Number.isFinite(value) || !isWhole || value < least || value > most)
      return `the setting ${name} of the balancer must be from ${least} to ${most}, not ${value}`;
  }
  if (!Object.values(BalancePolicy).includes(settings.policy))
    return "unknown balancing policy: use off, recommend or auto";
  const ofPower = powerFault(settings);
  if (ofPower !== undefined) return ofPower;
  if (settings.windows.length > MAX_WINDOWS)
    return `${settings.windows.length} windows are too many: use at most ${MAX_WINDOWS}`;
  const wrong = settings.windows.find((text) => parseWindow(text) === undefined);
  return wrong === undefined
    ? undefined
    : `${quoted(wrong)} is not a maintenance window: write it like "Mon-Fri 22:00-06:00" (UTC)`;
};

/** Returns `now` with the given fields taken from `given`, or undefined when there is no such field. */
export const mergedSettings = (
  now: BalanceSettings,
  given: BalanceSettings,
  fields: readonly string[],
): BalanceSettings | undefined => {
  if (!fields.every((field) => Object.hasOwn(DEFAULT_BALANCE, field) || isPowerSetting(field)))
    return undefined;
  const taken = fields.map((field) => [field, given[field as keyof BalanceSettings]]);
  return { ...now, ...(Object.fromEntries(taken) as Partial<BalanceSettings>) };
};
