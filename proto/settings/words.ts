/** Translates between the policies of containers and the short words that people and scripts see. */

import { listOf } from "../../shared/text/shorten.ts";
import {
  FailoverPolicy,
  MigrationPolicy,
  PlacementStrategy,
  PreemptionPolicy,
  RestartPolicy,
} from "../gen/godwit/v1/spec.ts";
import { invalid } from "./invalid.ts";

export const RESTARTS = {
  always: RestartPolicy.ALWAYS,
  "on-failure": RestartPolicy.ON_FAILURE,
  never: RestartPolicy.NEVER,
} as const;
export const POLICIES = {
  live: MigrationPolicy.LIVE,
  cold: MigrationPolicy.COLD,
  never: MigrationPolicy.NEVER,
} as const;
export const STRATEGIES = { spread: PlacementStrategy.SPREAD, pack: PlacementStrategy.PACK } as const;
export const PREEMPTIONS = {
  move: PreemptionPolicy.MOVE,
  stop: PreemptionPolicy.STOP,
  never: PreemptionPolicy.NEVER,
} as const;

export function parser<E extends string>(
  what: string,
  words: { readonly [word: string]: E },
): (text: string) => E {
  return (text) => {
    const value = Object.hasOwn(words, text) ? words[text] : undefined;
    if (value === undefined)
      throw invalid(`unknown ${what} ${JSON.stringify(text)}; use ${listOf(Object.keys(words))}`);
    return value;
  };
}

export const wordOf = <E>(words: { readonly [word: string]: E }, value: E): string | undefined =>
  Object.keys(words).find((word) => words[word] === value);
export function namer<E extends string>(
  words: { readonly [word: string]: E },
  unset: string,
): (value: E) => string {
  return (value) => wordOf(words, value) ?? unset;
}

export const FAILOVERS = { auto: FailoverPolicy.AUTO, never: FailoverPolicy.NEVER } as const;
/**
 * Failover policies of containers outside services. Containers of services have no files to preserve, so
 * "checkpoint" does not apply to them.
 */
const OWN_FAILOVERS = { ...FAILOVERS, checkpoint: FailoverPolicy.UNSPECIFIED } as const;
export const parseFailover = parser<FailoverPolicy>("failover policy", OWN_FAILOVERS);
export const failoverWord = namer<FailoverPolicy>(OWN_FAILOVERS, "checkpoint");
/** Docker's words for two policies. In Godwit, a container that was stopped always stays stopped. */
export const RESTART_ALIASES = { "unless-stopped": RestartPolicy.ALWAYS, no: RestartPolicy.NEVER } as const;
const ownRestart = parser<RestartPolicy>("restart policy", RESTARTS);
export const parseRestart = (text: string): RestartPolicy =>
  Object.entries(RESTART_ALIASES).find(([word]) => word === text)?.[1] ?? ownRestart(text);
export const restartWord = namer<RestartPolicy>(RESTARTS, "always");
export const parsePolicy = parser<MigrationPolicy>("migration policy", POLICIES);
export const policyWord = namer<MigrationPolicy>(POLICIES, "live");
export const parseStrategy = parser<PlacementStrategy>("placement strategy", STRATEGIES);
export const strategyWord = namer<PlacementStrategy>(STRATEGIES, "default");
export const parsePreemption = parser<PreemptionPolicy>("preemption policy", PREEMPTIONS);
export const preemptionWord = namer<PreemptionPolicy>(PREEMPTIONS, "move");
