/**
 * Smooths the resource use of containers and nodes over their reports. A container's figures go with it when
 * it moves, and a node's are the sum of its containers'. A move therefore changes both nodes' loads at once
 * and not when the smoothing has caught up, so that no planner acts twice on the same load. Time is an
 * argument.
 */

import type { Load, ObservedAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import type { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import { balanceSettingsOf } from "../../state/rules/balancing.ts";
import type { Cluster } from "../../state/cluster.ts";
import type { News } from "../node-seen.ts";
import { Field, LoadTable } from "./load-table.ts";
import { measured, shareOf, smooth, waitedSince, weightOf, type SampleOptions } from "./smooth.ts";

const SAMPLES_PER_HALF_LIFE = 6;
const MIN_SPACING_MS = 200;
const MAX_SPACING_MS = 5_000;
/** A node counts as silent when its next sample is overdue by this much. */
const LATE_MS = 10_000;
/** Number of samples after which a node's sums are added up again. */
const SAMPLES_PER_COUNT = 64;
/** Highest CPU use of a cgroup, as a share of its host. Above 1 because the two are not read at the same moment. */
const MAX_OF_NODE = 1.05;

/** Shares of the time (0 to 1) in which some task waited for a resource; absent when not reported. */
export interface Pressure {
  readonly cpu: number;
  readonly memory: number;
  readonly io: number;
}

/** Figures that a container has, and a node as the sum of its containers'. */
interface Use {
  /** Smoothed, like the memory. */
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  /** CPU use between the last two samples. */
  readonly recentCpuMillis: number;
  /** Memory without cached files at the last sample, and how fast it has grown lately. */
  readonly residentBytes: number;
  readonly growthBytesPerSecond: number;
  /** What that growth will add within OUTLOOK_MS, as far as the container's own limit allows. */
  readonly comingBytes: number;
  /** Share of the time in which the container waits for a disk: smoothed, and between the last two samples. */
  readonly diskWait: number;
  readonly recentDiskWait: number;
  /** Smoothed rate of reading and writing. */
  readonly diskBytesPerSecond: number;
}

export interface ContainerLoad extends Use {
  readonly node: string;
  /** Share of the last ten seconds in which the container has waited for a CPU. */
  readonly cpuWait: number;
  /** How long the container's CPU use has been watched; 0 when only its memory is known. */
  readonly watchedMs: number;
  /** How long it has been watched on its present node. */
  readonly watchedHereMs: number;
}

export interface NodeUsage extends Use {
  readonly pressure: Pressure | undefined;
  /** CPU pressure between the last two samples. */
  readonly recentCpuPressure: number;
  /** The most CPU that a container got for each unit of its weight, between its last two samples. */
  readonly topShare: number;
  /** Resident memory of all containers at which the kernel kills a process; Infinity if the agent does not say. */
  readonly memoryRoomBytes: number;
  /** When the node was last sampled. */
  readonly atMs: number;
  readonly watchedMs: number;
}

class NodeEntry implements NodeUsage {
  cpuMillis = 0;
  memoryBytes = 0;
  recentCpuMillis = 0;
  residentBytes = 0;
  growthBytesPerSecond = 0;
  comingBytes = 0;
  diskWait = 0;
  recentDiskWait = 0;
  diskBytesPerSecond = 0;
  memoryRoomBytes = Infinity;
  recentCpuPressure = 0;
  topShare = 0;
  /** The kernel's average of the CPU pressure at the last sample. */
  baseCpuPressure = 0;
  pressure: Pressure | undefined;
  atMs: number;
  clockMs: number;
  /** Shortest time between two samples. Reports that arrive sooner are skipped. */
  spacingMs = MAX_SPACING_MS;
  watchedMs = 0;
  samples = 0;
  readonly number: number;
  readonly name: string;
  /** Rows of the node's containers in the table. */
  readonly containers = new Set<number>();

  constructor(number: number, name: string, atMs: number, clockMs: number) {
    this.number = number;
    this.name = name;
    this.atMs = atMs;
    this.clockMs = clockMs;
  }
}

/** The load of a node and of some of its containers, as one report contains it. */
export interface LoadNews extends News {
  readonly info: Pick<NodeInfo, "cpuMillis"> | undefined;
  readonly load: Load | undefined;
}

export class LoadBook {
  readonly #table = new LoadTable();
  readonly #nodes = new Map<string, NodeEntry>();
  /** Nodes by number. Entries of removed nodes stay empty: a leader does not see very many of them. */
  readonly #byNumber: (NodeEntry | undefined)[] = [];

  container(id: string): ContainerLoad | undefined {
    const table = this.#table;
    const row = table.find(id);
    if (row === undefined) return undefined;
    return {
      node: this.#nodeOf(row)?.name ?? "",
      cpuMillis: table.get(row, Field.cpuMillis),
      memoryBytes: table.get(row, Field.memoryBytes),
      recentCpuMillis: table.get(row, Field.recentCpuMillis),
      residentBytes: table.get(row, Field.residentBytes),
      growthBytesPerSecond: table.get(row, Field.growthBytesPerSecond),
      comingBytes: table.get(row, Field.comingBytes),
      cpuWait: table.get(row, Field.cpuWait),
      diskWait: table.get(row, Field.diskWait),
      recentDiskWait: table.get(row, Field.recentDiskWait),
      diskBytesPerSecond: table.get(row, Field.diskBytesPerSecond),
      watchedMs: table.get(row, Field.watchedMs),
      watchedHereMs: table.get(row, Field.watchedHereMs),
    };
  }
  #nodeOf(row: number): NodeEntry | undefined {
    return this.#byNumber[this.#table.get(row, Field.node)];
  }
  node(name: string): NodeUsage | undefined {
    return this.#nodes.get(name);
  }
  /** Whether the node has not been sampled lately, so that its load is unknown. */
  isSilent(name: string, nowMs: number): boolean {
    const entry = this.#nodes.get(name);
    return entry === undefined || nowMs - entry.atMs > entry.spacingMs + LATE_MS;
  }

  /** Takes in a report. Skips what was sampled only a moment ago. */
  accept(cluster: Cluster, name: string, news: LoadNews, nowMs: number): void {
    const { smoothingMs } = balanceSettingsOf(cluster.state);
    const { gone, info, listed, load, used } = news;
    // Prefer the agent's clock: it is not affected by how long the report was under way or waited to be read.
    const clockMs = measured(load?.measuredAtMs ?? 0) || nowMs;
    let entry = this.#nodes.get(name);
    const isFirst = entry === undefined;
    if (entry === undefined) {
      entry = new NodeEntry(this.#byNumber.length, name, nowMs, clockMs);
      this.#nodes.set(name, entry);
      this.#byNumber.push(entry);
    }
    entry.spacingMs = Math.min(MAX_SPACING_MS, Math.max(MIN_SPACING_MS, smoothingMs / SAMPLES_PER_HALF_LIFE));
    entry.memoryRoomBytes = load?.memoryRoomBytes ?? Infinity;
    const options: SampleOptions = {
      clockMs,
      spacingMs: entry.spacingMs,
      halfLifeMs: smoothingMs,
      mostMillis: (info?.cpuMillis ?? 0) * MAX_OF_NODE,
    };
    // This runs for each container of the cluster every few seconds, so it looks up as little as possible.
    const here = cluster.index.onNode.get(name);
    for (const some of [listed, used])
      for (const observed of some) {
        // A target also lists containers that arrive, and a source those it still holds frozen: count them on
        // the node that owns them.
        if (here?.has(observed.containerId) === true) this.#sample(cluster, entry, observed, options);
        else this.relocate(cluster, observed.containerId);
      }
    for (const id of gone) this.#leave(cluster, name, id);
    if (isFirst) this.#smoothPressure(entry, load, 0, smoothingMs);
    else this.#sampleNode(entry, load, options, nowMs);
  }

  #sample(cluster: Cluster, entry: NodeEntry, observed: ObservedAllocation, options: SampleOptions): void {
    const table = this.#table;
    const { containerId } = observed;
    // Use the id string that the state holds already, to keep only one copy in memory.
    const row =
      table.find(containerId) ??
      table.add(cluster.state.containers[containerId]?.id ?? containerId, entry.number);
    this.#settle(row, entry);
    entry.containers.add(row);
    addTo(entry, table, row, -1);
    smooth(cluster, table, row, observed, options);
    addTo(entry, table, row, 1);
  }

  /** The node no longer lists the container: counts it on the node that owns it now, if that is known. */
  #leave(cluster: Cluster, name: string, id: string): void {
    const row = this.#table.find(id);
    if (row === undefined) return;
    const node = this.#nodeOf(row);
    if (node?.name !== name) return;
    const owner = cluster.state.containers[id]?.allocation?.node;
    const there = owner === name ? undefined : this.#nodes.get(owner ?? "");
    if (there !== undefined) this.#settle(row, there);
    else {
      count(node, this.#table, row, -1);
      this.#table.remove(row);
    }
  }

  #sampleNode(entry: NodeEntry, load: Load | undefined, options: SampleOptions, nowMs: number): void {
    const sinceMs = options.clockMs - entry.clockMs;
    // Time went backwards: the host was restarted, and its counters with it.
    if (sinceMs >= 0 && sinceMs < entry.spacingMs) return;
    const elapsedMs = Math.max(0, sinceMs);
    entry.atMs = nowMs;
    entry.clockMs = options.clockMs;
    this.#smoothPressure(entry, load, elapsedMs, options.halfLifeMs);
    entry.watchedMs += elapsedMs;
    if (elapsedMs === 0) return;
    entry.topShare = 0;
    for (const row of entry.containers)
      entry.topShare = Math.max(entry.topShare, this.#table.get(row, Field.recentShare));
    entry.samples += 1;
    if (entry.samples % SAMPLES_PER_COUNT === 0) recount(entry, this.#table);
  }

  #smoothPressure(entry: NodeEntry, load: Load | undefined, elapsedMs: number, halfLifeMs: number): void {
    const now = pressureOf(load);
    const before = entry.pressure;
    entry.recentCpuPressure = waitedSince(entry.baseCpuPressure, now?.cpu ?? 0, elapsedMs);
    entry.baseCpuPressure = now?.cpu ?? 0;
    if (now === undefined || before === undefined) {
      entry.pressure = now;
      return;
    }
    const weight = weightOf(shareOf(elapsedMs, halfLifeMs), elapsedMs, entry.watchedMs) || 0;
    const mixed = (kind: keyof Pressure): number => before[kind] + weight * (now[kind] - before[kind]);
    entry.pressure = { cpu: mixed("cpu"), memory: mixed("memory"), io: mixed("io") };
  }

  /** Counts the container's use on its new node after ownership has moved. */
  relocate(cluster: Cluster, containerId: string): void {
    const row = this.#table.find(containerId);
    const there = this.#nodes.get(cluster.state.containers[containerId]?.allocation?.node ?? "");
    if (row !== undefined && there !== undefined) this.#settle(row, there);
  }

  /** Counts the container on that node, and resets its counters and its CPU and disk waits. */
  #settle(row: number, there: NodeEntry): void {
    const table = this.#table;
    const before = this.#nodeOf(row);
    if (before === there) return;
    if (before !== undefined) {
      easeDisk(before, table, row);
      count(before, table, row, -1);
    }
    for (const field of [Field.cpuWait, Field.diskWait, Field.recentDiskWait]) table.set(row, field, 0);
    count(there, table, row, 1);
    table.set(row, Field.node, there.number);
    table.set(row, Field.baseUsec, Number.NaN);
    table.set(row, Field.clockMs, Number.NaN);
    table.set(row, Field.watchedHereMs, 0);
  }

  /** Drops nodes that were removed from the cluster. */
  forget(cluster: Cluster): void {
    for (const [name, entry] of this.#nodes) {
      if (cluster.state.nodes[name] !== undefined) continue;
      this.#nodes.delete(name);
      this.#byNumber[entry.number] = undefined;
      for (const row of entry.containers) this.#table.remove(row);
    }
  }
}

