/**
 * Keeps flags and keys in the order in which users know them from help and from JSON. New ones need no entry
 * here: they follow the one that stands before them in the table. Pure.
 */

import type { Option } from "commander";
import type { Fields } from "./plain.ts";

/** Flags in the help of `run`. */
const FLAGS = `
  health-cmd health-tcp health-http health-interval health-timeout health-retries health-start-period
  restart-delay restart-max-delay restart-reset node memory cpus pids disk files log-size env label restart
  checkpoint-every failover migration blackout-budget workdir user no-cures stop-grace stop-signal dry-run
  detach output api constraint affinity anti-affinity publish spread pack project priority preemption`;
/** Keys of a service's containers in `service inspect -o json`. */
const KEYS = `
  image command env workdir user limits labels health restart migration blackoutBudget constraints affinity
  antiAffinity publish strategy project priority preemption failover cures stopGrace stopSignal
  memory cpus pids disk files logSize`;

const sorted = <T>(items: readonly T[], order: string, nameOf: (item: T) => string): T[] => {
  const names = order.trim().split(/\s+/);
  let place = -1;
  return items
    .map((item) => {
      const known = names.indexOf(nameOf(item));
      if (known >= 0) place = known;
      return { item, place };
    })
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
};

export const flagsInOrder = (options: readonly Option[]): Option[] =>
  sorted(options, FLAGS, (option) => option.name());
export const keysInOrder = (fields: Fields): Fields =>
  Object.fromEntries(sorted(Object.entries(fields), KEYS, ([name]) => name));
