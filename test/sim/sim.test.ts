import { readFile } from "node:fs/promises";
import { stripTypeScriptTypes } from "node:module";
import { beforeAll, describe, expect, test } from "vitest";
import { FATES, type Fate } from "./conditions.ts";
import { plant } from "./plant.ts";
import { PLANTED } from "./planted-bugs.ts";
import { faultsOf, run } from "./outcomes.ts";
import {
  FIRST_SEED_WITH_EVERYTHING,
  FIRST_SHUTDOWN_SEED,
  FIRST_SLEEP_SEED,
  FIRST_STORAGE_SEED,
  POWER_OFFSET,
} from "./seed-kind.ts";
import type { Outcome } from "./simulation.ts";

const SEEDS = 150;
const WITH_STORAGE = 30;
/** The target of a group loses its power when only one container has run. If a change of timing takes that from this seed, look for another. */
const GROUP_SEED = 1_000_784;
const WITH_SLEEP = 5;
/** Sleepers move in few seeds. If a change of timing takes that from these, look for others. */
const SLEEP_SEED = FIRST_SLEEP_SEED + 16;
const WITH_EVERYTHING = 8;
/** A job's node is removed, without and with a replica; two replicas want one place; a drain aborts a group's move. */
const RARE_WITH_EVERYTHING = [3_000_117, 3_000_355, 3_000_182, 3_001_512];
/** One seed in twenty saves a database after a notice. If a change of timing takes that from this one, look for another. */
const NOTICE_SEED = 3_000_013;
const WITH_POWER = 2;
const WITH_SHUTDOWNS = 7;
/** One seed in six saves a container for a shutdown. If a change of timing takes that from these, look for others. */
const SHUTDOWN_SEED = FIRST_SHUTDOWN_SEED + 10;
/** In this one, a sleeper wakes, exits and starts again on its target before its move has ended. */
const RESTART_SEED = 2_500_145;
/** The seeds are arbitrary but fixed, so that a failure is caused by the change under test. */
const FIRST_SEED = 50_001;
/** Only one seed in hundreds stops a restore. If a change of timing takes that from this one, look for another. */
const RARE_SEED = 50_162;

/** Number of seeds that are run again, in a new thread and in another order. */
const AGAIN = 2;

const KINDS = {
  plain: [...Array.from({ length: SEEDS - 1 }, (_, at) => FIRST_SEED + at), RARE_SEED],
  storage: [...Array.from({ length: WITH_STORAGE }, (_, at) => FIRST_STORAGE_SEED + at), GROUP_SEED],
  sleep: Array.from({ length: WITH_SLEEP }, (_, at) => SLEEP_SEED + at),
  shutdowns: [...Array.from({ length: WITH_SHUTDOWNS - 1 }, (_, at) => SHUTDOWN_SEED + at), RESTART_SEED],
  everything: [
    ...Array.from({ length: WITH_EVERYTHING }, (_, at) => FIRST_SEED_WITH_EVERYTHING + at),
    ...RARE_WITH_EVERYTHING,
    NOTICE_SEED,
  ],
  power: Array.from({ length: WITH_POWER }, (_, at) => POWER_OFFSET + 1 + at),
};

