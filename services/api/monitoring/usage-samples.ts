/** Keeps a day of the cluster's use of CPU and memory, for the web UI's charts. Only the leader has the figures. */

import type { UsageHistory } from "../../../proto/gen/godwit/v1/api.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

const EVERY_MS = 5_000;
const KEPT = (24 * 3_600_000) / EVERY_MS;
const MAX_POINTS = 720;

type Sample = readonly [atMs: number, cpuShare: number, memoryShare: number];

export class UsageSamples implements Disposable {
  readonly #samples: Sample[] = [];
  readonly #timer: NodeJS.Timeout;
  /** The answer is cached until the next sample. */
  #history: UsageHistory | undefined;

  constructor(scheduler: Pick<Scheduler, "balancing" | "leads" | "state">, nowMs: () => number) {
    this.#timer = setInterval(() => {
      this.#history = undefined;
      if (!scheduler.leads) return void this.#samples.splice(0);
      let [cpu, cpus, memory, memories] = [0, 0, 0, 0];
      for (const [name, { info, state }] of Object.entries(scheduler.state().nodes)) {
        if (state !== NodeState.READY) continue;
        const usage = scheduler.balancing.nodeUsage(name);
        cpu += usage?.recentCpuMillis ?? 0;
        memory += usage?.memoryBytes ?? 0;
        cpus += info?.cpuMillis ?? 0;
        memories += info?.memoryBytes ?? 0;
      }
      this.#samples.push([nowMs(), cpu / (cpus || 1), memory / (memories || 1)]);
      if (this.#samples.length > KEPT) this.#samples.shift();
    }, EVERY_MS);
  }

  history(): UsageHistory {
    return (this.#history ??= this.#condensed());
  }

  /** Returns means of neighbouring samples, if there are more than a chart can show. */
  #condensed(): UsageHistory {
    const size = Math.ceil(this.#samples.length / MAX_POINTS);
    const groups = [...Map.groupBy(this.#samples, (_, at) => Math.floor(at / size)).values()];
    const means = (column: 0 | 1 | 2): number[] =>
      groups.map((group) => group.reduce((sum, sample) => sum + sample[column], 0) / group.length);
    return { atMs: means(0).map(Math.round), cpuShare: means(1), memoryShare: means(2) };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
