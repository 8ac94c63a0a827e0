/** Checks that the tunnel is encrypted and fits its path, and that hosts let nothing else in or through. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";

import { mustRun } from "../../shared/programs/command.ts";
import { KEY_LIFE_MS, type TunnelKey } from "../../agent/runtime/network/tunnel-keys.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster, until } from "./cluster.ts";
import { Outside, type Peer, runPeer } from "./peers.ts";

let cluster: TestCluster;
let client: Peer;
let server: Peer;

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("python");
});
beforeEach(async () => {
  await cluster.reset();
  if (await isEncrypted()) await cluster.must("network", "set", "--encryption", "off");
  [client, server] = await Promise.all([runPeer(cluster, "client", "n1"), runPeer(cluster, "server", "n2")]);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const on = async (node: string, ...words: string[]): Promise<string> =>
  (await cluster.dev.run(node, words)).stdout.trim();

const isEncrypted = async (): Promise<boolean> =>
  (await cluster.json<{ encryption: boolean }>("network", "show")).encryption;

async function script(node: string, text: string): Promise<void> {
  const { code, stderr } = await cluster.dev.run(node, ["sh", "-ec", text]);
  if (code !== 0) throw new Error(stderr);
}

/** Whether somebody who listens on n1's cable can read a download of the client. */
async function isReadable(): Promise<boolean> {
  const words = [`${import.meta.dirname}/workload/listen-in.py`, "eth0", "for my eyes only"];
  const listener = spawn("ip", ["netns", "exec", cluster.dev.node("n1").netns, "python3", "-S", ...words]);
  const lines = createInterface(listener.stdout);
  try {
    await once(lines, "line");
    await client.download("server", 2);
  } finally {
    listener.stdin.end();
  }
  return Number(await once(lines, "line")) > 0;
}

async function encrypt(): Promise<void> {
  expect(await cluster.json("network", "set", "--encryption", "on")).toMatchObject({ encryption: true });
  for (const node of ["n1", "n2", "n3"])
    await until(`${node} to know both peers`, async () =>
      (await on(node, "wg", "show", "gwwg0", "peers")).includes("\n"),
    );
}

// This test comes first, because an operator's choice cannot be taken back.
test("a cluster turns encryption on by itself, but not while a firewall would cut a host off", async () => {
  const answer = await client.open("kept", "server");
  await script(
    "n2",
    `nft 'add table ip wall; add chain ip wall in { type filter hook input priority 20; }; add rule ip wall in iifname gwwg0 drop'`,
  );
  await Promise.all(
    ["n1", "n2", "n3"].map((node) => {
      const { configPath } = cluster.dev.node(node);
      const config = JSON.parse(readFileSync(configPath, "utf8")) as object;
      writeFileSync(configPath, JSON.stringify({ ...config, autoEncrypt: undefined }));
      return cluster.restartAgent(node);
    }),
  );
  const warnings = async (): Promise<string> =>
    (await cluster.json<{ warnings: string[] }>("status")).warnings.join();
  await expect.poll(warnings, { timeout: 60_000, interval: 1_000 }).toContain("WireGuard from n1 to n2;");
  expect(await isEncrypted()).toBe(false);
  expect(await client.again("kept")).toBe(answer);

  await script("n2", "nft delete table ip wall");
  await until("encryption", async () => {
    expect(await client.again("kept")).toBe(answer);
    return await isEncrypted();
  });
  expect(await isReadable()).toBe(false);
  expect(await client.again("kept")).toBe(answer);
  await expect.poll(warnings).not.toContain("encrypt");
});

test("a host that forwards for Godwit routes nothing else, unless another firewall asks for that", async () => {
  // n2 stands for a machine on a private network of n1, and n3 for a neighbour that looks for a way there.
  const { netns } = cluster.dev.node("n2");
  const pid = await cluster.dev.node("n2").agentPid();
  onTestFinished(async () => void (await mustRun("ip", ["-n", netns, "link", "del", "private"])));
  await script(
    "n1",
    `ip link add private up type veth peer name private netns ${pid}; ip address add 192.0.2.1/24 dev private`,
  );
  await script("n2", "ip address add 192.0.2.2/24 dev private; ip link set private up");
  await script("n3", "ip route add 192.0.2.0/24 via 10.77.0.11");
  const isRouted = async (): Promise<boolean> =>
    (await cluster.dev.run("n3", ["ping", "-c", "1", "-W", "1", "192.0.2.2"])).code === 0;
  expect(await isRouted()).toBe(false);

  await script(
    "n1",
    `nft 'add table ip own; add chain ip own on { type filter hook forward priority 0; }; add rule ip own on oifname private accept'`,
  );
  await until("the passage to open", isRouted);
  await script("n1", "nft delete table ip own");
  await until("the passage to close", async () => !(await isRouted()));

  // An agent of 0.4 leaves neither a record nor the chain.
  rmSync(`${cluster.dev.node("n1").stateDir}/forwarding.json`);
  await script("n1", "nft flush chain ip godwit-publish foreign");
  await cluster.restartAgent("n1");
  await until("the next agent to close it", async () => !(await isRouted()));
  expect(await client.call("server")).toMatch(/^server /);
});

