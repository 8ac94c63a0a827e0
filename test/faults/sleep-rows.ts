/** The rows of the fault matrix for a container that falls asleep, sleeps and wakes. Pure. */

import {
  SHARING_STEP,
  SLEEP_STEPS,
  SOURCE_STEPS,
  TARGET_STEPS,
  WAKE_STEPS,
} from "../../agent/migration/steps.ts";
import type { When } from "./points.ts";

export type SleepFault =
  | "kill agent"
  | "kill criu"
  | "kill pager"
  | "kill scheduler"
  | "reboot"
  | "a request arrives"
  | "disk is full"
  | "pages are damaged"
  | "dump is damaged"
  | "files are missing"
  | "files of an earlier sleep";

export interface SleepRow {
  readonly kind: "sleep";
  readonly during: "falling asleep" | "asleep" | "waking";
  /** The agent is stopped there while the fault is caused. */
  readonly at?: { readonly point: string; readonly when: When };
  readonly fault: SleepFault;
  /** The container must be restarted from its files, with a message that matches this. Otherwise it must lose nothing. */
  readonly loses?: RegExp;
  /** The container runs while the pager is still filling its memory. */
  readonly unverified?: true;
  /** In place of redis, the container has a program with much shared memory. */
  readonly shared?: true;
}

type Extra = Pick<SleepRow, "loses" | "shared" | "unverified">;

const rowsAt =
  (during: SleepRow["during"]) =>
  (when: When, point: string, faults: readonly SleepFault[], extra: Extra = {}): SleepRow[] =>
    faults.map((fault) => ({ kind: "sleep", during, at: { point, when }, fault, ...extra }));
const falling = rowsAt("falling asleep");
const waking = rowsAt("waking");
const asleep = (fault: SleepFault, extra: Extra = {}): SleepRow => ({
  kind: "sleep",
  during: "asleep",
  fault,
  ...extra,
});

const LAZY = { unverified: true } as const;
const SHARED = { ...LAZY, shared: true } as const;
const MAY_HAVE_RUN = { loses: /it may have run since it was saved/ };
/** A wake has neither of the target's first two steps. */
const RESTORE_STEPS = TARGET_STEPS.slice(TARGET_STEPS.indexOf("receive") + 1);

export const SLEEP_ROWS: readonly SleepRow[] = [
  ...[...SLEEP_STEPS, ...SOURCE_STEPS].flatMap((step) => falling("after", `step ${step}`, ["kill agent"])),
  ...["copy memory", "freeze", "CRIU dumps", "sync the saved memory and the files"].flatMap((step) =>
    falling("after", `step ${step}`, ["a request arrives"]),
  ),
  ...falling("after", "status frozen:no", ["kill agent", "kill criu", "a request arrives"]),
  ...falling("before", "status asleep", ["kill agent", "a request arrives"]),
  ...falling("after", "status asleep", ["kill agent", "kill scheduler", "reboot", "a request arrives"]),
  { kind: "sleep", during: "falling asleep", fault: "disk is full" },

  asleep("kill agent"),
  asleep("kill pager"),
  asleep("kill scheduler"),
  asleep("reboot"),
  asleep("pages are damaged", { ...LAZY, loses: /saved memory is damaged/ }),
  asleep("dump is damaged", { loses: /could not be woken: .* is damaged/ }),
  asleep("files are missing", { loses: /could not be woken: .* is missing/ }),
  asleep("files of an earlier sleep", { loses: /could not be woken: .* is damaged/ }),

  ...[...WAKE_STEPS, ...RESTORE_STEPS].flatMap((step) => waking("after", `step ${step}`, ["kill agent"])),
  ...waking("before", "status waking", ["kill agent", "reboot"]),
  ...waking("after", "status waking", ["kill agent"]),
  ...waking("after", "status waking", ["reboot"], MAY_HAVE_RUN),
  ...waking("after", "step start CRIU", ["kill criu", "kill pager"]),
  ...waking("after", "step CRIU restores", ["kill criu", "kill pager"], LAZY),
  ...waking("before", "status waking:ran", ["kill agent", "kill criu"], LAZY),
  ...waking("after", "status waking:ran", ["kill agent", "kill criu"], LAZY),
  ...waking("before", "criu pre-resume", ["kill agent"], LAZY),
  ...waking("after", "criu pre-resume", ["kill agent"], LAZY),
  ...waking("before", "status running", ["kill agent"], LAZY),
  ...waking("before", "status running", ["reboot"], MAY_HAVE_RUN),
  ...waking("after", "status running", ["kill agent"], LAZY),

  asleep("pages are damaged", { ...SHARED, loses: /saved memory is damaged/ }),
  ...waking("after", "step CRIU restores", ["kill pager"], SHARED),
  ...waking("after", `step ${SHARING_STEP}`, ["kill agent", "kill criu", "kill pager"], SHARED),
  ...waking("after", "criu pre-resume", ["kill agent"], SHARED),
  ...waking("before", "status running", ["kill agent"], SHARED),
];

export const sleepRowName = ({ at, during, fault, shared }: SleepRow): string =>
  `${during}${shared === true ? " with shared memory" : ""}${at === undefined ? "" : `, ${at.when} ${at.point}`}: ${fault}`;
