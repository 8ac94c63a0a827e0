/** Measures the memory of the whole machine, or of one agent. */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import type { TestCluster } from "../e2e/cluster.ts";

const SETTLE_MS = 5_000;

/** Counts what processes and the kernel hold for themselves on the whole machine, without caches. */
export async function usedMebibytes(): Promise<number> {
  await delay(SETTLE_MS);
  const kinds = /^(?:AnonPages|Shmem|SUnreclaim|KernelStack|PageTables|Percpu): +(\d+)/gm;
  return readFileSync("/proc/meminfo", "utf8")
    .matchAll(kinds)
    .reduce((sum, [, size]) => sum + Number(size) / 1024, 0);
}

/** Returns the memory that the agent of n1 has for itself, without the pages of its program's files. */
export async function agentMebibytes(cluster: TestCluster): Promise<number> {
  const status = readFileSync(`/proc/${await cluster.dev.node("n1").agentPid()}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1]) / 1024;
}
