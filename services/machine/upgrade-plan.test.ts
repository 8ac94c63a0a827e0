import { expect, test } from "vitest";

import { NodeSummary } from "../../proto/gen/godwit/v1/api.ts";
import { CheckpointInfo } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { planUpgrade, type Upgrade } from "./upgrade-plan.ts";

/** Plans for the machines m1, m2 and so on, which have these versions of CRIU. m1 is the control machine. */
function plan(present: readonly string[], criu: string, more: Partial<Upgrade> = {}) {
  const nodes = present.map((criuVersion, at) =>
    NodeSummary.create({
      ...{ name: `m${at + 1}`, criuVersion, godwitVersion: "0.3.1" },
      ...{ state: "ready", schedulable: true, containers: 1 },
    }),
  );
  return planUpgrade({
    ...{ version: "0.3.2", criu, evacuate: true, nodes, machines: nodes.map(({ name }) => name) },
    ...{ leader: "m1", schedulers: [{ id: "m1", version: "0.3.1" }], checkpoints: [] },
    ...more,
  });
}
const schedulersOf = (...versions: string[]) =>
  versions.map((version, at) => ({ id: `m${at + 1}`, version }));
const checkpoints = [
  CheckpointInfo.create({
    container: "db",
    state: "stored",
    source: "m1",
    keepers: ["m2"],
    criuVersion: "4.2",
  }),
];

test("control machines come first, with the leader last, and the same CRIU gives nothing to say", () => {
  const schedulers = schedulersOf("0.2.9", "0.2.9", "0.2.9");
  expect(plan(["4.2", "4.2", "4.2", "4.2"], "4.2", { schedulers, checkpoints })).toEqual({
    order: ["m2", "m3", "m1", "m4"],
    obstacles: [],
    notices: [],
  });
});

test("evacuations pass a newer CRIU, and checkpoints stay usable", () => {
  const { notices, obstacles } = plan(["4.2", "4.2"], "4.3", { checkpoints });
  expect(obstacles).toEqual([]);
  expect(notices).toEqual([expect.stringContaining("CRIU changes to 4.3 on m1, m2")]);
});

test("the host with the oldest CRIU goes before those with a newer one", () => {
  expect(plan(["4.1", "4.2", "4.1"], "4.3")).toMatchObject({ order: ["m1", "m3", "m2"], obstacles: [] });
});

test.each<[string[], string, Partial<Upgrade>, RegExp]>([
  [["4.2", "4.2"], "4.1.1", {}, /from m2 \(CRIU 4.2\) to m1 \(then CRIU 4.1.1\): dumps never go/],
  [["4.2", "4.1"], "4.3", {}, /no other node could restore the containers of m1/],
  [["4.2"], "4.2", {}, /no other node can take/],
  [["4.2", "4.2", "4.2"], "4.3", { schedulers: schedulersOf("0.3.1", "0.2.9", "0.2.9") }, /needs Godwit 0.3/],
  [["4.2", "4.2"], "4.3", { version: "0.2.9" }, /needs Godwit 0.3/],
])("from %j to %s with %j, only an evacuation is refused", (present, criu, more, expected) => {
  expect(plan(present, criu, more).obstacles).toEqual([expect.stringMatching(expected)]);
  expect(plan(present, criu, { ...more, evacuate: false }).obstacles).toEqual([]);
});

test("checkpoints that an older CRIU cannot restore are named, and so are hosts that stay behind", () => {
  expect(plan(["4.2", "4.2"], "4.1.1", { checkpoints }).notices[1]).toContain("checkpoints of db");
  expect(plan(["4.2", "4.2"], "4.3", { machines: ["m1"] }).notices[1]).toContain(
    "to m2, whose CRIU stays older",
  );
});
