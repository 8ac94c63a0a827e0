import { expect, test } from "vitest";

import type { ContainerLoad } from "./load.ts";
import { type NodeLoad, shifted } from "./node-load.ts";
import { reliefOf } from "./waiting.ts";

const NOTHING = { growthBytesPerSecond: 0, comingBytes: 0, topShare: 0, diskBytesPerSecond: 0 };

const nodeOf = (cpu: number, pressure: number): NodeLoad => ({
  ...NOTHING,
  ...{ node: "n", cores: 1, memoryBytes: 1, memory: 0, disk: 0, spareBytes: Infinity },
  cpu,
  pressure: { cpu: pressure, memory: 0, io: 0 },
});

/** Returns the waiting for CPUs that a container adds when it comes from an idle node. */
function addedBy(cpuMillis: number, to: NodeLoad): number {
  const load: ContainerLoad = {
    ...NOTHING,
    ...{ node: "n", cpuMillis, recentCpuMillis: cpuMillis, memoryBytes: 0, residentBytes: 0 },
    ...{ cpuWait: 0, diskWait: 0, recentDiskWait: 0, watchedMs: 0, watchedHereMs: 0 },
  };
  const from = nodeOf(cpuMillis / 1_000, 0);
  return -reliefOf(load, { from, to }, { from: shifted(from, load, -1), to: shifted(to, load, 1) }).cpu;
}

test("a target where nobody waits in spite of its load is expected to stay so, until it is nearly full", () => {
  const [even, uneven] = [nodeOf(0.45, 0), nodeOf(0.45, 0.3)];
  expect(addedBy(100, even)).toBeGreaterThan(0);
  expect(addedBy(100, even)).toBeLessThan(addedBy(100, uneven) / 5);
  expect(addedBy(450, even)).toBeGreaterThan(0.5);
});
