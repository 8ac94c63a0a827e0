/** Clients outside the cluster keep their connections when the host that they came through is switched off. */

import { readFileSync } from "node:fs";

import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

import { mustRun } from "../../shared/programs/command.ts";
import { attachmentOf } from "../../agent/runtime/network/attachment.ts";
import { LineProcess } from "../bench/line-process.ts";
import { RedisClient } from "../demo/client-process.ts";
import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";
import { Outside, PEER, peerIn, runPeer } from "./peers.ts";

const ENTRY = "10.77.0.100";
const REDIS_CLIENT = `${import.meta.dirname}/../demo/redis-client.ts`;
const WAITING_CLIENTS = `${import.meta.dirname}/waiting-clients.ts`;

let cluster: TestCluster;
let outside: Outside;

const killed = new Set<string>();

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("python");
  outside = await Outside.start(cluster);
});
beforeEach(async () => {
  await cluster.must("network", "set", "--no-entry");
  for (const name of killed) {
    await ipOn(name, "link set eth0 up");
    cluster.dev.signal(name, "SIGCONT");
  }
  killed.clear();
  await cluster.reset();
  await ipIn(outside.namespace, "neigh flush dev eth0");
  await cluster.must("network", "create", "lan", "--external", "eth0", "--range", "10.77.0.100-10.77.0.199");
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Pauses the shim first, which would start another agent. */
async function killAgent(name: string): Promise<void> {
  const agent = await cluster.dev.node(name).agentPid();
  cluster.dev.signal(name, "SIGSTOP");
  process.kill(agent, "SIGKILL");
  killed.add(name);
}

const ipIn = async (namespace: string, line: string): Promise<string> =>
  (await mustRun("ip", ["-n", namespace, ...line.split(" ")])).stdout;
const ipOn = (node: string, line: string): Promise<string> => ipIn(cluster.dev.node(node).netns, line);

async function switchOff(name: string): Promise<void> {
  await cluster.dev.run(name, ["ip", "link", "set", "eth0", "down"]);
  await killAgent(name);
}

async function loadOn(address: string): Promise<RedisClient> {
  const client = new RedisClient([
    "ip",
    "netns",
    "exec",
    outside.namespace,
    process.execPath,
    REDIS_CLIENT,
    address,
    "15",
  ]);
  await client.fill(5);
  return client;
}

async function expectUnbroken(client: RedisClient): Promise<void> {
  const { counter, ...window } = await client.mark();
  expect(window).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
  await until("further answers", async () => (await client.mark()).counter > counter + 50);
}

const holder = async (): Promise<string | null> =>
  (await cluster.json<{ entry: { node: string | null } }>("network", "show")).entry.node;

/** Gives n1 the entry address, and puts load on a redis behind it. */
async function startEntry(): Promise<RedisClient> {
  await cluster.must("network", "set", "--entry", "lan");
  expect(await until("a node to hold it", async () => (await holder()) ?? undefined)).toBe("n1");
  await cluster.must(
    "run",
    "--node",
    "n3",
    "--publish",
    "6379:6379",
    "cache",
    "redis",
    "--",
    ...REDIS_COMMAND,
  );
  // A host counts as ready while its lease lasts, also if its agent is only starting.
  return await until("n1 to answer for it", () => loadOn(ENTRY));
}

test("an address of the LAN moves with its container, and needs its former host no more", async () => {
  await cluster.must(
    "run",
    "--node",
    "n1",
    "--address",
    "lan:10.77.0.160",
    "cache",
    "redis",
    "--",
    ...REDIS_COMMAND,
  );
  const app = await runPeer(cluster, "app", "n1", "--address", "lan");
  const friend = await runPeer(cluster, "friend", "n1", "--project", "other");
  await using client = await loadOn("10.77.0.160");
  expect(await app.open("out", Outside.ADDRESS)).toBe("outside 10.77.0.100");
  expect(await outside.open("in", "10.77.0.100")).toBe(`app ${Outside.ADDRESS}`);
  expect(await friend.open("app", "10.77.0.100")).toMatch(/^app 10\.80\./);
  expect(await friend.open("datagrams", Outside.ADDRESS, 7000, "udp")).toBe("outside 10.77.0.11");

  expect(await cluster.json<object>("node", "drain", "n1")).toMatchObject({ state: "drained", notices: [] });
  await switchOff("n1");
  await expectUnbroken(client);
  expect(await app.again("out")).toBe("outside 10.77.0.100");
  await app.ask("push");
  expect([await outside.ask("read in"), await friend.ask("read app")]).toEqual(["pushed", "pushed"]);
  // A UDP flow cannot notice that its host is gone, so it is led out by the present one.
  await until("n1 to be lost", async () => (await cluster.nodes()).some(({ state }) => state === "lost"));
  await expect
    .poll(() => friend.again("datagrams"), { timeout: 60_000 })
    .toMatch(/^outside 10\.77\.0\.1[23]$/);
});

test("the entry address leaves a drained host with its connections", async () => {
  await using client = await startEntry();
  const apply = async (replicas: number): Promise<void> => {
    const container = { image: "python", init: true, command: PEER, publish: ["8000:7000"] };
    expect(
      await cluster.cli(
        ["apply", "-"],
        JSON.stringify({ name: "api", replicas, update: { monitor: "0s" }, container }),
      ),
    ).toMatchObject({ code: 0 });
  };
  await apply(1);
  const { containers } = await cluster.json<{ containers: { name: string }[] }>("service", "inspect", "api");
  const first = await peerIn(cluster, containers[0]?.name ?? "");
  const keys = ["a", "b", "c", "d", "e", "f"];
  const answer = `${containers[0]?.name} ${Outside.ADDRESS}`;
  for (const key of keys) expect(await outside.open(key, ENTRY, 8000)).toBe(answer);
  // With a second replica, a holder that knows nothing of these connections would send half of them there.
  await apply(2);

  expect(await cluster.json<object>("node", "drain", "n1")).toMatchObject({ state: "drained", notices: [] });
  await switchOff("n1");
  expect(await holder()).toBe("n2");
  await expectUnbroken(client);
  await first.ask("push");
  for (const key of keys)
    expect([await outside.ask(`read ${key}`), await outside.again(key)]).toEqual(["pushed", answer]);
  expect(readFileSync(cluster.dev.node("n2").logPath, "utf8")).not.toContain("without the list");
});

async function expectAnswersThroughDrains(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const argv = ["ip", "netns", "exec", outside.namespace, process.execPath, WAITING_CLIENTS, ENTRY];
  const clients = stack.adopt(new LineProcess("the waiting clients", argv), (one) => one.end(""));
  for (const node of ["n1", "n2"]) {
    await cluster.must("node", "drain", node);
    await cluster.must("node", "uncordon", node);
  }
  const { answered, unanswered } = (await clients.ask("count")) as { answered: number; unanswered: number };
  expect(unanswered).toBe(0);
  expect(answered).toBeGreaterThan(100);
}

test("the entry address changes its node while connections begin, and leaves a lost host, which falls silent", async () => {
  await using client = await startEntry();
  await expectAnswersThroughDrains();
  expect(await holder()).toBe("n1");
  // The host stays on the LAN, so only its fence keeps it from answering for the address.
  await killAgent("n1");
  await until("n2 to hold it", async () => (await holder()) === "n2");
  expect(await ipOn("n1", `route show ${ENTRY}`)).toBe("");
  await expectUnbroken(client);
});

test("an IPv6 address of the LAN moves too, and a lost host no longer answers for it", async () => {
  const [address, far, host] = ["fd77::a4d:c8", "fd77::250", "fd77::12"];
  const inOutside = (line: string): Promise<string> => ipIn(outside.namespace, line);
  await inOutside(`addr add ${far}/64 dev eth0 nodad`);
  for (const at of [1, 2, 3]) {
    await cluster.dev.run(`n${at}`, ["sysctl", "-w", "net.ipv6.conf.eth0.disable_ipv6=0"]);
    await cluster.dev.run(`n${at}`, ["ip", "addr", "add", `fd77::1${at}/64`, "dev", "eth0", "nodad"]);
  }
  const ranges = ["--range", "10.77.0.200-10.77.0.209", "--range6", "fd77::/64"];
  await cluster.must("network", "create", "both", "--external", "eth0", ...ranges);
  const app = await runPeer(cluster, "app", "n1", "--address", "both");
  expect(await cluster.json("inspect", "app")).toMatchObject({ lanAddress6: address });
  expect(await outside.open("in", address)).toBe(`app ${far}`);
  expect(await app.open("out", far)).toBe(`outside ${address}`);
  await app.download(far, 2);

  await Outside.in(cluster.dev.node("n2").netns);
  expect([await outside.call(host), await app.knock(host)]).toEqual([`outside ${far}`, "no"]);
  const { namespace } = attachmentOf((await cluster.container("app")).id);
  await cluster.dev.run("n1", ["ip", "-n", namespace, "addr", "add", "fd77::99/128", "dev", "eth0", "nodad"]);
  expect(await cluster.sh("app", "ip addr")).toContain("fd77::99");
  await app.knock(far, 7000, "tcp", "fd77::99");
  // If the packet had come through, its receiver would have looked for the sender.
  expect(await inOutside("neigh show to fd77::99")).toBe("");

  await cluster.must("move", "app", "n3");
  const mac = (await cluster.dev.run("n3", ["cat", "/sys/class/net/eth0/address"])).stdout.trim();
  await expect.poll(() => inOutside(`neigh show to ${address}`), { timeout: 20_000 }).toContain(mac);
  await switchOff("n1");
  expect([await outside.again("in"), await app.again("out")]).toEqual([`app ${far}`, `outside ${address}`]);

  await killAgent("n3");
  await until("n3 to be fenced", async () => !(await ipOn("n3", "link show gwbr0 up")).trim());
  await inOutside(`neigh flush to ${address}`);
  await outside.knock(address);
  expect(await inOutside(`neigh show to ${address}`)).not.toContain(mac);
});
