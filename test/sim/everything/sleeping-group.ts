/**
 * Plays a scene in a cluster that has settled: the containers of a new group sleep, stop, start and move in a random order.
 * During the faults, a group seldom lasts long enough for that.
 */

import { ContainerSpec, MigrationMode, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { SimCluster } from "../cluster.ts";
import type { Operator } from "../operator.ts";
import { silent } from "../silent.ts";

const STEPS = 60;

type Deed = (scheduler: Scheduler, containerId: string) => Promise<unknown>;

const moveBy =
  (mode: MigrationMode): Deed =>
  ({ migrations }, containerId) =>
    migrations.start({ containerId, mode, blackoutBudgetMs: 0, reason: "operator" });

const DEEDS: readonly (readonly [weight: number, name: string, Deed])[] = [
  [5, "sleep", ({ sleep }, id) => sleep.request(id, false)],
  [2, "stop", ({ containers }, id) => containers.setDesired(id, "stop")],
  [3, "start", ({ containers }, id) => containers.setDesired(id, "start")],
  [2, "move", moveBy(MigrationMode.AUTO)],
  [1, "cold move", moveBy(MigrationMode.COLD)],
];

export async function shuffleGroup(cluster: SimCluster, operator: Operator): Promise<void> {
  const { referee, world } = cluster;
  const random = world.random.fork("sleeping group");
  const specs = ["first", "second", "reader"].slice(0, random.pick([2, 3])).map((name) =>
    ContainerSpec.fromPartial({
      ...{ name, hostname: name, image: "redis", restart: RestartPolicy.ALWAYS, sleepAfterSeconds: 3_600 },
      limits: { memoryBytes: 2 ** 24 },
      volumes: [
        {
          name: "den",
          path: "/den",
          sizeBytes: 2 ** 26,
          copies: 2,
          shared: true,
          readOnly: name === "reader",
        },
      ],
    }),
  );
  const deeds = DEEDS.flatMap((one) => Array.from({ length: one[0] }, () => one));
  for (let step = 0; step < STEPS; step += 1) {
    const [spec, [, name, deed]] = [random.pick(specs), random.pick(deeds)];
    const id = referee.replica.cluster.index.idByName.get(spec.name);
    operator.ask(`${id === undefined ? "run" : name} in a group`, () =>
      silent((scheduler) => (id === undefined ? scheduler.containers.create(spec) : deed(scheduler, id))),
    );
    await world.runUntil(world.nowMs + random.pick([100, 1_000, 4_000]));
  }
  for (const { asleep, error, group, switchedAtMs } of Object.values(referee.state.migrations))
    if (asleep && group && switchedAtMs > 0 && error === "") cluster.count("moved asleep in a group");
}