describe("simulation", () => {
  let all: Outcome[] = [];
  let outcomes: Outcome[] = [];
  const outcomesOf = (seeds: readonly number[]): Outcome[] => all.filter(({ seed }) => seeds.includes(seed));
  // A new thread needs several seconds until its code is optimized, so one runs them all.
  beforeAll(async () => {
    all = await run(Object.values(KINDS).flat());
    outcomes = outcomesOf(KINDS.plain);
  });

  test(`${SEEDS} seeds break no rule`, () => {
    expect(faultsOf(outcomes)).toEqual([]);
    expect(outcomes).toHaveLength(SEEDS);
  });

  // Without events in the cluster, the simulation would find nothing.
  const sum = (...kinds: string[]): number =>
    outcomes.reduce(
      (total, { counts }) => total + kinds.reduce((of, kind) => of + (counts[kind] ?? 0), 0),
      0,
    );
  test.each([
    ["migrationSwitched", 50],
    ["migrationAborted", 50],
    // Each of the two happens only a few times in a thousand seeds.
    ["migrationReturned or migrationLost", 1],
    ["drainEnded", 50],
    ["leaderElected", 50],
    ["nodeRemoved", 1],
    ["checkpointStored", 50],
    ["balanceMeasured", 5],
    ["outage that may stop nobody", 10],
    ["outage with a straggler", 1],
    ["outage after a clearance", 1],
    ["stop of a restore", 1],
    ["hosts are cut off over and over", 10],
    ["old reports arrive", 10],
    ["nodeFenced", 10],
    ["nodeStoodStill", 10],
    ["dump rehearsed", 50],
  ])("%s happens at least %i times", (kind, times) => {
    expect(sum(...kind.split(" or "))).toBeGreaterThanOrEqual(times);
  });

  test.each([
    "report",
    "answer to a report",
    "order",
    "beat",
    "question for the leader",
    "append",
    "answer to an append",
    "log read",
    "snapshot or snapshot read",
    "notice of an entry",
    "question between hosts",
    "answer between hosts",
  ])("a %s is sometimes lost or late, and where possible also repeated or overtaken", (kind) => {
    const isOfNats = /report|order|beat|leader/.test(kind);
    const fates: readonly Fate[] = isOfNats ? FATES : ["lost", "late"];
    for (const fate of fates)
      expect(sum(...kind.split(" or ").map((one) => `${one} ${fate}`)), fate).toBeGreaterThan(0);
  });

  test("a seed gives the same run each time", async () => {
    const again = await run(KINDS.plain.slice(-AGAIN).toReversed());
    const first = outcomes.slice(-AGAIN);
    expect(again.map(({ traceHash }) => traceHash)).toEqual(first.map(({ traceHash }) => traceHash));
    expect(new Set(first.map(({ traceHash }) => traceHash)).size).toBe(AGAIN);
  });

  test(`${KINDS.storage.length} seeds with storage break no rule`, () => {
    const ran = outcomesOf(KINDS.storage);
    expect(faultsOf(ran)).toEqual([]);
    for (const kind of [
      "replica called fresh",
      "replica took over",
      "volumes moved",
      "volumeRemoved",
      "volumeRestored",
      "backup expired",
      "overtaken by its group",
    ])
      expect(
        ran.some(({ counts }) => kind in counts),
        kind,
      ).toBe(true);
  });

  test(`${WITH_SLEEP} seeds with sleep break no rule`, () => {
    const ran = outcomesOf(KINDS.sleep);
    expect(faultsOf(ran)).toEqual([]);
    const kinds = ran.flatMap(({ counts }) => Object.keys(counts));
    expect(kinds).toEqual(expect.arrayContaining(["fell asleep", "woken by a packet", "sleeper received"]));
  });

  test(`${WITH_SHUTDOWNS} seeds with shutdowns break no rule`, () => {
    const ran = outcomesOf(KINDS.shutdowns);
    expect(faultsOf(ran)).toEqual([]);
    const kinds = ran.flatMap(({ counts }) => Object.keys(counts));
    expect(kinds).toEqual(
      expect.arrayContaining(["leavingEnded", "saved for a shutdown", "shutdown was ready in time"]),
    );
  });

  test(`${WITH_POWER} seeds that save power break no rule`, () => {
    const ran = outcomesOf(KINDS.power);
    expect(faultsOf(ran)).toEqual([]);
    const kinds = ran.flatMap(({ counts }) => Object.keys(counts));
    expect(kinds).toEqual(expect.arrayContaining(["host switched off", "host switched on"]));
  });

  test(`${KINDS.everything.length} seeds with all features break no rule`, () => {
    const ran = outcomesOf(KINDS.everything);
    expect(faultsOf(ran)).toEqual([]);
    expect(ran.flatMap(({ counts }) => Object.keys(counts))).toEqual(
      expect.arrayContaining(["jobAttemptEnded", "what-if said: waits", "saved database lost its host"]),
    );
  });

  test("the balancer moves containers that share a volume", () => {
    expect(all.some(({ counts }) => "group balanced" in counts)).toBe(true);
  });

  test.each(PLANTED)("the planted bug $name matches existing lines, and can be loaded", async (bug) => {
    expect(bug.rewrites.length).toBeGreaterThan(0);
    for (const { file } of bug.rewrites) {
      const source = await readFile(new URL(`../../${file}`, import.meta.url), "utf8");
      const planted = plant(bug, file, source);
      expect(planted).not.toBe(source);
      expect(() => stripTypeScriptTypes(planted)).not.toThrow();
    }
  });
});
