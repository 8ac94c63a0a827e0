/** Brings the values in an agent's report within bounds. */

import { isId } from "../../proto/contract/ids.ts";
import { LONGEST_WORDS, shorten } from "../../shared/text/shorten.ts";
import type { Load, ObservedAllocation, Report } from "../../proto/gen/godwit/v1/agent.ts";
import type { Standstill } from "../../proto/gen/godwit/v1/log.ts";
import type { SleepReport } from "../../proto/gen/godwit/v1/sleep.ts";
import type { Pressure } from "../../proto/gen/godwit/v1/spec.ts";
import { LONGEST_FENCE_MS } from "./lease.ts";
import { MAX_STOPPED, MAX_TEXT, standstillFault } from "./report-check.ts";

const MAX_BLOCKERS = 32;
const MAX_EXAMPLES = 8;
const MAX_STANDSTILLS = 16;
const MAX_SLEEPER_BYTES = 2 ** 44;
/** The last time that a Date can hold. */
const LATEST_MS = 8.64e15;

/**
 * Corrects the values of a report in place. Some of them come from inside containers, such as names of files,
 * and one report covers all containers of its host. So a text that is too long or an invalid number costs
 * only that value, not the whole report.
 */
export function boundReport(report: Report): void {
  if ((report.fenceMs ?? 0) > LONGEST_FENCE_MS) report.fenceMs = undefined;
  report.fenceFault = shorten(report.fenceFault, LONGEST_WORDS);
  if (report.networkFault !== undefined) report.networkFault = shorten(report.networkFault, LONGEST_WORDS);
  for (const observed of report.allocations) boundAllocation(observed);
  for (const used of report.usages) boundUsage(used);
  for (const migration of report.migrations) migration.error = shorten(migration.error, LONGEST_WORDS);
  for (const move of report.volumeMoves) move.error = shorten(move.error, LONGEST_WORDS);
  for (const fault of report.volumeFaults) {
    fault.files = shorten(fault.files, LONGEST_WORDS);
    fault.replication = shorten(fault.replication, LONGEST_WORDS);
  }
  if (report.translated !== undefined)
    report.translated.examples = report.translated.examples
      .slice(0, MAX_EXAMPLES)
      .map((one) => shorten(one, MAX_TEXT));
  if (report.encryptionTrial !== undefined)
    report.encryptionTrial.unheard = report.encryptionTrial.unheard
      .slice(0, MAX_EXAMPLES)
      .map((one) => shorten(one, MAX_TEXT));
  for (const checkpoint of report.checkpoints) {
    checkpoint.error = shorten(checkpoint.error, LONGEST_WORDS);
    checkpoint.blackoutMs = amount(checkpoint.blackoutMs);
  }
  // Records that are invalid even after correction are dropped, because the log would refuse them.
  report.standstills = report.standstills
    .slice(0, MAX_STANDSTILLS)
    .map(boundStandstill)
    .filter((standstill) => standstillFault(standstill) === undefined);
  report.replicas = report.replicas.filter(({ copiedAtMs }) => copiedAtMs > 0 && copiedAtMs <= LATEST_MS);
  if (report.load !== undefined) boundLoad(report.load);
}

/** Fields that a container's entry and a separate report of its usage have in common. */
type Used = Pick<ObservedAllocation, "healthOutput" | "memoryKills" | "pressure" | (typeof COUNTS)[number]>;
/**
 * Fields that clients receive as integers. A single value that is not an integer would make the whole answer
 * fail.
 */
const COUNTS = [
  "memoryBytes",
  "cpuUsageUsec",
  "readBytes",
  "writtenBytes",
  "receivedBytes",
  "sentBytes",
  "diskUsedBytes",
  "residentBytes",
] as const;

function boundAllocation(observed: ObservedAllocation): void {
  observed.message = shorten(observed.message, LONGEST_WORDS);
  observed.warning &&= shorten(observed.warning, LONGEST_WORDS);
  observed.settingsFailure &&= shorten(observed.settingsFailure, LONGEST_WORDS);
  boundUsage(observed);
  if (observed.sleep !== undefined) boundSleep(observed.sleep);
  if (observed.blockers.length > 0)
    observed.blockers = observed.blockers.slice(0, MAX_BLOCKERS).map(({ kind, passing, reason }) => ({
      kind: shorten(kind, MAX_TEXT),
      reason: shorten(reason, LONGEST_WORDS),
      passing,
    }));
  // A shortened name matches no node's features, so the container then stays where it is.
  if (observed.needs.length > 0)
    observed.needs = observed.needs.slice(0, MAX_BLOCKERS).map((need) => shorten(need, MAX_TEXT));
}

/** These values need bounds because the state machine increments the generation and sums the sizes. */
function boundSleep(sleep: SleepReport): void {
  sleep.answeredGeneration = Math.min(sleep.answeredGeneration, 2 ** 31);
  sleep.failure = shorten(sleep.failure, LONGEST_WORDS);
  sleep.wakeMs = amount(sleep.wakeMs);
  const { asleep } = sleep;
  if (asleep === undefined) return;
  asleep.sinceMs = Math.min(amount(asleep.sinceMs), LATEST_MS);
  asleep.memoryBytes = Math.min(asleep.memoryBytes, MAX_SLEEPER_BYTES);
  asleep.diskBytes = Math.min(asleep.diskBytes, MAX_SLEEPER_BYTES);
  asleep.lacks = shorten(asleep.lacks, MAX_TEXT);
}

function boundUsage(used: Used): void {
  for (const name of COUNTS) {
    const value = used[name];
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0))
      used[name] = Math.min(Math.floor(amount(value)), Number.MAX_SAFE_INTEGER);
  }
  used.healthOutput = shorten(used.healthOutput, LONGEST_WORDS);
  if (used.memoryKills !== undefined) used.memoryKills.process = shorten(used.memoryKills.process, MAX_TEXT);
  if (used.pressure !== undefined) boundPressure(used.pressure);
}

const boundStandstill = (standstill: Standstill): Standstill => ({
  ...standstill,
  reason: shorten(standstill.reason, MAX_TEXT),
  containerIds: standstill.containerIds.filter(isId).slice(0, MAX_STOPPED),
});

/** Corrects the load, by which placements are ranked. */
function boundLoad(load: Load): void {
  load.cpuMillisUsed = amount(load.cpuMillisUsed);
  load.memoryBytesUsed = amount(load.memoryBytesUsed);
  load.load1 = amount(load.load1);
  load.diskBytesFree = amount(load.diskBytesFree);
  if (amount(load.memoryRoomBytes ?? 1) === 0) load.memoryRoomBytes = undefined;
  if (load.pressure !== undefined) boundPressure(load.pressure);
}

function boundPressure(pressure: Pressure): void {
  const { cpuSome, ioFull, ioSome, memoryFull, memorySome } = pressure;
  for (const averages of [cpuSome, memorySome, memoryFull, ioSome, ioFull]) {
    if (averages === undefined) continue;
    averages.avg10 = percent(averages.avg10);
    averages.avg60 = percent(averages.avg60);
    averages.avg300 = percent(averages.avg300);
  }
}

const amount = (value: number): number => (value >= 0 && value < Infinity ? value : 0);
const percent = (value: number): number => Math.min(100, amount(value));
