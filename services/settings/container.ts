/**
 * All settings of containers. Each field of ContainerSpec has one entry, from which `run` has its flags, and
 * files of services their keys. To add one, copy an entry such as `stopSignal`.
 */

import { DEFAULT_KEEP, parseKeep } from "../../proto/contract/backups.ts";
import {
  ContainerSpec,
  FailoverPolicy,
  MigrationPolicy,
  type RestartBackoff,
} from "../../proto/gen/godwit/v1/spec.ts";
import { addAssignment, addVariable } from "./assignment.ts";
import type { MapReader } from "../manifest/reader.ts";
import { parseDurationMs, parseSeconds } from "../text/quantity.ts";
import { FAILOVERS, parseFailover, parsePolicy, POLICIES, policyWord } from "../text/words.ts";
import {
  bareFlag,
  flag,
  fromFlags,
  fromKeys,
  type Key,
  key,
  oneOf,
  optionsOf,
  toggle,
  toKeys,
  type Field,
  type GivenFlags,
  type Table,
} from "./field.ts";
import { health } from "./health.ts";
import { assignmentsKey, durationKey, textKey } from "./keys.ts";
import { limits } from "./limits.ts";
import { networking } from "./networking.ts";
import { durationText, type Fields } from "./plain.ts";
import { PLACEMENT } from "./placement.ts";
import { restart, type Restart } from "./restart.ts";
import { routing } from "./routes.ts";
import { sandbox } from "./sandbox.ts";
import { secrets } from "./secrets.ts";
import { volumes } from "./volumes.ts";

/** A container's spec as users see it: how it restarts is one setting. */
interface Settings extends Omit<ContainerSpec, "restart" | "backoff"> {
  restart: Restart;
}

/** Parses a duration to whole seconds, rounded up. */

const secondsKey = (keyName: string): Key<number> =>
  key(
    keyName,
    (map, name) => Math.ceil((map.durationMs(name) ?? 0) / 1_000),
    (seconds) => durationText(seconds * 1_000),
  );

/** A field that has neither a flag nor a key. */
const setElsewhere = <V>(absent: V): Field<V> => ({ flag: undefined, key: undefined, absent });

