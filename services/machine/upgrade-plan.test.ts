import { expect, test } from "vitest";

import { NodeSummary } from "../../proto/gen/godwit/v1/api.ts";
import { CheckpointInfo } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { liveUpgradeFault, planUpgrade, type Upgrade } from "./upgrade-plan.ts";

/** Plans for the machines m1, m2 and so on, which have these versions of CRIU. m1 is the control machine. */
function plan(present: readonly string[], criu: string, more: Partial<Upgrade> = {}) {
  const nodes = present.map((criuVersion, at) =>
    NodeSummary.create({
      ...{ name: `m${at + 1}`, criuVersion },
      ...{ state: "ready", schedulable: true, containers: 1 },
    }),
  );
  return planUpgrade({
    ...{ criu, evacuate: true, nodes, machines: nodes.map(({ name }) => name) },
    ...{ leader: "m1", schedulers: [{ id: "m1" }], checkpoints: [] },
    ...more,
  });
}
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
  const schedulers = [{ id: "m1" }, { id: "m2" }, { id: "m3" }];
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

test.each(["0.4.0", "0.4.1534+3f2a9c1", "0.5.0", "0.10.2", "1.0.0"])(
  "a cluster with %s is upgraded live",
  (version) => {
    expect(liveUpgradeFault("0.5.1", [{ name: "m1", version }], ["no node has joined yet"])).toBeUndefined();
  },
);

test.each(["0.3.1534+3f2a9c1", "0.1.0", "", undefined])(
  "a part with the version %j must go through 0.4",
  (version) => {
    const parts = [
      { name: "m1", version: "0.4.0" },
      { name: "m2", version },
      { name: "m2", version },
    ];
    expect(liveUpgradeFault("0.5.1", parts, [])).toMatch(
      /older than 0.4 on m2: upgrade to 0.4 first, or stop the cluster/,
    );
  },
);

test("a package before 0.4 is refused, and so are NATS users with too many rights", () => {
  expect(liveUpgradeFault("0.3.9", [], [])).toContain("cannot go back");
  const warning =
    "the NATS users of n1, n2 have more rights than they need and could read messages to other hosts";
  expect(liveUpgradeFault("0.5.1", [], [warning])).toBe(warning);
});
