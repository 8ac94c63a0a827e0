/** Results of the scheduler's benchmark, and their table. */

import type { Disk } from "./disk.ts";
import type { Row } from "../table.ts";

/** Delays during a period of time, in milliseconds. */
export interface Stall {
  readonly appendMedianMs: number;
  readonly appendMaxMs: number;
  readonly loopMaxMs: number;
}

export interface Stalls {
  readonly snapshotMs: number;
  /** While a snapshot was made. */
  readonly during: Stall;
  /** Without a snapshot. These delays come from the machine and the reports. */
  readonly without: Stall;
}

export interface Others extends Stalls {
  readonly loadMs: number;
  readonly snapshotLoadMs: number;
  readonly takeOverMs: number;
  readonly failOverMs: number;
}

export interface Figures extends Others, Disk {
  readonly nodes: number;
  readonly containers: number;
  readonly placementsPerSecond: number;
  /** CPU time of the process for each placement, in microseconds. */
  readonly cpuUsEach: number;
  /** Share of the time for all placements in which the scheduler's event loop was busy. */
  readonly busyShare: number;
  /** Number of log entries that all placements needed. */
  readonly entries: number;
  readonly runMedianMs: number;
  readonly run99Ms: number;
  readonly pacedMedianMs: number;
  readonly paced99Ms: number;
  readonly bytesPerContainer: number;
  readonly loadStallMs: number;
  readonly drainPlanMs: number;
  readonly balancingRoundMs: number;
  readonly reportsCpuShare: number;
}

const MEASURED: Readonly<Record<string, (one: Figures) => number>> = {
  containers: (one) => one.containers,
  "durable placements a second": (one) => one.placementsPerSecond,
  "CPU time for each, µs": (one) => one.cpuUsEach,
  "memory for each, bytes": (one) => one.bytesPerContainer,
  "a `run` at full load: median, ms": (one) => one.runMedianMs,
  "a `run` at full load: 99 %, ms": (one) => one.run99Ms,
  "a `run` at 1,000 a second: median, ms": (one) => one.pacedMedianMs,
  "a `run` at 1,000 a second: 99 %, ms": (one) => one.paced99Ms,
  "a sync of the idle disk: median, ms": (one) => one.syncMedianMs,
  "a sync of the idle disk: 99 %, ms": (one) => one.sync99Ms,
  "planning a drain of one node, ms": (one) => one.drainPlanMs,
  "a round of balancing, ms": (one) => one.balancingRoundMs,
  "taking the nodes' reports, cores": (one) => one.reportsCpuShare,
  "a start from the log, s": (one) => one.loadMs / 1000,
  "a start from a log snapshot, s": (one) => one.snapshotLoadMs / 1000,
  "a new leader after a stop, s": (one) => one.takeOverMs / 1000,
  "a new leader after a kill, s": (one) => one.failOverMs / 1000,
  "making a log snapshot, s": (one) => one.snapshotMs / 1000,
  "longest append meanwhile, ms": (one) => one.during.appendMaxMs,
  "longest append otherwise, ms": (one) => one.without.appendMaxMs,
};

/** Each cluster has a column. The remaining figures are only in the JSON. */
export const rowsOf = (figures: readonly Figures[]): Row[] =>
  Object.entries(MEASURED).map(([measured, pick]) => ({
    measured,
    ...Object.fromEntries(figures.map((one) => [`${one.nodes} nodes`, pick(one)])),
  }));