export const CONTAINER: Table<Settings> = {
  // An argument of `run`; for services, the scheduler chooses it.
  name: setElsewhere(""),
  // Set by the scheduler.
  imageDigest: setElsewhere(""),
  failoverSaid: setElsewhere(false),
  restart,
  image: {
    // Like the command, an argument of `run`.
    flag: undefined,
    key: key(
      "image",
      (map, name) => map.text(name, "the name of an image"),
      (image) => image,
    ),
    absent: "",
  },
  command: {
    flag: undefined,
    key: key(
      "command",
      (map, name) => map.texts(name),
      (words) => (words.length === 0 ? undefined : words),
    ),
    absent: [],
  },
  keepEntrypoint: toggle(
    "keepEntrypoint",
    bareFlag("--args", "pass the words after -- to the image's entrypoint instead of replacing it", true),
  ),
  noHealthcheck: toggle(
    "noHealthcheck",
    bareFlag("--no-healthcheck", "do not run the image's health check", true),
  ),
  publishExposed: toggle(
    "publishAll",
    bareFlag("-P, --publish-all", "publish each port that the image exposes, under its own number", true),
  ),
  env: {
    flag: flag(
      "-e, --env <name=value>",
      "set an environment variable; a name alone passes on its value from here; can be repeated",
      (text, before = {}) => addVariable(text, before, process.env),
    ),
    key: assignmentsKey("env"),
    absent: {},
  },
  workingDir: {
    flag: flag("-w, --workdir <path>", "replace the image's working directory", String),
    key: textKey("workdir", "a path"),
    absent: "",
  },
  user: {
    flag: flag("-u, --user <user[:group]>", "replace the image's user", String),
    key: textKey("user", "a user, or user:group"),
    absent: "",
  },
  hostname: {
    flag: flag(
      "--hostname <name>",
      "host name that its programs see (default: the container's name)",
      String,
    ),
    key: textKey("hostname", "a host name"),
    absent: "",
  },
  sandbox,
  volumes,
  secrets,
  networking,
  routing,
  limits,
  labels: {
    flag: flag("-l, --label <name=value>", "add a label; can be repeated", (text, before = {}) =>
      addAssignment(text, before, "label"),
    ),
    key: assignmentsKey("labels"),
    absent: {},
  },
  migration: {
    flag: flag(
      "--migration <policy>",
      "how it may be moved: live (default), cold (stopped and started) or never",
      parsePolicy,
    ),
    key: key(
      "migration",
      (map, name) => map.choice(name, POLICIES),
      (policy) =>
        policy === MigrationPolicy.UNSPECIFIED || policy === MigrationPolicy.LIVE
          ? undefined
          : policyWord(policy),
    ),
    absent: MigrationPolicy.LIVE,
  },
  blackoutBudgetMs: {
    flag: flag(
      "--blackout-budget <duration>",
      "longest pause that a move may cause, such as 300ms",
      parseDurationMs,
    ),
    key: durationKey("blackoutBudget"),
    absent: 0,
  },
  verifyMoves: {
    flag: oneOf(
      bareFlag(
        "--verify-moves",
        "verify its live moves and checkpoints, which lengthens their pause (default: as 'godwit verify-moves' says)",
        true,
      ),
      bareFlag("--no-verify-moves", "do not verify them, even if the cluster does", false),
    ),
    key: key(
      "verifyMoves",
      (map, name) => map.flag(name),
      (isOn) => isOn,
    ),
    absent: undefined,
  },
  sleepAfterSeconds: {
    flag: flag<number | undefined>(
      "--sleep-after <duration>",
      "put it to sleep when it has been idle for this long, such as 10m; the next packet wakes it; 0 for never",
      parseSeconds,
    ),
    key: key<number | undefined>(
      "sleepAfter",
      (map, name) => Math.ceil((map.durationMs(name) ?? 0) / 1_000) || undefined,
      (seconds = 0) => durationText(seconds * 1_000),
    ),
    absent: undefined,
  },
  noCures: {
    flag: bareFlag(
      "--no-cures",
      "do not adapt its programs to moves: allow io_uring and multipath TCP, and leave inode numbers in their memory alone",
      true,
    ),
    key: key(
      "cures",
      (map, name) => map.flag(name) === false,
      (noCures) => (noCures ? false : undefined),
    ),
    absent: false,
  },
  stopGraceSeconds: {
    flag: flag(
      "--stop-grace <duration>",
      "time between the stop signal and SIGKILL (default 10s)",
      parseSeconds,
    ),
    key: secondsKey("stopGrace"),
    absent: 0,
  },
  stopSignal: {
    flag: flag("--stop-signal <signal>", "replace the image's stop signal, such as SIGINT", String),
    key: textKey("stopSignal", "a signal such as SIGINT"),
    absent: "",
  },
  ...PLACEMENT,
  failover: {
    flag: flag(
      "--failover <policy>",
      "what to do if its node is lost: checkpoint (default; resume it elsewhere from a checkpoint, or wait for the node if there is none), auto (restart it from its image instead of waiting) or never (always wait)",
      parseFailover,
    ),
    key: key(
      "failover",
      // The default is to restart them elsewhere, because containers of services have no files that must be
      // preserved.
      (map, name) => map.choice(name, FAILOVERS) ?? FailoverPolicy.AUTO,
      (policy) => (policy === FailoverPolicy.NEVER ? "never" : undefined),
    ),
    absent: FailoverPolicy.UNSPECIFIED,
  },
  health,
  keepUnhealthy: {
    flag: bareFlag("--keep-unhealthy", "do not restart it when its health check fails", true),
    key: key<boolean | undefined>(
      "keepUnhealthy",
      (map, name) => map.flag(name) || undefined,
      (isOn) => isOn,
    ),
    absent: undefined,
  },
  backupEverySeconds: {
    flag: flag("--backup-every <duration>", "back it up this often, such as 6h; 0 for never", parseSeconds),
    key: secondsKey("backupEvery"),
    absent: 0,
  },
  backupKeep: {
    flag: flag("--keep <counts>", `which of those backups to keep (default ${DEFAULT_KEEP})`, (text) => {
      parseKeep(text);
      return text;
    }),
    key: textKey("backupKeep", `counts such as ${DEFAULT_KEEP}`),
    absent: "",
  },
  // The following are only for single containers. Those of services are placed and removed by the scheduler, and
  // have no files to preserve.
  autoRemove: {
    flag: bareFlag("--rm", "remove it when it has ended, even if this command is gone by then", true),
    key: undefined,
    absent: undefined,
  },
  node: {
    flag: flag("--node <name>", "start it on this node", String),
    key: undefined,
    absent: "",
  },
  checkpointEverySeconds: {
    flag: flag(
      "--checkpoint-every <duration>",
      "keep a checkpoint on two other nodes, taken this often (such as 1m); if its node is lost, it resumes from there",
      parseSeconds,
    ),
    key: undefined,
    absent: 0,
  },
};

const toSpec = ({ restart: { policy, ...backoff }, ...rest }: Settings): ContainerSpec =>
  ContainerSpec.fromPartial({
    ...rest,
    sleepAfterSeconds: rest.sleepAfterSeconds || undefined,
    restart: policy,
    ...(Object.values(backoff).some((ms) => ms !== 0) ? { backoff } : {}),
  });
const NO_BACKOFF: RestartBackoff = { initialMs: 0, maxMs: 0, resetAfterMs: 0 };
const toSettings = ({ backoff = NO_BACKOFF, restart: policy, ...rest }: ContainerSpec): Settings => ({
  ...rest,
  restart: { policy, ...backoff },
});

export const containerOptions = [...new Set(optionsOf(CONTAINER))]; // settings may share a flag
export const specFromFlags = (given: GivenFlags): ContainerSpec => toSpec(fromFlags(CONTAINER, given));

/** Reads the `container` section of a service's file. */
export const specFromFile = (map: MapReader): ContainerSpec => {
  map.require("image", "the image that its containers are made from");
  return toSpec(fromKeys(CONTAINER, map));
};
/** Returns the `container` section of a service's file, without what has its default value. */
export const containerFields = (spec: ContainerSpec): Fields => toKeys(CONTAINER, toSettings(spec));
