import { expect, test } from "vitest";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { templateChange } from "../model/service-policy.ts";
import { changedSettings } from "../model/spec-update.ts";
import { command } from "./command.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleSpec } from "../testing/sample.ts";
import { isVerified } from "./verification.ts";

const open = (ofCluster?: boolean, verifyMoves?: boolean): Drive => {
  const drive = new Drive("n1", "n2");
  if (ofCluster !== undefined) drive.must(command("verifyMovesSet", { enabled: ofCluster }));
  drive.run(1, "web", "n1", { verifyMoves });
  return drive;
};

test.each([
  [undefined, undefined, undefined, false],
  [undefined, undefined, true, true],
  [undefined, false, true, false],
  [undefined, true, false, true],
  [false, true, true, false],
  [true, false, false, true],
])("the flag %s, the container's %s and the cluster's %s give %j", (asked, own, ofCluster, expected) => {
  const drive = open(ofCluster, own);
  const terms = { mode: MigrationMode.PRECOPY, asked };
  expect(isVerified(drive.cluster.state, drive.container(1).spec, terms)).toBe(expected);
});

test.each([
  [MigrationMode.AUTO, true],
  [MigrationMode.COLD, undefined],
])("a setting applies to a planner's move in %s only if it can", (mode, verify) => {
  const drive = open(true);
  expect(drive.startMove(9, 1, "n2", "", mode)).toBeUndefined();
  expect(drive.cluster.state.migrations[idOf(9)]?.verify).toBe(verify);
});

test.each([
  [true, ["n2"], true],
  [false, ["n2"], undefined],
])("with the setting %s, a checkpoint that is kept on %j has verify: %s", (isOn, keepers, verify) => {
  const drive = open(isOn);
  const terms = { containerId: idOf(1), epoch: 1, key: Buffer.alloc(32), reason: "periodic", baseId: "" };
  drive.must(command("checkpointStarted", { id: idOf(9), keepers, ...terms }));
  expect(drive.cluster.state.checkpoints[idOf(9)]?.verify).toBe(verify);
});

test.each([true, false])("a container's setting changes to %s without a restart", (verifyMoves) => {
  const [before, after] = [sampleSpec("web"), sampleSpec("web", { verifyMoves })];
  expect(changedSettings(before, after, "live")).toEqual(["verifyMoves"]);
  expect(templateChange(before, after)).toBe("in-place");
});