const SUMMED = [
  "cpuMillis",
  "memoryBytes",
  "recentCpuMillis",
  "residentBytes",
  "growthBytesPerSecond",
  "comingBytes",
  "diskWait",
  "recentDiskWait",
  "diskBytesPerSecond",
] as const satisfies (keyof Use)[];

/** Returns the load of containers that move together. */
export const jointLoad = (loads: readonly ContainerLoad[]): ContainerLoad =>
  loads.reduce((all, one) => {
    const sum = { ...all, cpuWait: all.cpuWait + one.cpuWait };
    for (const field of SUMMED) sum[field] += one[field];
    return sum;
  });

/** This runs twice for each sample, and a loop over SUMMED would take several times as long. */
const addTo = (node: NodeEntry, table: LoadTable, row: number, sign: 1 | -1): void => {
  node.cpuMillis += sign * table.get(row, Field.cpuMillis);
  node.memoryBytes += sign * table.get(row, Field.memoryBytes);
  node.recentCpuMillis += sign * table.get(row, Field.recentCpuMillis);
  node.residentBytes += sign * table.get(row, Field.residentBytes);
  node.growthBytesPerSecond += sign * table.get(row, Field.growthBytesPerSecond);
  node.comingBytes += sign * table.get(row, Field.comingBytes);
  node.diskWait += sign * table.get(row, Field.diskWait);
  node.recentDiskWait += sign * table.get(row, Field.recentDiskWait);
  node.diskBytesPerSecond += sign * table.get(row, Field.diskBytesPerSecond);
};
const count = (node: NodeEntry, table: LoadTable, row: number, sign: 1 | -1): void => {
  if (sign === 1) node.containers.add(row);
  else if (!node.containers.delete(row)) return;
  addTo(node, table, row, sign);
  for (const field of SUMMED) if (field !== "growthBytesPerSecond") node[field] = Math.max(0, node[field]);
};

