import { expect, test } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { checkKnownToAll } from "./log-version.ts";
import { MigrationOperations } from "../resources/migrations/resource.ts";
import { templateChange } from "../model/service-policy.ts";
import { changedSettings } from "../model/spec-update.ts";
import { command } from "../plan/command.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleNode, sampleSpec } from "../testing/sample.ts";
import { verificationOf } from "./verification.ts";
import { contextOf } from "../testing/operations-context.ts";

/** n1 and n2 can verify, and the agent of n3 has an earlier version. The container runs on n1. */
const open = (ofCluster?: boolean, verifyMoves?: boolean): Drive => {
  const drive = new Drive("n3");
  for (const name of ["n1", "n2"])
    drive.must(
      command("nodeJoined", { info: sampleNode(name, { features: [Feature.verify] }), incarnation: name }),
    );
  if (ofCluster !== undefined) drive.must(command("verifyMovesSet", { enabled: ofCluster }));
  drive.run(1, "web", "n1", { verifyMoves });
  return drive;
};

test.each([
  [undefined, undefined, undefined, {}],
  [undefined, undefined, true, { verify: true }],
  [undefined, false, true, {}],
  [undefined, true, false, { verify: true }],
  [false, true, true, {}],
  [true, false, false, { verify: true }],
])("the flag %s, the container's %s and the cluster's %s give %j", (asked, own, ofCluster, expected) => {
  const drive = open(ofCluster, own);
  const terms = { nodes: ["n1", "n2"], mode: MigrationMode.PRECOPY, asked };
  expect(verificationOf(drive.cluster.state, drive.container(1).spec, terms)).toStrictEqual(expected);
});

test.each([
  ["n2", MigrationMode.AUTO, true, undefined],
  ["n2", MigrationMode.COLD, undefined, undefined],
  ["n3", MigrationMode.AUTO, undefined, "the agent of n3 has an earlier version"],
])("a setting applies to a planner's move to %s in %s only if it can", (to, mode, verify, why) => {
  const drive = open(true);
  expect(drive.startMove(9, 1, to, "", mode)).toBeUndefined();
  const migration = drive.cluster.state.migrations[idOf(9)];
  expect([migration?.verify, migration?.whyUnverified]).toEqual([verify, why]);
});

test.each([
  [true, ["n2"], true],
  [true, ["n2", "n3"], undefined],
  [false, ["n2"], undefined],
])("with the setting %s, a checkpoint that is kept on %j has verify: %s", (isOn, keepers, verify) => {
  const drive = open(isOn);
  const terms = { containerId: idOf(1), epoch: 1, key: Buffer.alloc(32), reason: "periodic", baseId: "" };
  drive.must(command("checkpointStarted", { id: idOf(9), keepers, ...terms }));
  expect(drive.cluster.state.checkpoints[idOf(9)]?.verify).toBe(verify);
});

test("nothing about verification is written while a scheduler runs that does not know it", async () => {
  const drive = open();
  const operations = new MigrationOperations(
    contextOf(drive, { reports: () => expect.unreachable(), logVersion: () => 13 }),
  );
  const move = { containerId: idOf(1), mode: MigrationMode.AUTO, blackoutBudgetMs: 0, reason: "operator" };
  expect(() => operations.plan({ ...move, verify: true })).toThrow("earlier version");
  await expect(operations.setVerifyMoves(true)).rejects.toThrow("earlier version");
  expect(() => checkKnownToAll({ verifyMoves: false }, 13)).toThrow("earlier version");
});

test.each([true, false])("a container's setting changes to %s without a restart", (verifyMoves) => {
  const [before, after] = [sampleSpec("web"), sampleSpec("web", { verifyMoves })];
  expect(changedSettings(before, after, "live")).toEqual(["verifyMoves"]);
  expect(templateChange(before, after)).toBe("in-place");
});