test("encryption is turned on and off, and a key replaced, under a connection that moves", async () => {
  const answer = await client.open("kept", "server");
  expect(await isReadable()).toBe(true);
  await encrypt();
  expect(await isReadable()).toBe(false);
  await cluster.must("move", "server", "n3");
  expect(await client.again("kept")).toBe(answer);

  const keyOf = (): Promise<string> => on("n3", "wg", "show", "gwwg0", "public-key");
  const first = await keyOf();
  const file = `${cluster.dev.node("n3").stateDir}/tunnel-keys.json`;
  const stored = (): TunnelKey[] => JSON.parse(readFileSync(file, "utf8")) as TunnelKey[];
  writeFileSync(
    file,
    JSON.stringify(stored().map((key) => ({ ...key, madeAtMs: key.madeAtMs - KEY_LIFE_MS }))),
  );
  await cluster.restartAgent("n3");
  await until("another key", async () => ![first, "", "(none)"].includes(await keyOf()));
  expect(await client.again("kept")).toBe(answer);
  expect(await isReadable()).toBe(false);
  expect(stored().map(({ publicKey }) => publicKey)).toEqual([await keyOf()]);

  // Without its route through WireGuard, a host must send nothing at all.
  await on("n1", "ip", "rule", "add", "priority", "100", "table", "main");
  expect(await client.knock("server", 7000, "udp")).toBe("no");
  expect(await server.ask("heard")).toBe("");
  await on("n1", "ip", "rule", "del", "priority", "100");

  await cluster.must("network", "set", "--encryption", "off");
  await expect.poll(isReadable, { timeout: 60_000 }).toBe(true);
  expect(await client.again("kept")).toBe(answer);
  for (const node of ["n1", "n2", "n3"])
    await until(`${node} to end WireGuard`, async () => !(await on(node, "ip", "link")).includes("gwwg0"));
});

longTest("a download from outside goes on when its container moves behind the encrypted tunnel", async () => {
  await Outside.start(cluster);
  await encrypt();
  await client.ask(`download ${Outside.ADDRESS} 1000000 0.02`);
  await client.downloaded(1);
  await cluster.must("move", "client", "n3");
  // This is more than the sockets' buffers hold, and n1 has to tell the server that its packets are too large now.
  await client.downloaded(Number(await client.ask("downloaded")) + 50);
  expect(await client.ask("downloaded")).not.toBe("wrong");
});

test("a path that swallows large packets is found, and kept to with and without encryption", async () => {
  // The hosts' switch drops what is too large for n2's port, and tells nobody.
  const control = cluster.dev.node("n1").netns.replace(/n1$/, "ctl");
  const dropLarge = `table netdev narrow { chain from_n2 {
    type filter hook ingress device "to-n2" priority 0; ip protocol != tcp ip length > 1400 drop; }; chain to_n2 {
    type filter hook egress device "to-n2" priority 0; ip protocol != tcp ip length > 1400 drop; }; }`;
  await mustRun("ip", ["netns", "exec", control, "nft", "-f", "-"], { input: dropLarge });
  onTestFinished(
    async () => void (await mustRun("ip", ["netns", "exec", control, "nft", "delete table netdev narrow"])),
  );
  // A veth would carry many segments as one packet, which a cable does not.
  for (const node of ["n1", "n2", "n3"]) await on(node, "ip", "link", "set", "gwvx0", "gso_max_segs", "1");
  await client.ask("download server 2");
  expect(await client.ask("downloaded")).toBe("0");

  // A new agent probes at once, and the others within a minute.
  await Promise.all(["n1", "n2"].map((node) => cluster.restartAgent(node)));
  const routesOf = (node: string): Promise<string> => on(node, "ip", "route", "show", "table", "4789");
  await expect
    .poll(() => routesOf("n1"), { timeout: 150_000 })
    .toMatch(/^10\.77\.0\.12 dev eth0 .*mtu 1400$/);
  await client.downloaded(2);
  await server.download("client", 2);
  await encrypt();
  await client.download("server", 2);
  await server.download("client", 2);
});
