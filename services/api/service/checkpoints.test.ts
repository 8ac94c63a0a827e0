import { expect, test } from "vitest";

import {
  Checkpoint,
  CheckpointState,
  ListCheckpointsResponse,
} from "../../../proto/gen/godwit/v1/checkpoint.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { CheckpointService } from "./checkpoints.ts";

test("clients can read a list whose sizes add up to more than a safe integer", async () => {
  const checkpoint = (id: string, baseId = ""): Checkpoint =>
    Checkpoint.fromPartial({ id, baseId, state: CheckpointState.STORED, sizeBytes: Number.MAX_SAFE_INTEGER });
  const checkpoints = { a: checkpoint("a"), b: checkpoint("b", "a") };
  const scheduler = { state: () => ({ checkpoints, containers: {} }) } as unknown as Scheduler;
  const list = await new CheckpointService(scheduler).list({ container: "" });
  const read = ListCheckpointsResponse.decode(ListCheckpointsResponse.encode(list).finish());
  expect(read.checkpoints.map(({ id, keptBytes }) => [id, keptBytes])).toEqual([
    ["a", Number.MAX_SAFE_INTEGER],
    ["b", Number.MAX_SAFE_INTEGER],
  ]);
});
