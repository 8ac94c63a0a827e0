import { expect, test } from "vitest";

import { Feature } from "../../../proto/contract/sandbox.ts";
import { FailoverPolicy, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { SleepWorld } from "../../testing/sleep-world.ts";
import { sharersWaitCheck } from "../../state/rules/volume-sharers.ts";

const volumes = [VolumeMount.create({ name: "data", path: "/data", sizeBytes: 2 ** 26, shared: true })];

/** Two containers share a volume on n1. */
function group(failover: FailoverPolicy = FailoverPolicy.UNSPECIFIED): SleepWorld {
  const world = new SleepWorld("n1", "n2", "n3");
  for (const { info } of Object.values(world.cluster.state.nodes)) {
    info?.features.push(Feature.volumes);
    Object.assign(info ?? {}, { diskBytes: 2 ** 30 });
  }
  for (const number of [1, 2]) world.start(number, "n1", 64, { volumes, failover, failoverSaid: true });
  return world;
}

test.each([
  [FailoverPolicy.UNSPECIFIED, /c1.* is asleep/],
  [FailoverPolicy.AUTO, /^$/],
])("a group waits for its lost host as its sleeper with %s would alone", (failover, why) => {
  const world = group(failover);
  world.sleeps(1);
  expect(sharersWaitCheck(world.cluster, world.container(2))?.message ?? "").toMatch(why);
});
