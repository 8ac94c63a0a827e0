/** Estimates what a move will cost from what earlier moves have cost, until its host has made a forecast. Does no I/O. */

import { MigrationState, type Migration } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";

/** Typical figures for a small container that is moved by pre-copy, and what each GB of memory adds. */
const TYPICAL_BLACKOUT_MS = 120;
const BLACKOUT_MS_PER_GB = 60;
const TYPICAL_TOTAL_MS = 1_500;
const TOTAL_MS_PER_GB = 8_000;
const GB = 1e9;
/** Number of the newest moves that are considered: of the container itself, and of all. */
const OWN_MOVES = 5;
const LATEST_MOVES = 50;
/**
 * Moves of other containers show how fast these hosts are, but change the typical figures at most by this
 * factor.
 */
const MAX_FACTOR = 10;

/** CPU time of each host for a move: cores while it lasts, and core seconds for each GB that is sent. */
const CORES_WHILE_MOVING = 0.25;
const CORE_SECONDS_PER_GB = 1;
/** Cost of the blackout to clients that wait for an answer, in cores. The container's own lost work is added. */
const CORES_OF_CLIENTS = 1;
/** Price of CPU time on an idle host; the strain of a busy one is added to it. */
const IDLE_SHARE = 0.5;

export interface MoveCost {
  readonly blackoutMs: number;
  readonly totalMs: number;
  readonly sentBytes: number;
}

const median = (values: number[]): number | undefined => values.sort((a, b) => a - b)[values.length >> 1];

const typical = (memoryBytes: number): MoveCost => ({
  blackoutMs: TYPICAL_BLACKOUT_MS + (BLACKOUT_MS_PER_GB * memoryBytes) / GB,
  totalMs: TYPICAL_TOTAL_MS + (TOTAL_MS_PER_GB * memoryBytes) / GB,
  sentBytes: memoryBytes,
});

/** Finished moves in the log, newest last. */
export class MoveHistory {
  readonly #own = new Map<string, Migration[]>();
  readonly #factors: Readonly<Record<keyof MoveCost, number>>;

  constructor({ index, state }: Cluster) {
    const latest: Migration[] = [];
    for (const id of index.ended) {
      const migration = state.migrations[id];
      if (migration?.state !== MigrationState.FINISHED || (migration.figures?.blackoutMs ?? 0) === 0)
        continue;
      const own = this.#own.get(migration.containerId);
      if (own === undefined) this.#own.set(migration.containerId, [migration]);
      else own.push(migration);
      latest.push(migration);
    }
    const recent = latest.slice(-LATEST_MOVES);
    const factor = (kind: keyof MoveCost): number => {
      const ratios = recent.map(
        ({ figures }) => (figures?.[kind] ?? 0) / typical(figures?.memoryBytes ?? 0)[kind],
      );
      const middle = median(ratios.filter((ratio) => ratio > 0 && Number.isFinite(ratio))) ?? 1;
      return Math.min(MAX_FACTOR, Math.max(1 / MAX_FACTOR, middle));
    };
    this.#factors = {
      blackoutMs: factor("blackoutMs"),
      totalMs: factor("totalMs"),
      sentBytes: factor("sentBytes"),
    };
  }

  of(containerId: string): readonly Migration[] {
    return this.#own.get(containerId) ?? [];
  }

  /** Expected cost, from the container's own moves or else from its size and the moves of others. */
  expect(containerId: string, memoryBytes: number): MoveCost {
    const size = typical(memoryBytes);
    const own = this.of(containerId).slice(-OWN_MOVES);
    const cost = (kind: keyof MoveCost): number => {
      // Scale the cost of an earlier move to the container's present size as the typical figures grow.
      const mine = own.map(({ figures }) => {
        const then = typical(figures?.memoryBytes ?? memoryBytes)[kind];
        return ((figures?.[kind] ?? 0) * size[kind]) / Math.max(1, then);
      });
      return median(mine) ?? size[kind] * this.#factors[kind];
    };
    return { blackoutMs: cost("blackoutMs"), totalMs: cost("totalMs"), sentBytes: cost("sentBytes") };
  }

  /** Mean time between the container's moves; undefined when it was moved less than twice. */
  stayMs(containerId: string): number | undefined {
    const own = this.of(containerId);
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined || own.length < 2) return undefined;
    return (last.switchedAtMs - first.switchedAtMs) / (own.length - 1);
  }
}

/** Containers that move together share one link, and all of them are frozen until the last is restored. */
export const jointCost = (costs: readonly MoveCost[]): MoveCost =>
  costs.reduce((all, one) => ({
    blackoutMs: Math.max(all.blackoutMs, one.blackoutMs),
    totalMs: all.totalMs + one.totalMs,
    sentBytes: all.sentBytes + one.sentBytes,
  }));

/**
 * Returns the cost of a move in seconds of one core: for the containers, their clients, and both hosts. CPU time
 * costs more on a busier host.
 */
export const coreSecondsOf = (
  cost: MoveCost,
  containers: number,
  cpuMillis: number,
  strains: readonly [from: number, to: number],
): number => {
  const host = (CORES_WHILE_MOVING * cost.totalMs) / 1_000 + (CORE_SECONDS_PER_GB * cost.sentBytes) / GB;
  const hosts = strains.reduce((sum, strain) => sum + host * (IDLE_SHARE + strain), 0);
  return (cost.blackoutMs / 1_000) * (cpuMillis / 1_000 + containers * CORES_OF_CLIENTS) + hosts;
};
