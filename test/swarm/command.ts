/** Has the flags and the report that the swarm's commands share. */

import { parseDistance } from "../../services/dev/distance.ts";
import { parseCount, parseDurationMs } from "../../shared/text/quantity.ts";
import { interruption } from "../vm/checkout.ts";
import type { Outcome } from "./round.ts";
import { DEFAULTS, type SwarmOptions } from "./run.ts";
import { faultWords, statesFound } from "./verdict.ts";

export const FLAGS = {
  seed: { type: "string", default: "1" },
  "client-distance": { type: "string" },
  "host-distance": { type: "string" },
  patience: { type: "string" },
  "stop-at-fault": { type: "boolean", default: false },
  examples: { type: "string", default: "2" },
} as const;

type Values = Partial<Record<"client-distance" | "host-distance" | "patience", string>> &
  Record<"seed" | "examples", string> &
  Record<"stop-at-fault", boolean>;

export const optionsOf = (values: Values): SwarmOptions => ({
  ...DEFAULTS,
  seed: parseCount(values.seed, "seed"),
  stopsAtFault: values["stop-at-fault"],
  signal: interruption(),
  ...(values["client-distance"] === undefined
    ? {}
    : { clientDistance: parseDistance(values["client-distance"]) }),
  ...(values["host-distance"] === undefined ? {} : { hostDistance: parseDistance(values["host-distance"]) }),
  ...(values.patience === undefined ? {} : { patienceMs: parseDurationMs(values.patience) }),
});

/** Picks from `all` by a list such as "closed-*,idle". Names after a "!" are left out: "!unaccepted*". */
export function chosen<Name extends string>(
  flag: string,
  list: string | undefined,
  all: readonly Name[],
): Name[] {
  const matching = (pattern: string): Name[] => {
    const found = all.filter((name) =>
      pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
    );
    if (found.length === 0) throw new Error(`--${flag} has no '${pattern}'; use ${all.join(", ")}`);
    return found;
  };
  const patterns = list?.split(",") ?? [];
  const wanted = patterns.filter((one) => !one.startsWith("!")).flatMap(matching);
  const unwanted = patterns.filter((one) => one.startsWith("!")).flatMap((one) => matching(one.slice(1)));
  return all.filter((name) => (wanted.length === 0 || wanted.includes(name)) && !unwanted.includes(name));
}

/** Prints the outcome, and sets the exit code. */
export function report({ conversations, faults, freezes }: Outcome, values: Values): void {
  const lines = [
    ...(freezes.length === 0 ? [] : [`sockets in the freezes: ${statesFound(freezes)}`]),
    ...faultWords(faults, parseCount(values.examples, "number of examples")),
    `${faults.length === 0 ? "right" : `${faults.length} faults`}: ${conversations} conversations through ${freezes.length} freezes, seed ${values.seed}`,
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  if (faults.length > 0) process.exitCode = 1;
}
