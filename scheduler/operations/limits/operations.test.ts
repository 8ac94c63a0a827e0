import { expect, test } from "vitest";
import { Drive } from "../../testing/drive.ts";
import { LimitsOperations, limitsWarning } from "./operations.ts";
import { contextOf } from "../../testing/operations-context.ts";

test("default limits are missing in a cluster of an earlier version until an operator sets them", async () => {
  const drive = new Drive("n1");
  const limits = new LimitsOperations(contextOf(drive));
  expect(limits.defaults).toBeUndefined();
  expect(limitsWarning(drive.cluster)).toEqual([expect.stringContaining("godwit limits set --recommended")]);
  expect(await limits.setDefaults({ pids: 100 }, true)).toMatchObject({ memoryPercent: 50, pids: 100 });
  expect(limitsWarning(drive.cluster)).toEqual([]);
  expect(await limits.setDefaults({ memoryBytes: 2 ** 30 }, false)).toMatchObject({
    ...{ memoryBytes: 2 ** 30, memoryPercent: 0, pids: 100 },
  });
  await expect(limits.setDefaults({ memoryPercent: 200 }, false)).rejects.toThrow(/more than a host has/);
});
