import { expect, test } from "vitest";

import type { ContainerCgroup } from "../../runtime/container/cgroup.ts";

import { ObservedAllocation, Usage } from "../../../proto/gen/godwit/v1/agent.ts";
import type { Step } from "../../model/next-step.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { observe, usageOf } from "./observe.ts";

test("a kernel counter that fell below 0 is reported as 0, and does not break the report", () => {
  const below = Number(2n ** 64n - 4_096n);
  const cgroup = {
    memoryBytes: () => below,
    residentBytes: () => below,
    cpuUsageUsec: () => Number.NaN,
    pidsCount: () => 3,
    blockIoBytes: () => ({ read: below, written: 7 }),
    pressureFolder: undefined,
  } as unknown as ContainerCgroup;
  const used = usageOf({ kind: "starting" }, cgroup);
  expect(used).toEqual({
    memoryBytes: 0,
    residentBytes: 0,
    cpuUsageUsec: 0,
    pids: 3,
    readBytes: 0,
    writtenBytes: 7,
  });
  expect(() => Usage.encode(Usage.fromPartial(used)).finish()).not.toThrow();
  expect(() => ObservedAllocation.encode(ObservedAllocation.fromPartial(used)).finish()).not.toThrow();
});

test("a container's long message is cut, so that the report has room for all others", () => {
  const record = {
    containerId: "0123456789abcdef",
    spec: {},
    status: { kind: "stopped", exitCode: 127, failed: true, message: "x".repeat(131_072), startAtMs: 0 },
  } as unknown as ContainerRecord;
  const { message } = observe(record, { kind: "none" } as unknown as Step, undefined);
  expect(message).toMatch(/^x{1023}…$/);
});
