import { expect, test } from "vitest";
import { Checkpoint, CheckpointState } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { machineWarnings, stuckWarnings } from "./machine-warnings.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleNode } from "../../testing/sample.ts";
import { command } from "../../state/command.ts";
import { UNSEEN } from "../../plan/movable.ts";

const GIB = 2 ** 30;

test("warns about hosts and stores that are nearly full, and about no others", () => {
  const drive = new Drive();
  for (const name of ["n1", "n2", "n3"])
    drive.must(command("nodeJoined", { info: sampleNode(name, { diskBytes: 100 * GIB }), incarnation: "i" }));
  const report = (diskBytesFree: number) => ({ report: { load: { diskBytesFree } } });
  const nodes = new Map([
    ["n1", report(GIB)],
    ["n2", report(50 * GIB)],
  ]) as unknown as ObservedMoves["nodes"]; // n3 has not reported yet
  const disks = new Map([
    ["s1", [{ path: "/a", bytes: 10 * GIB, freeBytes: 0 }]],
    ["s2", [{ path: "/a", bytes: 10 * GIB, freeBytes: 9 * GIB }]],
  ]);
  const warnings = machineWarnings(drive.cluster, { ...UNSEEN, nodes }, disks);
  expect(warnings).toHaveLength(2);
  expect(warnings[0]).toContain("node n1 is nearly full (1 GiB of 100 GiB left)");
  expect(warnings[1]).toContain("/a on the machine of scheduler s1");
});

test("warns about a nats-server that stores nothing for longer than an election takes, and says what to do", () => {
  expect(stuckWarnings(0)).toEqual([]);
  expect(stuckWarnings(9_000)).toEqual([]);
  expect(stuckWarnings(30_000).join()).toMatch(/nothing for 30 s.*systemctl restart nats-server/);
});

test("warns in one line about hosts whose runc has known vulnerabilities, and says what to do", () => {
  const drive = new Drive();
  const join = (name: string, runcVersion: string) =>
    drive.must(command("nodeJoined", { info: sampleNode(name, { runcVersion }), incarnation: "i" }));
  join("n1", "1.3.6+ds1-1");
  expect(machineWarnings(drive.cluster, UNSEEN, new Map())).toEqual([]);
  join("n2", "1.1.5+ds1-1+deb12u1");
  join("n3", "1.1.15+ds1-2+deb13u1");
  const [warning, ...others] = machineWarnings(drive.cluster, UNSEEN, new Map());
  expect(others).toEqual([]);
  expect(warning).toMatch(
    /n2 \(1\.1\.5\+ds1-1\+deb12u1\), n3 \(.*\) has known vulnerabilities, CVE-2025-31133, .*deploy\/setup\.sh/,
  );
  expect(warning).not.toContain("n1");

  drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "test" }));
  expect(machineWarnings(drive.cluster, UNSEEN, new Map()).join()).not.toContain("n2");
});

test("warns about hosts whose CRIU is newer than the versions that are known to work", () => {
  const drive = new Drive();
  for (const [name, criuVersion] of Object.entries({ n1: "4.2.1", n2: "4.4" }))
    drive.must(command("nodeJoined", { info: sampleNode(name, { criuVersion }), incarnation: "i" }));
  const warnings = machineWarnings(drive.cluster, UNSEEN, new Map());
  expect(warnings).toEqual([
    expect.stringMatching(/^the CRIU of n2 \(4\.4\) is newer/),
    expect.stringMatching(/^the CRIU of n2 \(4\.4\) .* self-test/),
  ]);
});

test("warns about checkpoints that the CRIU of none of their keepers can restore", () => {
  const drive = new Drive();
  for (const [name, criuVersion] of Object.entries({ n1: "4.1.1", n2: "4.2.1" })) {
    const info = sampleNode(name, { criuVersion });
    drive.must(command("nodeJoined", { info, incarnation: "i" }));
  }
  for (const [containerName, keepers] of Object.entries({ stuck: ["n1"], fine: ["n1", "n2"] }))
    drive.cluster.state.checkpoints[containerName] = Checkpoint.create({
      ...{ containerName, keepers, criuVersion: "4.2", state: CheckpointState.STORED },
    });
  expect(machineWarnings(drive.cluster, UNSEEN, new Map())).toEqual([
    expect.stringMatching(/^checkpoints of stuck cannot be restored/),
  ]);
});
