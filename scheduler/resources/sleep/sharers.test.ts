import { expect, test } from "vitest";

import { Feature } from "../../../proto/contract/sandbox.ts";
import { FailoverPolicy, MigrationMode, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkKnownToAll, SINCE } from "../../state/log-version.ts";
import { targetCheck } from "../../state/move-check.ts";
import { SleepWorld } from "../../testing/sleep-world.ts";
import { sharersWaitCheck } from "../volumes/sharers.ts";

const volumes = [VolumeMount.create({ name: "data", path: "/data", sizeBytes: 2 ** 26, shared: true })];

/** Two containers share a volume on n1. */
function group(
  upgraded: readonly string[],
  failover: FailoverPolicy = FailoverPolicy.UNSPECIFIED,
): SleepWorld {
  const world = new SleepWorld("n1", "n2", "n3");
  for (const [name, { info }] of Object.entries(world.cluster.state.nodes)) {
    info?.features.push(
      Feature.volumes,
      Feature.sharedVolumes,
      ...(upgraded.includes(name) ? [Feature.sharedSleep] : []),
    );
    Object.assign(info ?? {}, { diskBytes: 2 ** 30 });
  }
  for (const number of [1, 2]) world.start(number, "n1", 64, { volumes, failover, failoverSaid: true });
  return world;
}

test("a sleeper with a shared volume is kept from hosts and schedulers of 0.3, also in a cold move of its group", () => {
  expect(() => checkKnownToAll({ volumes, sleepAfterSeconds: 1 }, SINCE.v0_3)).toThrow("earlier version");
  expect(group([]).ask(1, false)).toContain("too old");
  const world = group(["n1", "n2"]);
  expect(world.ask(1, false)).toBeUndefined();
  world.sleeps(1);
  expect(
    ["n2", "n3"].map((to) => targetCheck(world.cluster, world.container(2), to, MigrationMode.COLD)?.message),
  ).toEqual([undefined, expect.stringContaining("sleepers with shared volumes")]);
});

test.each([
  [FailoverPolicy.UNSPECIFIED, /c1.* is asleep/],
  [FailoverPolicy.AUTO, /^$/],
])("a group waits for its lost host as its sleeper with %s would alone", (failover, why) => {
  const world = group(["n1"], failover);
  world.sleeps(1);
  expect(sharersWaitCheck(world.cluster, world.container(2))?.message ?? "").toMatch(why);
});
