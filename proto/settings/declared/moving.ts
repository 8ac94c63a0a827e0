/** How a container moves and sleeps. */

import { formatDuration } from "../../../shared/text/quantity.ts";
import { MigrationPolicy } from "../../gen/godwit/v1/spec.ts";
import { bareFlag, flag, oneOf } from "../flag.ts";
import { inMs, inSeconds, optOut, removable } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { choiceKey, key } from "../key.ts";
import { FIXED, READ_BY_HOST, READ_BY_SCHEDULER, type Settings, STORED_BY_HOST } from "../setting.ts";
import { parsePolicy, POLICIES, policyWord } from "../words.ts";

const VERIFY = oneOf(
  bareFlag(
    "--verify-moves",
    "verify its live moves and checkpoints, which lengthens their pause (default: as 'godwit verify-moves' says)",
    true,
  ),
  bareFlag("--no-verify-moves", "do not verify them, even if the cluster does", false),
);

export const MOVING = {
  migration: {
    flag: flag(
      "--migration <policy>",
      "how it may be moved: live (default), cold (stopped and started) or never",
      parsePolicy,
    ),
    key: choiceKey<MigrationPolicy>("migration", POLICIES, MigrationPolicy.LIVE),
    absent: MigrationPolicy.LIVE,
    change: STORED_BY_HOST,
    json: (policy) => ({ migration: policyWord(policy) }),
    rows: (policy, { blackoutBudgetMs, verifyMoves }) => {
      const budget = blackoutBudgetMs === 0 ? "none" : formatDuration(blackoutBudgetMs);
      const verified = verifyMoves === undefined ? "" : verifyMoves ? ", verified" : ", not verified";
      return { Migration: `${policyWord(policy)}, blackout budget ${budget}${verified}` };
    },
  },
  blackoutBudgetMs: {
    ...inMs("--blackout-budget <duration>", "longest pause that a move may cause, such as 300ms"),
    change: STORED_BY_HOST,
  },
  verifyMoves: {
    flag: VERIFY,
    key: key<boolean>("verifyMoves", (map, name) => map.flag(name), Boolean),
    update: removable(
      VERIFY,
      bareFlag("--unset-verify-moves", "verify its moves as the cluster's setting says", true),
    ),
    change: READ_BY_SCHEDULER,
  },
  sleepAfterSeconds: {
    ...inSeconds(
      "--sleep-after <duration>",
      "put it to sleep when it has been idle for this long, such as 10m; the next packet wakes it; 0 for never",
    ),
    none: 0,
    change: READ_BY_HOST,
    check: (seconds) => {
      if (seconds === 0)
        throw invalid("a container cannot sleep after 0 s: use at least 1 s, or leave the setting out");
    },
  },
  noCures: {
    ...optOut(
      "cures",
      "do not adapt its programs to moves: allow io_uring and multipath TCP, and leave inode numbers in their memory alone",
    ),
    meaning:
      "false leaves its programs as they are: io_uring, multipath TCP and inode numbers are not adapted to moves",
    change: FIXED,
    json: (isOff) => ({ cures: !isOff }),
  },
} satisfies Partial<Settings>;
