import { expect, test } from "vitest";

import { ContainerSpec, MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleNode } from "../testing/sample.ts";
import { oldReplicaCheck } from "./old-rules.ts";

/** The agent of "old" has only these abilities, and runs the container. */
function withOldAgent(...features: string[]): Drive {
  const drive = new Drive("n1");
  drive.must(command("nodeJoined", { info: { ...sampleNode("old"), features }, incarnation: "i" }));
  drive.run(1, "web", "old", { verifyMoves: true });
  return drive;
}

test("a pause on an agent without signals stays refused", () => {
  const pause = command("containerPauseSet", { id: idOf(1), paused: true });
  expect([withOldAgent().try(pause)?.code, withOldAgent("signals").try(pause)]).toEqual([
    "refused",
    undefined,
  ]);
});

test.each([
  [[], { labels: { a: "b" } }, "refused"],
  [["sandbox"], { labels: { a: "b" } }, undefined],
  [["sandbox"], { sleepAfterSeconds: 60 }, "refused"],
  [["sandbox", "sleep"], { sleepAfterSeconds: 60 }, undefined],
])("an update on an agent with %j to %j keeps its outcome", (features, change, code) => {
  const drive = withOldAgent(...features);
  const before = ContainerSpec.fromPartial(drive.container(1).spec ?? {});
  const update = { id: idOf(1), before, after: { ...before, ...change }, restart: false };
  expect(drive.try(command("containerUpdated", update))?.code).toBe(code);
});

test("a move and a checkpoint from an agent that could not verify stay unverified", () => {
  const [moving, saving] = [withOldAgent(), withOldAgent()];
  expect(moving.startMove(9, 1, "n1", "", MigrationMode.AUTO)).toBeUndefined();
  const { verify, whyUnverified } = moving.cluster.state.migrations[idOf(9)] ?? {};
  expect([verify, whyUnverified]).toEqual([undefined, "the agent of old has an earlier version"]);
  const terms = { containerId: idOf(1), epoch: 1, key: Buffer.alloc(32), reason: "periodic", baseId: "" };
  saving.must(command("checkpointStarted", { id: idOf(9), keepers: ["n1"], ...terms }));
  expect(saving.cluster.state.checkpoints[idOf(9)]).not.toHaveProperty("verify", true);
});

test("beside an agent without groups, only a container's only volume had a replica", () => {
  const [one, two] = [[{ copies: 2 }], [{ copies: 2 }, { copies: 1 }]];
  expect([one, two].map((volumes) => oldReplicaCheck(withOldAgent().cluster, volumes)?.code)).toEqual([
    undefined,
    "refused",
  ]);
  expect(oldReplicaCheck(withOldAgent("kept-volumes").cluster, two)).toBeUndefined();
});
