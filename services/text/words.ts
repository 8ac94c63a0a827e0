/** Translates between enums and the short words that people and scripts see. Pure. */

import {
  FailoverPolicy,
  MigrationMode,
  MigrationPolicy,
  PlacementStrategy,
  PreemptionPolicy,
  RestartPolicy,
} from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";

const MODES = {
  auto: MigrationMode.AUTO,
  cold: MigrationMode.COLD,
  checkpoint: MigrationMode.CHECKPOINT,
  precopy: MigrationMode.PRECOPY,
  postcopy: MigrationMode.POSTCOPY,
} as const;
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

/** Joins words for a sentence: "move, stop or never". */
export const listOf = (words: readonly string[], last: "or" | "and" = "or"): string =>
  words.join(", ").replace(/, ([^,]*)$/, ` ${last} $1`);

function parser<E extends string>(what: string, words: { readonly [word: string]: E }): (text: string) => E {
  return (text) => {
    const value = Object.hasOwn(words, text) ? words[text] : undefined;
    if (value === undefined)
      throw new GodwitError(
        "invalid",
        `unknown ${what} ${JSON.stringify(text)}; use ${listOf(Object.keys(words))}`,
      );
    return value;
  };
}
function namer<E extends string>(words: { readonly [word: string]: E }, unset: string): (value: E) => string {
  return (value) => Object.entries(words).find(([, known]) => known === value)?.[0] ?? unset;
}

export const FAILOVERS = { auto: FailoverPolicy.AUTO, never: FailoverPolicy.NEVER } as const;
/**
 * Failover policies of containers outside services. Containers of services have no files to preserve, so
 * "checkpoint" does not apply to them.
 */
const OWN_FAILOVERS = { ...FAILOVERS, checkpoint: FailoverPolicy.UNSPECIFIED } as const;
export const parseFailover = parser<FailoverPolicy>("failover policy", OWN_FAILOVERS);
export const failoverWord = namer<FailoverPolicy>(OWN_FAILOVERS, "checkpoint");
export const parseMode = parser<MigrationMode>("migration mode", MODES);
export const modeWord = namer<MigrationMode>(MODES, "auto");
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

/** Formats a time as RFC 3339; 0 means that the time has not come, and gives null. */
export const timeOrNull = (ms: number): string | null => (ms === 0 ? null : new Date(ms).toISOString());
export const textOrNull = (text: string): string | null => (text === "" ? null : text);
export const dash = (text: string): string => (text === "" ? "-" : text);

/** Names the mode of a move for people. The sleeper's mode in JSON is "checkpoint", which earlier programs know. */
export const howWord = (move: {
  readonly mode: MigrationMode;
  readonly asleep?: boolean | undefined;
}): string => (move.asleep === true ? "asleep" : modeWord(move.mode));