/** Lowers the node's disk waits by the leaving container's share of I/O, so that they cause no second move. */
const easeDisk = (node: NodeEntry, table: LoadTable, leaving: number): void => {
  const share = Math.min(
    1,
    table.get(leaving, Field.diskBytesPerSecond) / Math.max(1, node.diskBytesPerSecond),
  );
  if (share === 0) return;
  for (const row of node.containers)
    for (const field of [Field.diskWait, Field.recentDiskWait])
      table.set(row, field, table.get(row, field) * (1 - share));
  recount(node, table);
};

/** Adds the sums up again, because sums that are adjusted very often drift. */
const recount = (entry: NodeEntry, table: LoadTable): void => {
  for (const field of SUMMED) entry[field] = 0;
  for (const row of entry.containers) addTo(entry, table, row, 1);
};

/** Converts the PSI averages that the agent reports, in percent of the last ten seconds, to shares. */
const pressureOf = (load: Load | undefined): Pressure | undefined => {
  const pressure = load?.pressure;
  if (pressure === undefined) return undefined;
  const share = (averages: { readonly avg10: number } | undefined): number => (averages?.avg10 ?? 0) / 100;
  return {
    cpu: share(pressure.cpuSome),
    memory: share(pressure.memorySome),
    io: share(pressure.ioSome),
  };
};
