import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { Leaving } from "../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import {
  MigrationMode,
  MigrationPolicy,
  RestartPolicy,
  VolumeMount,
} from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { hypotheticalDrain, viewDrain } from "../plan/drain.ts";
import { askedStayCheck, UNSEEN } from "../plan/movable.ts";
import { NodeOperations } from "../operations/nodes/operations.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { JobWorld } from "../testing/job-world.ts";
import { contextOf } from "../testing/operations-context.ts";
import { sampleNode } from "../testing/sample.ts";

const NEVER = { restart: RestartPolicy.NEVER };

test("no drain or notice moves a container cold that must run once", () => {
  const terms = fc.record({
    migration: fc.constantFrom(...Object.values(MigrationPolicy)),
    force: fc.boolean(),
    isNotice: fc.boolean(),
  });
  fc.assert(
    fc.property(terms, ({ force, isNotice, migration }) => {
      const world = new JobWorld();
      world.applyJob("bill", { retries: 0, template: { migration } });
      world.applyJob("report", { retries: 1, template: { migration } });
      world.applyService("compose", { template: { migration, ...NEVER } });
      world.settle();
      world.drive.run(100, "once", "n1", { migration, ...NEVER });
      const { cluster, containers } = world;
      const forecasts = containers.map(({ id }) => ({
        containerId: id,
        precopyMs: 1e6,
        onePassMs: 1e6,
        coldMs: 1,
      }));
      const { departures } = viewDrain(cluster, UNSEEN, "n1", {
        drain: hypotheticalDrain(force, isNotice ? 60_000 : 1, 0),
        leaving: isNotice ? Leaving.create({ goneAtMs: 90_000, notice: { forecasts } }) : undefined,
        nowMs: 2,
      });
      const cold = departures.filter(({ mode }) => mode === MigrationMode.COLD);
      const needsCold =
        migration === MigrationPolicy.COLD || (isNotice && (force || migration !== MigrationPolicy.NEVER));
      expect(cold.map(({ container }) => container.job)).toEqual(needsCold ? ["report"] : []);
    }),
  );
});

test("an operator may move it cold by name, but not as the sharer of a volume", () => {
  const drive = new Drive();
  const info = sampleNode("n1", { features: Object.values(Feature) });
  drive.must(command("nodeJoined", { info, incarnation: "i" }));
  const volumes = [VolumeMount.create({ name: "data", path: "/data", sizeBytes: 2 ** 26, shared: true })];
  const [once, web] = [
    drive.run(1, "once", "n1", { volumes, ...NEVER }),
    drive.run(2, "web", "n1", { volumes }),
  ];
  expect(
    [once, web].map((one) => askedStayCheck(drive.cluster, UNSEEN, one, false, MigrationMode.COLD)?.message),
  ).toEqual([undefined, expect.stringContaining("a cold move would start once again")]);
});

test("the removal of its node leaves it stopped, unless it has never run", async () => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "running", "n1", NEVER);
  drive.run(2, "done", "n1", NEVER);
  drive.observe(2, AllocationState.EXITED);
  drive.create(3, "new", NEVER);
  drive.place(3, "n1");
  drive.run(4, "web", "n1");
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
  const { placedAnew } = await new NodeOperations(contextOf(drive)).remove("n1", true);
  expect(placedAnew.toSorted()).toEqual(["new", "web"]);
  const stopped = Object.values(drive.cluster.state.containers).filter(
    (one) => one.desired === DesiredState.STOPPED,
  );
  expect(stopped.map(({ id }) => id)).toEqual([idOf(1), idOf(2)]);
});
