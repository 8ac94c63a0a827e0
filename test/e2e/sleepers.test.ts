/** Sleeping containers stay on the network, fall asleep by themselves, and move asleep. */

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { attachmentOf } from "../../agent/runtime/network/attachment.ts";
import { type MoveRow, TestCluster, until } from "./cluster.ts";
import { Outside, PEER, type Peer, runPeer } from "./peers.ts";
import { PYTHON_IMAGE } from "./workload-program.ts";

const N2 = "10.77.0.12";
const LIMIT_MS = 300_000;

let cluster: TestCluster;
let outside: Outside;

beforeAll(async () => {
  cluster = await TestCluster.start(2, { images: { python: PYTHON_IMAGE }, memoryBytes: 2 ** 30 });
  outside = await Outside.start(cluster);
});
afterEach(async () => {
  const names = (await cluster.json<{ name: string }[]>("ps")).map(({ name }) => name);
  if (names.length > 0) await cluster.must("rm", "-f", ...names);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const untilIs = (name: string, state: string): Promise<unknown> =>
  until(`${name} to be ${state}`, async () => (await cluster.container(name)).state === state, 40_000);

async function sleep(name: string): Promise<void> {
  await cluster.must("sleep", name);
  await untilIs(name, "asleep");
}

/** Waits until the client has sent more keepalive probes than it would leave unanswered. */
async function untilProbed(client: Peer): Promise<void> {
  const before = Number(await client.ask("probes"));
  await until("keepalive probes", async () => Number(await client.ask("probes")) > before + 4, 20_000);
}

test(
  "a sleeper wakes for a packet that is meant for it, and for nothing else",
  async () => {
    await cluster.must("network", "create", "back", "--range", "10.1.0.0/24", "--range6", "fd00:1::/64");
    const networks = (address: string) => ["--network", `back:${address}`, "--network", "default"];
    const [, client, stranger] = await Promise.all([
      runPeer(cluster, "app", "n1", "--publish", "7100:7000", ...networks("10.1.0.5")),
      runPeer(cluster, "client", "n2", ...networks("10.1.0.6")),
      runPeer(cluster, "stranger", "n1", "--project", "other"),
    ]);
    const { address, id } = await cluster.container("app");
    expect(await client.open("six", "fd00:1::5")).toBe("app fd00:1::6");
    expect(await outside.open("published", N2, 7100)).toBe(`app ${Outside.ADDRESS}`);
    await Promise.all([client.ask("probe six"), outside.ask("probe published")]);

    const clockOffset = async (): Promise<number> =>
      Number(await cluster.sh("app", `python3 -S -c "import time; print(time.time() - time.monotonic())"`));
    const offsetBefore = await clockOffset();
    await sleep("app");
    const { sinceMs } = (await cluster.info("app")).sleep?.asleep ?? {};
    expect(await stranger.knock(address)).toBe("no");
    expect(await client.ask("shout")).toBe("client");
    await Promise.all([untilProbed(client), untilProbed(outside)]);
    expect((await cluster.info("app")).sleep?.asleep).toMatchObject({ sinceMs });
    expect(cluster.runningOn(id)).toEqual([]);
    expect(await outside.again("published")).toBe(`app ${Outside.ADDRESS}`);
    expect(await client.again("six")).toBe("app fd00:1::6");
    // The probes came a second apart, and the monotonic clock has stood still meanwhile.
    expect(await clockOffset()).toBeGreaterThan(offsetBefore + 3);
    await Promise.all([client.ask("close six"), outside.ask("close published")]);

    // Nobody sends a datagram again, so an answer shows that it was held. The client has to ask for the MAC address too.
    const { id: clientId } = await cluster.container("client");
    for (const [to, from] of [
      ["10.1.0.5", "10.1.0.6"],
      ["fd00:1::5", "fd00:1::6"],
    ] as const) {
      await sleep("app");
      await cluster.dev.run("n2", ["ip", "-n", attachmentOf(clientId).namespace, "neigh", "flush", "all"]);
      expect(await client.call(to, 7000, to.includes(":") ? "tcp" : "udp")).toBe(`app ${from}`);
    }
    expect(await cluster.container("app")).toMatchObject({ restarts: 0 });
  },
  LIMIT_MS,
);

longTest(
  "a sleeper is heard by the next agent, also if its link and namespace are gone as after a boot",
  async () => {
    const [, client] = await Promise.all([runPeer(cluster, "app", "n1"), runPeer(cluster, "client", "n2")]);
    const { hostInterface, namespace } = attachmentOf((await cluster.container("app")).id);
    const answer = await client.open("idle", "app");
    for (const commands of [[], [`link del ${hostInterface}`, `netns del ${namespace}`]]) {
      await sleep("app");
      const agent = await cluster.dev.node("n1").agentPid();
      process.kill(agent, "SIGSTOP");
      for (const command of commands) await cluster.dev.run("n1", ["ip", ...command.split(" ")]);
      process.kill(agent, "SIGKILL");
      expect(await client.again("idle")).toBe(answer);
    }
  },
  LIMIT_MS,
);

test(
  "an idle container falls asleep in spite of health checks and keepalive probes, and a busy one does not",
  async () => {
    const client = await runPeer(cluster, "client", "n2");
    const idle = ["--sleep-after", "3s", "--health-interval", "1s"];
    const run = (name: string, flags: readonly string[], command = PEER) =>
      cluster.must("run", "--node", "n1", "--init", ...idle, ...flags, name, "python", "--", ...command);
    await Promise.all([
      run("by-port", ["--health-tcp", "7000"]),
      run("by-command", [
        "--health-cmd",
        `python3 -S -c "import socket; socket.create_connection(('client', 7000))"`,
      ]),
      run(
        "busy",
        ["--health-tcp", "7000"],
        [
          ...PEER.slice(0, 3),
          `import os; os.fork() or os.execvp("sh", ["sh", "-c", "while :; do :; done"])\n${PEER[3]}`,
        ],
      ),
      run("asked", ["--health-tcp", "7000"]),
    ]);
    await until("a connection", async () => (await client.open("idle", "by-port")).startsWith("by-port"));
    // Nobody answers during the dump, which takes seconds on a busy machine.
    await client.ask("probe idle 100");
    await until("asked to listen", async () =>
      (await client.open("asking", "asked", 7000, "udp")).startsWith("asked"),
    );
    await Promise.all([untilIs("by-port", "asleep"), untilIs("by-command", "asleep")]);
    await untilProbed(client);
    await client.ask("probe idle");
    await untilProbed(client);
    const rows = await cluster.json<{ name: string }[]>("ps");
    expect(rows.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
      { name: "asked", state: "running" },
      { name: "busy", state: "running" },
      { name: "by-command", state: "asleep", health: "healthy" },
      { name: "by-port", state: "asleep", health: "healthy" },
      { name: "client" },
    ]);
    expect(await client.again("idle")).toMatch(/^by-port /);
    await untilIs("by-port", "running");
    await untilIs("by-port", "asleep");
  },
  LIMIT_MS,
);

test(
  "a sleeper moves asleep, and a crash of either agent in its move loses nothing",
  async () => {
    const [, client] = await Promise.all([runPeer(cluster, "app", "n1"), runPeer(cluster, "client", "n2")]);
    const { id } = await cluster.container("app");
    await cluster.sh("app", "echo layer > /root/file; echo memory > /dev/shm/file");
    const answer = await client.open("idle", "app");
    await sleep("app");
    for (const victim of ["n1", "n2"]) {
      const { id: moveId } = await cluster.startMove("app", "n2", MigrationMode.AUTO, 200_000);
      await cluster.watchMigration(moveId, ({ bytesDone }) => bytesDone > 0);
      process.kill(await cluster.dev.node(victim).agentPid(), "SIGKILL");
      expect(await cluster.watchMigration(moveId, () => false)).toMatchObject({ state: "aborted" });
      await until("n2 to clean up", () => !cluster.isKnownOn("n2", id));
      expect(await cluster.container("app")).toMatchObject({ state: "asleep", node: "n1" });
    }
    expect(await cluster.json<MoveRow>("move", "app", "n2")).toMatchObject({ state: "finished" });
    // runc's placeholder is in the container's cgroup for a moment, while the target prepares the wake.
    await until("app to have no processes", () => cluster.runningOn(id).length === 0);
    expect(await cluster.container("app")).toMatchObject({ state: "asleep", node: "n2" });
    expect(cluster.isKnownOn("n1", id)).toBe(false);
    expect(await client.again("idle")).toBe(answer);
    expect(await cluster.sh("app", "cat /root/file /dev/shm/file")).toBe("layer\nmemory\n");

    // A client does not have to wait for a slow move.
    await sleep("app");
    const slow = await cluster.startMove("app", "n1", MigrationMode.AUTO, 20_000);
    await cluster.watchMigration(slow.id, ({ bytesDone }) => bytesDone > 0);
    expect(await client.again("idle")).toBe(answer);
    expect(await cluster.watchMigration(slow.id, () => false)).toMatchObject({ state: "aborted" });
    expect(await cluster.container("app")).toMatchObject({ node: "n2", restarts: 0 });
  },
  LIMIT_MS,
);

test(
  "a datagram for a sleeper whose host is full is answered from another host",
  async () => {
    const memory = ["--memory", "600m"];
    const [, client] = await Promise.all([
      runPeer(cluster, "app", "n1", ...memory),
      runPeer(cluster, "client", "n2", "--memory", "100m"),
    ]);
    await sleep("app");
    await runPeer(cluster, "filler", "n1", ...memory);
    expect(await client.call("app", 7000, "udp")).toMatch(/^app /);
    await untilIs("app", "running");
    expect(await cluster.container("app")).toMatchObject({ node: "n2", restarts: 0 });
  },
  LIMIT_MS,
);
