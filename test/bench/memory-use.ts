/** Measures the memory of the whole machine. */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

const SETTLE_MS = 5_000;

/** Counts what processes and the kernel hold for themselves on the whole machine, without caches. */
export async function usedMebibytes(): Promise<number> {
  await delay(SETTLE_MS);
  const kinds = /^(?:AnonPages|Shmem|SUnreclaim|KernelStack|PageTables|Percpu): +(\d+)/gm;
  return readFileSync("/proc/meminfo", "utf8")
    .matchAll(kinds)
    .reduce((sum, [, size]) => sum + Number(size) / 1024, 0);
}
