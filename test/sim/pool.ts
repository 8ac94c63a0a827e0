/** Runs seeds in worker threads. */

import { Worker } from "node:worker_threads";
import type { Outcome } from "./simulation.ts";

/** CPU time after which a seed counts as endless. A seed normally takes a fraction of a second. */
const SEED_LIMIT_SECONDS = 120;
const LOOK_MS = 5_000;
/** Each seed leaves about a megabyte in its worker, so a worker is replaced after this many. */
const SEEDS_PER_WORKER = 700;

export interface PoolOptions {
  readonly threads: number;
  readonly bug?: string;
  readonly keepLines?: number;
  /** Returns false when no more seeds should be run. */
  readonly onOutcome: (outcome: Outcome) => boolean;
}

const endless = (seed: number): Outcome => ({
  seed,
  violation: `the seed has not ended after ${SEED_LIMIT_SECONDS} s: something goes round and round`,
  traceHash: "",
  events: 0,
  virtualMs: 0,
  entries: 0,
  counts: {},
  lines: [],
});

/** Runs each seed once, until there are no more or `onOutcome` returns false. */
export const runSeeds = async (seeds: Iterable<number>, options: PoolOptions): Promise<void> => {
  const queue = seeds[Symbol.iterator]();
  let goesOn = true;
  const one = (worker: Worker, seed: number): Promise<Outcome> =>
    new Promise((resolve, reject) => {
      let before: NodeJS.CpuUsage | undefined;
      const look = async (): Promise<void> => {
        const now = await worker.cpuUsage();
        before ??= now;
        if (now.user - before.user > SEED_LIMIT_SECONDS * 1e6) onMessage(endless(seed));
      };
      // A worker that has ended meanwhile does not answer.
      const timer = setInterval(() => void look().catch(() => undefined), LOOK_MS);
      const end = (): void => {
        clearInterval(timer);
        worker.off("message", onMessage);
        worker.off("error", onError);
      };
      const onMessage = (outcome: Outcome): void => {
        end();
        resolve(outcome);
      };
      const onError = (error: Error): void => {
        end();
        reject(new Error(`seed ${seed}: ${error.message}`, { cause: error }));
      };
      worker.on("message", onMessage);
      worker.on("error", onError);
      worker.postMessage(seed);
    });
  const thread = async (): Promise<void> => {
    const worker = new Worker(new URL("./worker.ts", import.meta.url), {
      workerData: { bug: options.bug, keepLines: options.keepLines ?? 0 },
      // Nearly all objects die with their seed, and are cheapest to collect while they are young.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    try {
      for (let count = 0; goesOn && count < SEEDS_PER_WORKER; count += 1) {
        const next = queue.next();
        if (next.done === true) return;
        const outcome = await one(worker, next.value);
        goesOn &&= options.onOutcome(outcome);
        if (outcome.traceHash === "") return;
      }
    } finally {
      await worker.terminate();
    }
    if (goesOn) await thread();
  };
  await Promise.all(Array.from({ length: options.threads }, thread));
};
