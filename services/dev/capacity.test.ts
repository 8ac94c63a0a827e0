import { expect, test } from "vitest";

import { hierarchiesOfHosts, parseCapacity } from "./capacity.ts";
import type { CgroupHierarchy } from "./cgroups.ts";

test("a capacity is enforced only if CPUs or memory are given", () => {
  const agentSettings = { enforceCapacity: true };
  expect(parseCapacity({})).toEqual({});
  expect(parseCapacity({ cpus: "0.5" })).toEqual({ cpuMillis: 500, agentSettings });
  expect(parseCapacity({ memory: "1g" })).toEqual({ memoryBytes: 2 ** 30, agentSettings });
  expect(parseCapacity({ "disk-rate": "20m" })).toEqual({ diskBytesPerSecond: 20 * 2 ** 20 });
});

test.each([
  [{ cpus: "0" }, "--cpus must be at least 0.1, not '0'"],
  [{ cpus: "many" }, 'invalid number of cpus "many"'],
  [{ memory: "512" }, "--memory must be at least 64m, not '512'"],
  [{ "disk-rate": "4k" }, "--disk-rate must be at least 1m, not '4k'"],
])("%j is refused", (flags, message) => {
  expect(() => parseCapacity(flags)).toThrow(message);
});

test("hosts with a disk rate do not mount the hierarchy of blkio", () => {
  const hierarchies = ["cpu", "blkio"].map((name): CgroupHierarchy => ({
    name,
    type: "cgroup",
    options: name,
    base: "/",
  }));
  expect(hierarchiesOfHosts({ hierarchies })).toEqual(hierarchies);
  expect(hierarchiesOfHosts({ hierarchies, diskBytesPerSecond: 1 })).toMatchObject([{ name: "cpu" }]);
});
