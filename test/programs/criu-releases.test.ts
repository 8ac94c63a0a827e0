/** Takes containers and checkpoints from an older release of CRIU to Godwit's own: `npm run test:long -- programs`. */

import { readFileSync, writeFileSync } from "node:fs";

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { planCluster } from "../../services/dev/plan.ts";
import { type MoveRow, PREFIX, REDIS_COMMAND, TestCluster, until } from "../e2e/cluster.ts";
import { kindsOf, PYTHON_IMAGE, workloadCommand, writtenBy } from "../e2e/workload-program.ts";

const HOSTS = 3;
let cluster: TestCluster;

const criuOf = async (node: string): Promise<string | undefined> =>
  (await cluster.json<{ name: string; criu: string }[]>("node", "ls")).find(({ name }) => name === node)
    ?.criu;

/** Restarts the node's agent with Godwit's own CRIU. */
async function upgrade(node: string): Promise<void> {
  const before = await criuOf(node);
  const path =
    planCluster(cluster.dev.dataDir, HOSTS, 1).nodes.find(({ name }) => name === node)?.configPath ?? "";
  writeFileSync(
    path,
    JSON.stringify({ ...(JSON.parse(readFileSync(path, "utf8")) as object), criuPath: undefined }),
  );
  process.kill(await cluster.dev.node(node).agentPid(), "SIGTERM");
  await until(`${node} to have another CRIU`, async () => (await criuOf(node)) !== before);
}

beforeAll(async () => {
  const agentSettings = { criuPath: `${PREFIX}/older-criu/tools/bin/criu` };
  cluster = await TestCluster.start(HOSTS, { agentSettings });
  await cluster.must("image", "import", "python", PYTHON_IMAGE);
  await upgrade("n2");
});
afterAll(() => cluster[Symbol.asyncDispose]());

test.each(["processes", "settings", "times", "memory", "channels", "files", "network", "sockets", "crowds"])(
  "all kinds of work in the group %s arrive at the newer CRIU",
  async (group) => {
    // The first needs a client on another host, and CRIU 4.1 cannot dump ping sockets or guard pages.
    const leftOut = ["tcp_outside", "ping_and_raw", "unreadable"];
    const kinds = kindsOf(group).filter((kind) => !leftOut.includes(kind));
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", group])));
    await cluster.must(
      "run",
      "--node",
      "n1",
      "--memory",
      "1g",
      ...(group === "sockets" ? ["--cap-add", "NET_RAW"] : []),
      group,
      "python",
      "--",
      ...workloadCommand(group, kinds),
    );
    const { id } = await cluster.container(group);
    await until("the workload", () =>
      kinds.every((kind) => kind in writtenBy(cluster, { node: "n1", id }, "ready")),
    );
    expect(await cluster.json<MoveRow>("move", group, "n2")).toMatchObject({
      state: "finished",
      verified: true,
    });
    await cluster.sh(group, "touch /finish");
    await expect
      .poll(() => writtenBy(cluster, { node: "n2", id }, "result"), { timeout: 60_000 })
      .toEqual(Object.fromEntries(kinds.map((kind) => [kind, "ok"])));
  },
);

test("checkpoints and containers go to the newer CRIU, and not back", async () => {
  const redis = async (...words: string[]): Promise<string> =>
    (await cluster.must("exec", "cache", "--", "redis-cli", ...words)).trim();
  const checkpoint = () => cluster.json<{ id: string; base: string | null }>("checkpoint", "create", "cache");
  const restore = async (id: string): Promise<string> => {
    await cluster.must("stop", "cache");
    await cluster.must("checkpoint", "restore", id, "--node", "n2");
    return await until("redis to answer", () => redis("get", "key"));
  };
  await cluster.must("run", "--node", "n1", "cache", "redis", "--", ...REDIS_COMMAND);
  await until("redis to answer", () => redis("set", "key", "older"));
  const older = await checkpoint();
  await upgrade("n1");
  await redis("set", "key", "newer");
  const newer = await checkpoint();

  const back = await cluster.cli(["move", "cache", "n3"]);
  expect([back.code, back.stderr]).toEqual([
    3,
    expect.stringContaining("only to the same or a newer release"),
  ]);
  expect(await restore(older.id)).toBe("older");
  expect(await restore(newer.id)).toBe("newer");
  await cluster.must("stop", "cache");
  const refused = await cluster.cli(["checkpoint", "restore", newer.id, "--node", "n3"]);
  expect([refused.code, refused.stderr]).toEqual([3, expect.stringContaining("upgrade n3")]);
});
