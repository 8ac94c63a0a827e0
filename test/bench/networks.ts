/**
 * npm run bench:networks
 *
 * Measures TCP throughput and round trips of containers, beside plain links without any rules. The same programs run
 * in each pair of network namespaces, and the pairs take turns. Asserts nothing.
 */

import { spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";

import Table from "cli-table3";

import { mustRun } from "../../agent/native/command.ts";
import { TestCluster } from "../e2e/cluster.ts";
import { Outside } from "../e2e/peers.ts";

const ROUNDS = 5;
const PING_PONG = `import socket, sys, time
if len(sys.argv) == 1:
    server = socket.create_server(("", 7001))
    while link := server.accept()[0]:
        while link.recv(1): link.send(b"x")
link, times = socket.create_connection((sys.argv[1], 7001)), []
for _ in range(10_000):
    began = time.perf_counter(); link.send(b"x"); link.recv(1); times.append(time.perf_counter() - began)
print(sorted(times)[5_000] * 1e6)`;

await using cluster = await TestCluster.start(2, { rehearsals: false });
const outside = await Outside.start(cluster);
const prefix = outside.namespace.replace(/out$/, "");
const ip = (namespace: string, ...lines: string[]) =>
  mustRun("ip", ["-n", prefix + namespace, "-batch", "-"], { input: lines.join("\n") });
const pathOf = (namespace: string): string => `/run/netns/${prefix}${namespace}`;

async function container(
  name: string,
  node: string,
  ...flags: string[]
): Promise<{ path: string; address: string }> {
  await cluster.must("run", "--node", node, "--init", ...flags, name, "redis", "--", "sleep", "9999");
  const { address, id } = await cluster.container(name);
  return { path: `/proc/${cluster.processesOn(node, id)[0]}/ns/net`, address };
}

/** Builds two hosts like Godwit's, with bridge and VXLAN but without rules, and a third namespace on the first. */
async function buildPlain(): Promise<void> {
  for (const name of ["v1", "v2", "h1", "h2", "c1", "c2", "c3"])
    await mustRun("ip", ["netns", "add", prefix + name]);
  await ip("v1", `link add eth0 mtu 1450 type veth peer name eth0 mtu 1450 netns ${prefix}v2`);
  for (const n of [1, 2]) {
    await ip(`v${n}`, `addr add 10.1.0.${n}/24 dev eth0`, "link set eth0 up");
    await ip(
      "ctl",
      `link add to-h${n} mtu 9000 master underlay up type veth peer name eth0 mtu 9000 netns ${prefix}h${n}`,
    );
    await ip(`h${n}`, `addr add 10.77.0.20${n}/24 dev eth0`, "link set eth0 up", "link add br0 up type bridge",
      `link add vx0 mtu 1450 master br0 up type vxlan id 1 remote 10.77.0.20${3 - n} dstport 4789`); // prettier-ignore
  }
  for (const n of [1, 2, 3]) {
    await ip(
      n === 2 ? "h2" : "h1",
      `link add to-c${n} mtu 1450 master br0 up type veth peer name eth0 mtu 1450 netns ${prefix}c${n}`,
    );
    await ip(`c${n}`, `addr add 10.1.0.${n}/24 dev eth0`, "link set eth0 up");
  }
  // This is what Docker's and podman's bridges do for the way out.
  await ip("h1", "addr add 10.1.0.254/24 dev br0");
  await ip("c1", "route add default via 10.1.0.254");
  const nat =
    "sysctl -qw net.ipv4.ip_forward=1; nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority srcnat; }; add rule ip nat out oifname eth0 ip saddr 10.1.0.0/24 masquerade'";
  await mustRun("ip", ["netns", "exec", `${prefix}h1`, "sh", "-c", nat]);
}

await cluster.must("network", "create", "lan", "--external", "eth0", "--range", "10.77.0.100-10.77.0.199");
const [a, near, far, onLan] = [
  await container("a", "n1"),
  await container("near", "n1"),
  await container("far", "n2"),
  await container("on-lan", "n1", "--address", "lan"),
];
await buildPlain();
const WAYS = [
  ["plain veth", pathOf("v1"), pathOf("v2"), "10.1.0.2"],
  ["one host: plain bridge", pathOf("c1"), pathOf("c3"), "10.1.0.3"],
  ["one host: Godwit", a.path, near.path, near.address],
  ["two hosts: plain VXLAN", pathOf("c1"), pathOf("c2"), "10.1.0.2"],
  ["two hosts: Godwit", a.path, far.path, far.address],
  ["out: plain bridge with NAT", pathOf("c1"), pathOf("out"), Outside.ADDRESS],
  ["out: Godwit", a.path, pathOf("out"), Outside.ADDRESS],
  ["out: Godwit, LAN address", onLan.path, pathOf("out"), Outside.ADDRESS],
] as const;

using servers = new DisposableStack();
for (const path of new Set(WAYS.map(([, , to]) => to)))
  for (const argv of [
    ["iperf3", "--server", "-4"],
    ["python3", "-c", PING_PONG],
  ])
    servers.adopt(
      spawn("nsenter", [`--net=${path}`, "taskset", "-c", "0", ...argv], { stdio: "ignore" }),
      (child) => child.kill("SIGKILL"),
    );
await delay(2_000);

const figures = WAYS.map(() => ({ gigabits: [] as number[], microseconds: [] as number[] }));
for (let round = 0; round < ROUNDS; round += 1)
  for (const [at, [, from, , address]] of WAYS.entries()) {
    // Both ends share one CPU, so the figures show the work for each packet and not the waking of another CPU.
    const run = async (...argv: string[]): Promise<string> =>
      (await mustRun("nsenter", [`--net=${from}`, "taskset", "-c", "0", ...argv])).stdout;
    const { end } = JSON.parse(await run("iperf3", "--client", address, "--time", "1", "--json")) as {
      end: { sum_received: { bits_per_second: number } };
    };
    figures[at]?.gigabits.push(end.sum_received.bits_per_second / 1e9);
    figures[at]?.microseconds.push(Number(await run("python3", "-c", PING_PONG, address)));
  }
const median = (all: number[] = []): string =>
  (all.toSorted((x, y) => x - y)[Math.floor(ROUNDS / 2)] ?? 0).toFixed(1);
const table = new Table({ head: ["way", "Gbit/s", "round trip, µs"] });
for (const [at, [name]] of WAYS.entries())
  table.push([name, median(figures[at]?.gigabits), median(figures[at]?.microseconds)]);
process.stdout.write(`${table.toString()}\n`);
