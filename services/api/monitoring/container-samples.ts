/**
 * Keeps an hour of each container's use of CPU and memory, for the web UI's charts. Only the leader has the figures. A
 * large cluster is sampled less often, so that the samples never take more than 16 MiB.
 */

import { setImmediate as turn } from "node:timers/promises";

import type { ContainerUsageHistory } from "../../../proto/gen/godwit/v1/overview.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

const KEPT_MS = 3_600_000;
const TICK_MS = 5_000;
const MAX_SAMPLES = 2 ** 21;
/** Sampling yields to the event loop after this many containers. */
const SLICE = 500;

type Source = Pick<Scheduler, "containerIds" | "leads"> & {
  readonly balancing: Pick<Scheduler["balancing"], "usageOf">;
};

/** A round has two figures for each slot. They are NaN if its container did not run. */
interface Round {
  readonly atMs: number;
  readonly figures: Float32Array;
}

/** A slot is reused after its container is gone, so rounds before `sinceMs` belong to another container. */
interface Slot {
  readonly at: number;
  readonly sinceMs: number;
  seenAtMs: number;
}

export class ContainerSamples implements Disposable {
  readonly #scheduler: Source;
  readonly #timer: NodeJS.Timeout;
  readonly #slots = new Map<string, Slot>();
  readonly #free: number[] = [];
  #rounds: Round[] = [];
  #everyMs = TICK_MS;
  #isSampling = false;

  constructor(scheduler: Source, nowMs: () => number) {
    this.#scheduler = scheduler;
    this.#timer = setInterval(() => void this.sample(nowMs()), TICK_MS);
  }

  /** Takes a round of samples, if one is due. */
  async sample(atMs: number): Promise<void> {
    if (!this.#scheduler.leads) return void (this.#rounds = []);
    const sinceMs = Math.abs(atMs - (this.#rounds.at(-1)?.atMs ?? -Infinity));
    if (this.#isSampling || sinceMs < this.#everyMs - TICK_MS / 2) return;
    this.#isSampling = true;
    const ids = [...this.#scheduler.containerIds()];
    const figures = await this.#figuresOf(ids, atMs);
    const ticks = Math.ceil(((figures.length / 2) * KEPT_MS) / TICK_MS / MAX_SAMPLES);
    this.#everyMs = Math.max(1, ticks) * TICK_MS;
    const rounds = this.#rounds.filter((round) => round.atMs < atMs && round.atMs > atMs - KEPT_MS);
    this.#rounds = [...rounds, { atMs, figures }];
    // A cluster that has grown quickly has more rounds than its new size allows.
    let samples = this.#rounds.reduce((sum, round) => sum + round.figures.length / 2, 0);
    while (samples > MAX_SAMPLES) samples -= (this.#rounds.shift()?.figures.length ?? 0) / 2;
    this.#isSampling = false;
  }

  async #figuresOf(ids: readonly string[], atMs: number): Promise<Float32Array> {
    const size = (): number => this.#slots.size + this.#free.length;
    const figures = new Float32Array(2 * (size() + ids.length)).fill(Number.NaN);
    for (const [number, id] of ids.entries()) {
      if (number % SLICE === SLICE - 1) await turn();
      const slot = this.#slots.get(id) ?? { at: this.#free.pop() ?? size(), sinceMs: atMs, seenAtMs: atMs };
      this.#slots.set(id, slot);
      slot.seenAtMs = atMs;
      const { load, observed } = this.#scheduler.balancing.usageOf(id) ?? {};
      if (observed === undefined || load === undefined || load.watchedMs === 0) continue;
      figures[2 * slot.at] = load.recentCpuMillis;
      figures[2 * slot.at + 1] = observed.memoryBytes;
    }
    for (const [id, { at, seenAtMs }] of this.#slots) {
      if (seenAtMs === atMs) continue;
      this.#slots.delete(id);
      this.#free.push(at);
    }
    return figures.slice(0, 2 * size());
  }

  history(id: string): ContainerUsageHistory {
    const { at = 0, sinceMs = Infinity } = this.#slots.get(id) ?? {};
    const own = this.#rounds.filter(
      ({ atMs, figures }) => atMs >= sinceMs && Number.isFinite(figures[2 * at]),
    );
    return {
      atMs: own.map(({ atMs }) => atMs),
      cpuMillis: own.map(({ figures }) => figures[2 * at] ?? 0),
      memoryBytes: own.map(({ figures }) => figures[2 * at + 1] ?? 0),
      everyMs: this.#everyMs,
    };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
