/** Settings for recovering a container from a lost node: failover, checkpoints and backups. */

import { formatDuration, parseSeconds } from "../../../shared/text/quantity.ts";
import { DEFAULT_KEEP, MIN_BACKUP_SECONDS, parseKeep } from "../../contract/backups.ts";
import { FailoverPolicy } from "../../gen/godwit/v1/spec.ts";
import { flag } from "../flag.ts";
import { inSeconds, UNWRITTEN } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { key } from "../key.ts";
import { unlessEmpty } from "../plain.ts";
import { type Change, HIDDEN, READ_BY_SCHEDULER, type Settings } from "../setting.ts";
import { FAILOVERS, failoverWord, parseFailover } from "../words.ts";

/** Shortest interval between checkpoints, as each one freezes the container for a moment. */
const MIN_CHECKPOINT_SECONDS = 5;
const MAX_CHECKPOINT_SECONDS = 7 * 86_400;

const change: Change = { ...READ_BY_SCHEDULER, replicas: "rolling" };

const scheduleText = (seconds: number, more = ""): string =>
  seconds === 0 ? "by hand only" : `every ${formatDuration(seconds * 1_000)}${more}`;

export const FAILOVER = {
  failover: {
    flag: flag(
      "--failover <policy>",
      "what to do if its node is lost: checkpoint (default; resume it elsewhere from a checkpoint of --checkpoint-every, or wait for the node if there is none), auto (restart it from its image instead of waiting) or never (always wait)",
      parseFailover,
    ),
    key: key(
      "failover",
      // By default, a service's containers restart elsewhere, because they have no files that must be preserved.
      (map, name) => map.choice(name, FAILOVERS) ?? FailoverPolicy.AUTO,
      (policy) => (policy === FailoverPolicy.NEVER ? "never" : undefined),
    ),
    meaning:
      "if its node is lost, `auto` (the default) restarts it elsewhere from its image, and `never` makes it wait for that node",
    change,
    json: (policy) => ({ failover: failoverWord(policy) }),
    rows: (policy) => ({ Failover: failoverWord(policy) }),
  },
  failoverSaid: { ...UNWRITTEN, change, json: HIDDEN },
  checkpointEverySeconds: {
    flag: flag(
      "--checkpoint-every <duration>",
      "keep a checkpoint on two other nodes, taken this often (such as 1m); if its node is lost, it resumes from there",
      parseSeconds,
    ),
    key: undefined,
    change,
    check: (every) => {
      if (every !== 0 && (every < MIN_CHECKPOINT_SECONDS || every > MAX_CHECKPOINT_SECONDS))
        throw invalid(
          `checkpoints cannot be taken every ${every} s: use ${MIN_CHECKPOINT_SECONDS} s to a week, or 0 for none`,
        );
    },
    rows: (every) => ({ Checkpoints: scheduleText(every) }),
  },
} satisfies Partial<Settings>;

export const BACKUPS = {
  backupEverySeconds: {
    ...inSeconds(
      "--backup-every <duration>",
      "back it up this often, such as 6h; 0 for the default of 'protect', or else never",
    ),
    change,
    check: (every) => {
      if (every !== 0 && every < MIN_BACKUP_SECONDS)
        throw invalid(
          `backups cannot be taken every ${every} s: use at least ${MIN_BACKUP_SECONDS} s, or 0 for none`,
        );
    },
    rows: (every, { backupKeep }) => ({
      Backups: scheduleText(every, `, keeps ${backupKeep || DEFAULT_KEEP}`),
    }),
  },
  backupKeep: {
    flag: flag("--keep <counts>", `which of those backups to keep (default ${DEFAULT_KEEP})`, (text) => {
      parseKeep(text);
      return text;
    }),
    key: key("backupKeep", (map, name) => map.text(name, `counts such as ${DEFAULT_KEEP}`), unlessEmpty),
    change,
    check: (counts) => counts === "" || parseKeep(counts),
    json: (counts) => ({ backupKeep: counts || DEFAULT_KEEP }),
  },
} satisfies Partial<Settings>;
