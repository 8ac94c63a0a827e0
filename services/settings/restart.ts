/** When a container restarts, and how long it waits before that: two fields of the API, one key in files. */

import { RestartPolicy, type RestartBackoff } from "../../proto/gen/godwit/v1/spec.ts";
import { parseDurationMs } from "../text/quantity.ts";
import { parseRestart, RESTART_ALIASES, RESTARTS, restartWord } from "../text/words.ts";
import { flag, flagsOf, fromKeys, key, sectionOf, type Field, type Table } from "./field.ts";
import { durationKey } from "./keys.ts";

/** When a container restarts, and how long it waits before that. A wait of 0 stands for the default. */
export interface Restart extends RestartBackoff {
  policy: RestartPolicy;
}

const RESTART: Table<Restart> = {
  policy: {
    flag: flag(
      "--restart <policy>",
      "restart it when it ends: always or unless-stopped, on-failure, never or no (default: always after NAME IMAGE, unless it is attached; else never)",
      parseRestart,
    ),
    key: key(
      "policy",
      (map, name) => map.choice(name, RESTARTS),
      (policy) =>
        policy === RestartPolicy.UNSPECIFIED || policy === RestartPolicy.ALWAYS
          ? undefined
          : restartWord(policy),
    ),
    absent: RestartPolicy.ALWAYS,
  },
  initialMs: {
    flag: flag(
      "--restart-delay <duration>",
      "wait before the first restart, doubled each time (default 500ms)",
      parseDurationMs,
    ),
    key: durationKey("initial"),
    absent: 0,
  },
  maxMs: {
    flag: flag(
      "--restart-max-delay <duration>",
      "longest wait before a restart (default 30s)",
      parseDurationMs,
    ),
    key: durationKey("max"),
    absent: 0,
  },
  resetAfterMs: {
    flag: flag(
      "--restart-reset <duration>",
      "start again with the shortest wait after running this long (default 1m)",
      parseDurationMs,
    ),
    key: durationKey("resetAfter"),
    absent: 0,
  },
};

const ofPolicy = (policy: RestartPolicy): Restart => ({ policy, initialMs: 0, maxMs: 0, resetAfterMs: 0 });

export const restart: Field<Restart> = {
  flag: flagsOf(RESTART, (given) => given),
  key: key(
    "restart",
    (map, name) =>
      map.wordOrWithin(
        name,
        "always, on-failure or never, or a mapping with policy, initial, max and resetAfter",
        (word, mismatch) => {
          const policy = Object.entries({ ...RESTARTS, ...RESTART_ALIASES }).find(
            ([one]) => one === word,
          )?.[1];
          if (policy === undefined) throw mismatch();
          return ofPolicy(policy);
        },
        (inner) => fromKeys(RESTART, inner),
      ),
    (value) => sectionOf(RESTART, value),
  ),
  absent: ofPolicy(RestartPolicy.ALWAYS),
};
