/** Runs one seed from its first event to its last. */

import { SimCluster } from "./cluster.ts";
import { shuffleGroup } from "./everything/sleeping-group.ts";
import { scheduleFaults } from "./faults.ts";
import { scheduleInterruptions } from "./interruptions.ts";
import { leakLateReports } from "./late-reports.ts";
import { Operator } from "./operator.ts";
import { scheduleOutage } from "./outage.ts";
import { checkNothingHidden } from "./storage/hidden-files.ts";
import { scheduleTheft } from "./stolen.ts";
import { scheduleSleep } from "./sleep/events.ts";
import { loseWithCheckpoint } from "./lost-with-checkpoint.ts";
import { hasEverything, hasShutdowns, POWER_OFFSET } from "./seed-kind.ts";
import { scheduleShutdowns } from "./shutdowns.ts";
import { scheduleSplits } from "./splits.ts";
import { scheduleDeafLeaders } from "./deaf-leaders.ts";
import { unsettled } from "./settling.ts";
import { hasSharers } from "./storage/requests.ts";
import { install, World } from "./world.ts";
import { scheduleZones } from "./zones.ts";
import { loseHost } from "./everything/last-scene.ts";

/** Time for the cluster to settle. It is longer than all timeouts in the product. */
const SETTLES_WITHIN_MS = 600_000;
/**
 * Time between two checks. It is not a multiple of a second, or each check would come just after the same
 * periodic entry.
 */
const LOOK_MS = 1_013;

export interface Outcome {
  readonly seed: number;
  /** Undefined means that no rule was broken. */
  readonly violation: string | undefined;
  /** Hash of all lines of the trace. Two runs of a seed have the same. */
  readonly traceHash: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly entries: number;
  readonly counts: Readonly<Record<string, number>>;
  /** The last lines of the trace before the violation. */
  readonly lines: readonly string[];
}

/** Runs until the cluster has settled. Returns what is still missing if it does not. */
const settle = async (cluster: SimCluster): Promise<string | undefined> => {
  const { world } = cluster;
  let open: string | undefined = "it has not begun";
  const untilMs = world.nowMs + SETTLES_WITHIN_MS;
  while (open !== undefined && world.violation === undefined && world.nowMs < untilMs) {
    await world.runUntil(world.nowMs + LOOK_MS);
    open = unsettled(cluster);
  }
  return open;
};

export const simulate = async (
  seed: number,
  options: { readonly keepLines?: number } = {},
): Promise<Outcome> => {
  const world = new World(seed, { keepLines: options.keepLines ?? 0 });
  install(world);
  const thrown = (error: unknown): void => world.thrown(error);
  process.on("unhandledRejection", thrown);
  const cluster = new SimCluster(world);
  const operator = new Operator(cluster);
  const length = world.random.fork("length");
  const isLong =
    (cluster.storage ?? cluster.power) !== undefined || ["outage", "deaf leaders"].includes(cluster.kind);
  const troubledMs = length.pick(isLong ? [80_000, 160_000] : [20_000, 40_000, 80_000]);
  cluster.start();
  operator.begin(troubledMs);
  cluster.storage?.begin(troubledMs);
  if (cluster.kind !== "outage") scheduleFaults(cluster, troubledMs);
  else if (!cluster.isCalm) scheduleOutage(cluster, troubledMs);
  if (cluster.kind === "splits") scheduleSplits(cluster, troubledMs);
  if (cluster.kind === "deaf leaders") scheduleDeafLeaders(cluster, troubledMs);
  if (cluster.storage === undefined) {
    scheduleZones(cluster, operator, troubledMs);
    scheduleInterruptions(cluster, operator, troubledMs);
    scheduleTheft(cluster, operator, troubledMs);
  }
  if (cluster.hasSleep) scheduleSleep(cluster, troubledMs);
  if (hasShutdowns(seed) && cluster.kind !== "outage") scheduleShutdowns(cluster, operator, troubledMs);
  cluster.power?.begin(operator, troubledMs);
  await world.runUntil(troubledMs);
  cluster.heal();
  const checkNobodyWaited = await cluster.power?.end(operator);
  let open = await settle(cluster);
  if (open === undefined && cluster.kind === "splits" && seed < POWER_OFFSET) {
    await leakLateReports(cluster);
    open = await settle(cluster);
  }
  if (open === undefined && (await loseWithCheckpoint(cluster, operator, seed))) open = await settle(cluster);
  if (open === undefined && hasEverything(seed) && hasSharers(seed)) {
    await shuffleGroup(cluster, operator);
    open = await settle(cluster);
  }
  if (open === undefined && hasEverything(seed)) {
    await loseHost(cluster, seed);
    open = await settle(cluster);
  }
  if (open !== undefined) world.violated(`not settled after ${SETTLES_WITHIN_MS / 1_000} s: ${open}`);
  for (const { id, replica } of cluster.schedulers.values())
    if (open === undefined && replica !== undefined) cluster.referee.compare(id, replica);
  if (cluster.storage !== undefined && open === undefined) await checkNothingHidden(cluster);
  if (open === undefined) checkNobodyWaited?.();
  const broken = operator.broken();
  if (broken !== undefined) world.violated(broken);
  process.off("unhandledRejection", thrown);
  return {
    seed,
    violation: world.violation?.message,
    traceHash: world.traceHash(),
    events: world.events,
    virtualMs: world.nowMs,
    entries: cluster.server.last,
    counts: Object.fromEntries([
      ...cluster.counts,
      ...cluster.referee.counts,
      ...operator.counts,
      ...cluster.conditions.fates,
    ]),
    lines: world.lines,
  };
};
