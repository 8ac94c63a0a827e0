/** Tests what `start` orders, in each state that the log and the host's report can be in. */

import { expect, test } from "vitest";
import { AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ObservedCluster } from "../../plan/observed-cluster.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { contextOf } from "../../testing/operations-context.ts";
import { operationsOf } from "../all.ts";
import type { LeaderReports } from "../operations.ts";

const { EXITED, FAILED, RUNNING, STARTING } = AllocationState;

test.each([
  ["has not heard of the first", { state: EXITED, restartGeneration: 0 }, 1],
  ["is starting it", { state: STARTING, restartGeneration: 1 }, 1],
  ["runs it, which the log does not have yet", { state: RUNNING, restartGeneration: 1 }, 1],
  ["has seen it exit again", { state: EXITED, restartGeneration: 1 }, 2],
  ["could not start it", { state: FAILED, restartGeneration: 1 }, 2],
  ["has not reported to this leader", undefined, 2],
])("a second start, while the host %s", async (_, report, starts) => {
  const [drive, fake, id] = [new Drive("n1"), new FakeObservedCluster(), idOf(1)];
  const seen: ObservedCluster = fake;
  const { containers } = operationsOf(contextOf(drive, { reports: () => seen as LeaderReports }));
  drive.run(1, "web", "n1");
  await containers.setDesired(id, "stop");
  drive.observe(1, EXITED);
  await containers.setDesired(id, "start");
  if (report !== undefined) fake.report("n1", [{ containerId: id, ...report }]);

  await containers.setDesired(id, "start");
  expect(drive.container(1).restartGeneration).toBe(starts);
  await containers.setDesired(id, "restart");
  expect(drive.container(1).restartGeneration).toBe(starts + 1);
});
