/** Hosts that go down move or save their containers first. test/rack has the same with systemd and real boots. */

import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

import { askOwnAgent } from "../../proto/contract/leaving-socket.ts";
import { type LeavingStatus, ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

interface Ways {
  readonly plan: { container: string; way: string }[];
  readonly containers: { container: string; way: string }[];
}

const waysOf = (items: readonly { container: string; way: string }[]): string[] =>
  items.map(({ container, way }) => `${container} ${way}`);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { leaseMs: 6_000, verifyMoves: false });
});
beforeEach(() => cluster.reset());
afterAll(() => cluster[Symbol.asyncDispose]());

const count = async (name: string): Promise<number> => Number(await cluster.sh(name, "redis-cli incr n"));
const run = async (name: string, ...flags: string[]): Promise<void> => {
  await cluster.must("run", "--node", "n1", ...flags, name, "redis", "--", ...REDIS_COMMAND);
  await until(`${name} to count`, async () => (await count(name)) === 1);
};
const untilOn = (name: string, node: string): Promise<boolean> =>
  until(`${name} to run on ${node}`, async () => {
    const now = await cluster.container(name);
    return now.node === node && now.state === "running";
  });
/** Does what godwit-shutdown.service does. */
const shutDown = (node: string): Promise<LeavingStatus> =>
  until(`${node} to be ready for its reboot`, async () => {
    const value = { kind: ShutdownKind.REBOOT, isControl: false };
    const status = await askOwnAgent(cluster.dev.node(node).stateDir, { $case: "shutdown", value });
    return status.state === "ready" && status;
  });
const boot = async (node: string): Promise<void> =>
  void process.kill(await cluster.dev.node(node).agentPid(), "SIGTERM");

test("a shutdown moves, saves or stops each container, and the boot brings all of them back", async () => {
  await run("mover");
  await run("pinned", "--migration", "never");
  await run(
    "sharer",
    ..."--migration never --restart on-failure --volume data:/data:shared,size=100m".split(" "),
  );
  expect(waysOf((await shutDown("n1")).items).sort()).toEqual(["pinned save", "sharer stop"]);
  expect(await cluster.must("node", "ls")).toMatch(/n1 +\S*rebooting/);
  await untilOn("mover", "n2");
  await boot("n1");
  for (const name of ["mover", "pinned", "sharer"]) await untilOn(name, "n1");
  expect([await count("mover"), await count("pinned")]).toEqual([2, 2]);
});

test("the last host saves its containers behind its closed fence", async () => {
  await run("counter");
  const { id } = await cluster.container("counter");
  await until("the voters", async () => (await cluster.must("events")).includes("voters.set"));
  await cluster.dev.run("n1", ["ip", "link", "set", "eth0", "down"]);
  await until("the fence to close", () => cluster.runningOn(id).length === 0);

  expect(waysOf((await shutDown("n1")).items)).toEqual(["counter save"]);
  expect(cluster.processesOn("n1", id)).toEqual([]);
  await boot("n1");
  await cluster.dev.run("n1", ["ip", "link", "set", "eth0", "up"]);
  await until("the counter to wake", () => cluster.runningOn(id).length === 1);
  await untilOn("counter", "n1");
  expect(await count("counter")).toBe(2);
});

test("a host's own notice can be cancelled, and after an operator's a checkpoint outlives the host", async () => {
  await run("pinned", "--migration", "never");
  await run("mover", "--priority", "5");
  const own = ["node", "leaving", "--agent-config", cluster.dev.node("n1").configPath];
  const ways = ["mover precopy", "pinned checkpoint"];
  expect(waysOf((await cluster.json<Ways>(...own, "--in", "1m", "--dry-run")).plan)).toEqual(ways);
  expect(await cluster.must("node", "leaving", "n1")).toBe("n1 is not leaving\n");
  expect(waysOf((await cluster.json<Ways>(...own, "--in", "40s")).containers)).toEqual(ways);
  await cluster.must(...own, "--cancel");
  for (const name of ["mover", "pinned"]) await untilOn(name, "n1");
  expect([await count("mover"), await count("pinned")]).toEqual([2, 2]);

  expect(await cluster.must("node", "leaving", "n1", "--in", "40s")).toMatch(
    /n1 may be switched off: 1 moved, 1 checkpointed/,
  );
  await cluster.dev.run("n1", ["ip", "link", "set", "eth0", "down"]);
  await untilOn("pinned", "n2");
  expect([await count("mover"), await count("pinned")]).toEqual([3, 3]);
  await cluster.dev.run("n1", ["ip", "link", "set", "eth0", "up"]);
  // While the link comes back, a cancel may take effect although its answer is too late.
  await until("the notice to be cancelled", async () => {
    await cluster.cli([...own, "--cancel"]);
    return (await cluster.must("node", "leaving", "n1")) === "n1 is not leaving\n";
  });
});
