/** Settings of scheduled backups. Pure. */

import { GodwitError } from "./error.ts";

export const LEAST_BACKUP_SECONDS = 60;
export const DEFAULT_KEEP = "7d,4w";

const PERIODS = { "": "last", h: "hourly", d: "daily", w: "weekly", m: "monthly", y: "yearly" } as const;
type Period = (typeof PERIODS)[keyof typeof PERIODS];

/** Reads a rule such as "7d,4w": the newest backup of each of the last 7 days and 4 weeks that have one. */
export function parseKeep(text: string): Map<Period, number> {
  const counts = new Map<Period, number>();
  for (const part of text.split(",")) {
    const [, count, letter = ""] = /^([1-9][0-9]{0,3})([hdwmy]?)$/.exec(part) ?? [];
    const period = PERIODS[letter as keyof typeof PERIODS];
    if (count === undefined || counts.has(period))
      throw new GodwitError(
        "invalid",
        `${JSON.stringify(text.slice(0, 40))} does not say which backups to keep: use counts of hours, days, weeks, months or years, such as ${DEFAULT_KEEP}, or a plain count for the newest ones`,
      );
    counts.set(period, Number(count));
  }
  return counts;
}
