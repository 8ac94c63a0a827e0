import { expect, test } from "vitest";
import { Drive } from "../../testing/drive.ts";
import { LimitsOperations, limitsWarning } from "./resource.ts";
import { SINCE } from "../../state/log-version.ts";
import { contextOf } from "../../testing/operations-context.ts";

const open = (logVersion: number): { drive: Drive; limits: LimitsOperations } => {
  const drive = new Drive("n1");
  const limits = new LimitsOperations(contextOf(drive, { logVersion: () => logVersion }));
  return { drive, limits };
};

test("default limits are missing in a cluster of an earlier version until an operator sets them", async () => {
  const { drive, limits } = open(SINCE.v0_2);
  expect(limits.defaults).toBeUndefined();
  expect(limitsWarning(drive.cluster, SINCE.v0_2)).toEqual([
    expect.stringContaining("godwit limits set --recommended"),
  ]);
  expect(await limits.setDefaults({ pids: 100 }, true)).toMatchObject({ memoryPercent: 50, pids: 100 });
  expect(limitsWarning(drive.cluster, SINCE.v0_2)).toEqual([]);
  expect(await limits.setDefaults({ memoryBytes: 2 ** 30 }, false)).toMatchObject({
    ...{ memoryBytes: 2 ** 30, memoryPercent: 0, pids: 100 },
  });
  await expect(limits.setDefaults({ memoryPercent: 200 }, false)).rejects.toThrow(/more than a host has/);
});

test("default limits are not written while a scheduler runs that does not know the command", async () => {
  const { drive, limits } = open(0);
  await expect(limits.setDefaults({}, true)).rejects.toMatchObject({ code: "unavailable" });
  expect(drive.cluster.state.defaultLimits).toBeUndefined();
  expect(limitsWarning(drive.cluster, 0)).toEqual([]);
});
