/** Tests what the scheduler does with real sleepers: drains, services, and making room for a wake. */

import { expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";
import { QuietRedis } from "./sleepers.ts";

const becomes = (cluster: TestCluster, name: string, state: string): Promise<unknown> =>
  until(`${name} to be ${state}`, async () => (await cluster.container(name)).state === state);

test("a sleeper is evacuated and returned asleep, and then takes the room of an idle neighbour", async () => {
  await using cluster = await TestCluster.start(2, { memoryBytes: 2 ** 30 });
  await using client = await QuietRedis.run(cluster, "db", "--memory", "600m", "--migration", "cold");
  await client.say("set kept yes");
  await cluster.must("sleep", "db");
  expect(await cluster.must("node", "evacuate", "n1")).toContain("move asleep");
  expect(await cluster.container("db")).toMatchObject({ node: "n2", state: "asleep" });
  await cluster.must("node", "return", "n1");
  expect(await cluster.container("db")).toMatchObject({ node: "n1", state: "asleep" });

  await cluster.must("node", "cordon", "n2");
  await cluster.must(
    "run",
    "--memory",
    "600m",
    "--sleep-after",
    "1h",
    "idle",
    "redis",
    "--",
    ...REDIS_COMMAND,
  );
  expect(await cluster.must("wake", "db")).toBe("db running on n1\n");
  expect(await client.say("get kept")).toBe("yes");
  await becomes(cluster, "idle", "asleep");
});

longTest(
  "a sleeping replica is available, wakes for its service's address, and is replaced by an update",
  async () => {
    await using cluster = await TestCluster.borrow();
    const apply = async (version: string): Promise<void> => {
      const container = { image: "redis", command: REDIS_COMMAND, sleepAfter: "3s", env: { version } };
      const file = JSON.stringify({ name: "web", replicas: 1, container });
      expect(await cluster.cli(["apply", "-"], file)).toMatchObject({ code: 0 });
    };
    const service = () =>
      cluster.json<{ address: string; available: number; containers: { id: string; state: string }[] }>(
        "service",
        "inspect",
        "web",
      );
    const asleep = (): Promise<unknown> =>
      until("the replica to sleep", async () => (await service()).containers[0]?.state === "asleep");
    await apply("1");
    await asleep();
    const { address, available, containers } = await service();
    expect(available).toBe(1);
    await cluster.must("run", "client", "redis", "--", ...REDIS_COMMAND);
    expect(await cluster.sh("client", `redis-cli -h ${address} ping`)).toContain("PONG");
    await asleep();
    await apply("2");
    expect((await service()).containers.map(({ id }) => id)).not.toContain(containers[0]?.id);
  },
);
