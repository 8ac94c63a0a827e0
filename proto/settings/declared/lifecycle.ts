/** When a container restarts, how it is stopped, and whether it is then removed. */

import { signalNumber } from "../../../shared/linux/signals.ts";
import { type ContainerSpec, RestartBackoff, RestartPolicy } from "../../gen/godwit/v1/spec.ts";
import { bareFlag, flag } from "../flag.ts";
import { inMs, inSeconds, jointly, plainText, replacedBy, UNWRITTEN } from "../forms.ts";
import { invalid, quoted } from "../invalid.ts";
import { choiceKey, key, type KeyReader } from "../key.ts";
import { FIXED, READ_BY_HOST, type Settings, type Table } from "../setting.ts";
import { flagsOf, fromKeys, sectionOf } from "../table.ts";
import { parseRestart, RESTART_ALIASES, RESTARTS, restartWord } from "../words.ts";

const MAX_WAIT_MS = 86_400_000;
const MAX_STOP_GRACE_SECONDS = 3600;

/** Users see the policy and the waits before a restart as one setting. A wait of 0 stands for the default. */
interface Restart extends RestartBackoff {
  policy: RestartPolicy;
}

const RESTART: Table<Restart> = {
  policy: {
    flag: flag(
      "--restart <policy>",
      "restart it when it ends: always or unless-stopped, on-failure, never or no (default: always after NAME IMAGE, unless it is attached; else never)",
      parseRestart,
    ),
    key: choiceKey<RestartPolicy>("policy", RESTARTS, RestartPolicy.ALWAYS),
  },
  initialMs: inMs(
    "--restart-delay <duration>",
    "wait before the first restart, doubled each time (default 500ms)",
    "initial",
  ),
  maxMs: inMs("--restart-max-delay <duration>", "longest wait before a restart (default 30s)", "max"),
  resetAfterMs: inMs(
    "--restart-reset <duration>",
    "start again with the shortest wait after running this long (default 1m)",
    "resetAfter",
  ),
};

const fieldsOf = ({ policy = RestartPolicy.ALWAYS, ...waits }: Partial<Restart>): Partial<ContainerSpec> => ({
  restart: policy,
  backoff: Object.values(waits).some(Boolean) ? RestartBackoff.create(waits) : undefined,
});

const readRestart = (map: KeyReader, name: string): Partial<Restart> | undefined =>
  map.wordOrWithin<Partial<Restart>>(
    name,
    "always, on-failure or never, or a mapping with policy, initial, max and resetAfter",
    (word, mismatch) => {
      const policy = Object.entries({ ...RESTARTS, ...RESTART_ALIASES }).find(([one]) => one === word)?.[1];
      if (policy === undefined) throw mismatch();
      return { policy };
    },
    (inner) => fromKeys(RESTART, inner),
  );

export const RESTARTING = {
  restart: {
    ...jointly<ContainerSpec>({
      members: RESTART,
      flag: flagsOf(RESTART, fieldsOf),
      key: key(
        "restart",
        (map, name) => fieldsOf(readRestart(map, name) ?? {}),
        ({ backoff, restart = RestartPolicy.ALWAYS }) => sectionOf(RESTART, { policy: restart, ...backoff }),
      ),
      meaning: "when it is restarted; a single word stands for `policy`",
    }),
    // For `update`, the flag `--restart` has another meaning.
    update: replacedBy(
      flag("--restart-policy <policy>", "when to restart it: always, on-failure or never", parseRestart),
    ),
    change: READ_BY_HOST,
    json: (policy) => ({ restart: restartWord(policy) }),
    rows: (policy) => ({ Restart: restartWord(policy) }),
  },
  backoff: {
    ...UNWRITTEN,
    change: READ_BY_HOST,
    check: ({ initialMs, maxMs, resetAfterMs }) => {
      for (const [what, ms] of Object.entries({ initial: initialMs, max: maxMs, reset: resetAfterMs }))
        if (ms > MAX_WAIT_MS)
          throw invalid(`the restart back-off's ${what} of ${ms} ms is longer than a day`);
      if (initialMs !== 0 && maxMs !== 0 && initialMs > maxMs)
        throw invalid(
          `the first wait before a restart (${initialMs} ms) is longer than the longest (${maxMs} ms)`,
        );
    },
  },
} satisfies Partial<Settings>;

export const checkStopSignal = (text: string): void => {
  if (text !== "" && signalNumber(text) === undefined)
    throw invalid(`unknown stop signal ${quoted(text)}: use one such as SIGINT, SIGRTMIN+3 or 2`);
};

export const STOPPING = {
  stopGraceSeconds: {
    ...inSeconds("--stop-grace <duration>", "time between the stop signal and SIGKILL (default 10s)"),
    change: READ_BY_HOST,
    check: (seconds) => {
      if (seconds > MAX_STOP_GRACE_SECONDS)
        throw invalid(
          `a stop grace period of ${seconds} s is too long: use at most ${MAX_STOP_GRACE_SECONDS} s`,
        );
    },
  },
  stopSignal: {
    ...plainText(
      "--stop-signal <signal>",
      "replace the image's stop signal, such as SIGINT",
      "a signal such as SIGINT",
    ),
    change: READ_BY_HOST,
    check: checkStopSignal,
    json: (signal) => ({ stopSignal: signal || null }),
  },
} satisfies Partial<Settings>;

export const autoRemove: Settings["autoRemove"] = {
  flag: bareFlag("--rm", "remove it when it has ended, even if this command is gone by then", true),
  // The scheduler removes the containers of services itself.
  key: undefined,
  change: FIXED,
  check: (isOn, { restart }) => {
    if (isOn && restart !== RestartPolicy.NEVER)
      throw invalid("a container that is removed when it ends (--rm) cannot have a restart policy");
  },
  json: (isOn = false) => ({ autoRemove: isOn }),
  rows: (isOn) => ({ Removed: isOn ? "when it ends" : undefined }),
};
