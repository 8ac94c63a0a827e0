import { expect, test } from "vitest";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleNode } from "../../testing/sample.ts";
import { command } from "../../state/command.ts";
import { eventsOf } from "../events.ts";

test("events name the versions that have changed on a host", () => {
  const drive = new Drive();
  const before = { runcVersion: "1.1.5", criuVersion: "4.2.1", godwitVersion: "0.1.0" };
  drive.must(command("nodeJoined", { info: sampleNode("n1", before), incarnation: "i" }));
  const messageOf = (now: Partial<typeof before>): (string | undefined)[] => {
    const info = sampleNode("n1", { ...before, ...now });
    return eventsOf(drive.cluster, command("nodeJoined", { info, incarnation: "i" })).map(
      ({ kind, message }) => `${kind} ${message}`,
    );
  };
  expect(messageOf({})).toEqual(["node.changed "]);
  expect(messageOf({ runcVersion: "1.3.6", godwitVersion: "0.2.0" })).toEqual([
    "node.changed Godwit 0.2.0 instead of 0.1.0, runc 1.3.6 instead of 1.1.5",
  ]);
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "test" }));
  expect(messageOf({ runcVersion: "1.3.6" })).toEqual(["node.ready runc 1.3.6 instead of 1.1.5"]);
});
