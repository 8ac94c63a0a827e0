import { expect, test } from "vitest";
import { AllocationState, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, type Constraint, type ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { chooseTarget, UNSEEN, whyOf } from "../plan/movable.ts";
import { placeOne } from "../plan/placement/choose-node.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleNode, sampleSpec } from "../testing/sample.ts";
import { checkSpec } from "../model/spec-check.ts";
import { ownZone } from "./zones.ts";
import type { Outcome } from "./rejection.ts";

const set = (drive: Drive, node: string, zone: string): Outcome =>
  drive.try(command("nodeZoneSet", { node, zone }));
/** Returns a cluster with n1 and n2 in the zone red, n3 in blue, and n4 in none. */
const zoned = (): Drive => {
  const drive = new Drive("n1", "n2", "n3", "n4");
  for (const [node, zone] of Object.entries({ n1: "red", n2: "red", n3: "blue" }))
    expect(set(drive, node, zone)).toBeUndefined();
  return drive;
};
const constraint = (text: string): Pick<ContainerSpec, "constraints"> => {
  const [key = "", value = ""] = text.split("=");
  return { constraints: [{ key, value, unequal: false } satisfies Constraint] };
};

test("a container moves only within its zone, and refusals name the zone", () => {
  const drive = zoned();
  const web = drive.run(1, "web", "n1");
  expect(chooseTarget(drive.cluster, UNSEEN, web)).toEqual({ node: "n2" });
  expect(drive.startMove(7, 1, "n3")).toMatchObject({
    code: "refused",
    message: "node n3 is in the zone blue, but the container must stay in the zone red",
  });
  expect(drive.startMove(7, 1, "n4", "", MigrationMode.COLD)?.message).toMatch(/n4 is in no zone/);
  expect(drive.startMove(7, 1, "n2")).toBeUndefined();
  const alone = drive.run(2, "alone", "n3");
  expect(chooseTarget(drive.cluster, UNSEEN, alone).failure).toMatch(/3 of 3 are not in the zone blue/);
  expect(whyOf(drive.cluster, UNSEEN, alone).nodes.map(({ canMove }) => canMove)).toEqual([
    false,
    false,
    false,
  ]);
});

test("a container can move to any node if there are no zones", () => {
  const drive = new Drive("n1", "n2");
  const web = drive.run(1, "web", "n1");
  expect(ownZone(drive.cluster, web)).toBeUndefined();
  expect(chooseTarget(drive.cluster, UNSEEN, web)).toEqual({ node: "n2" });
});

test("a container whose host was removed is placed in the same zone, or waits", () => {
  const drive = zoned();
  const web = drive.run(1, "web", "n3");
  drive.must(command("nodeStateChanged", { node: "n3", state: NodeState.LOST, reason: "" }));
  drive.must(command("nodeRemoved", { node: "n3" }));
  expect(placeOne(drive.cluster, web)).toBeUndefined();
  expect(set(drive, "n4", "blue")).toBeUndefined();
  expect(placeOne(drive.cluster, web)).toBe("n4");
  // A removed host gets its former zone when it is back, whatever it says of itself.
  drive.must(
    command("nodeJoined", { info: sampleNode("n3", { labels: { zone: "red" } }), incarnation: "i" }),
  );
  expect(drive.cluster.state.nodes["n3"]?.zone).toBe("blue");
});

test("a service stays in the zone of its first container, unless its template names another", () => {
  const drive = zoned();
  const template = sampleSpec("", { imageDigest: drive.create(99, "x").spec?.imageDigest ?? "" });
  const apply = (rest: Partial<ContainerSpec>, expectedVersion: number): void =>
    drive.must(
      command("servicesApplied", {
        services: [
          {
            spec: {
              name: "web",
              replicas: 2,
              template: { ...template, ...rest },
              spread: [],
              after: [],
              update: undefined,
              disruption: undefined,
            },
            expectedVersion,
          },
        ],
      }),
    );
  const next = (number: number, revision: number): string | undefined => {
    drive.must(
      command("serviceContainerCreated", {
        id: idOf(number),
        service: "web",
        revision,
        name: `web-${number}`,
      }),
    );
    return ownZone(drive.cluster, drive.container(number));
  };
  apply({}, 0);
  expect(next(1, 1)).toBeUndefined();
  drive.place(1, "n3");
  expect(next(2, 1)).toBe("blue");
  for (const number of [1, 2]) {
    drive.must(command("containerRemoveRequested", { id: idOf(number), force: true }));
    drive.must(command("containerRemoved", { id: idOf(number) }));
  }
  expect(next(3, 1)).toBe("blue");
  apply(constraint("node:zone=red"), 1);
  expect(next(4, 2)).toBeUndefined();
  expect(["n1", "n2"]).toContain(placeOne(drive.cluster, drive.container(4)));
});

test("a host that has containers cannot change to another zone", () => {
  const drive = zoned();
  drive.run(1, "web", "n4");
  // A node may get its first zone while it has containers: this only names the trust that it had all along.
  expect(set(drive, "n4", "red")).toBeUndefined();
  for (const zone of ["blue", ""])
    expect(set(drive, "n4", zone)).toMatchObject({ message: expect.stringMatching(/drain/) });
  drive.startMove(7, 1, "n2");
  expect(set(drive, "n2", "blue")?.message).toMatch(/web is being moved from n4 to n2/);
  expect(set(drive, "n1", "A b")).toMatchObject({ code: "invalid" });
  expect(set(drive, "n9", "red")).toMatchObject({ code: "not-found" });
});

test("checkpoints are kept in the container's zone", () => {
  const drive = zoned();
  drive.run(1, "web", "n1");
  const start = (keeper: string): Outcome =>
    drive.try(
      command("checkpointStarted", {
        ...{
          id: idOf(50),
          containerId: idOf(1),
          epoch: 1,
          keepers: [keeper],
          key: Buffer.alloc(32),
          reason: "operator",
        },
        baseId: "",
      }),
    );
  expect(start("n3")?.message).toMatch(/n3 is in the zone blue/);
  expect(start("n2")).toBeUndefined();
});

test("a container that was stopped to make room starts again in its zone", () => {
  const drive = zoned();
  const low = drive.run(1, "low", "n3", { preemption: "PREEMPTION_POLICY_STOP" });
  drive.create(2, "high", { priority: 5 });
  const on = { containerId: idOf(1), node: "n3", epoch: 1 };
  drive.must(command("containerPreempted", { ...on, forContainerId: idOf(2) }));
  drive.must(command("allocationReleased", on));
  expect([low.allocation, ownZone(drive.cluster, low)]).toEqual([undefined, "blue"]);
  expect([low.desired, placeOne(drive.cluster, low)]).toEqual([DesiredState.RUNNING, "n3"]);
  drive.must(command("allocationPlaced", { containerId: idOf(1), node: "n3", epoch: 2 }));
  drive.observe(1, AllocationState.RUNNING);
  expect(low.releasedZone).toBeUndefined();
});

test("a constraint can require that an operator has set the label, not the host itself", () => {
  const drive = new Drive("n1");
  drive.must(
    command("nodeJoined", { info: sampleNode("n2", { labels: { disk: "fast" } }), incarnation: "i" }),
  );
  const fits = (text: string): string | undefined =>
    placeOne(
      drive.cluster,
      drive.create(
        drive.cluster.index.idByName.size + 1,
        `c${drive.cluster.index.idByName.size}`,
        constraint(text),
      ),
    );
  expect(fits("disk=fast")).toBe("n2");
  expect(fits("operator:disk=fast")).toBeUndefined();
  drive.must(command("nodeLabelsSet", { node: "n1", set: { disk: "fast" }, remove: [] }));
  expect(fits("operator:disk=fast")).toBe("n1");
  for (const key of ["node:name", "operator:", "operator:a b", "other:disk"])
    expect(() => checkSpec(sampleSpec("web", constraint(`${key}=x`)))).toThrow(/not a valid label name/);
});
