/**
 * npm run bench -- networks [--rounds 5] [--moves 9]
 *
 * Measures TCP throughput and round trips of containers, beside plain links without any rules and beside podman. The
 * same programs run in each pair of network namespaces, and the pairs take turns. Then it measures the blackout of a
 * move for clients that come in by different ways. Asserts nothing.
 */

import { spawn } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { mustRun } from "../../shared/programs/command.ts";
import { RedisClient } from "../demo/client-process.ts";
import { AS_IN_PRODUCTION, REDIS_COMMAND, REDIS_IMAGE, TestCluster } from "../e2e/cluster.ts";
import { Outside } from "../e2e/peers.ts";
import { BenchAddress } from "./bench-address.ts";
import { BenchHost } from "./bench-host.ts";
import { IMAGE, PodmanBaseline } from "./podman-baseline.ts";
import { median } from "./statistics.ts";
import { printedAtEnd, printTable } from "./table.ts";

const { values } = parseArgs({
  options: { rounds: { type: "string", default: "5" }, moves: { type: "string", default: "9" } },
});

const PING_PONG = `import socket, sys, time
if len(sys.argv) == 1:
    server = socket.create_server(("", 7001))
    while link := server.accept()[0]:
        while link.recv(1): link.send(b"x")
link, times = socket.create_connection((sys.argv[1], 7001)), []
for _ in range(10_000):
    began = time.perf_counter(); link.send(b"x"); link.recv(1); times.append(time.perf_counter() - began)
print(sorted(times)[5_000] * 1e6)`;

await using cluster = await TestCluster.start(4, { ...AS_IN_PRODUCTION, rehearsals: false });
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

type Way = readonly [name: string, from: string, to: string, address: string];

/** Starts two containers on podman's default network, on a host that Godwit has left. */
async function podmanWays(stack: AsyncDisposableStack): Promise<Way[]> {
  const node = cluster.dev.node("n4");
  // podman keeps its state here. The host's runner covers these folders with memory, but cannot make them.
  for (const folder of ["/var/lib/cni", "/var/lib/containers"]) mkdirSync(folder, { recursive: true });
  const sharedDir = stack.use(mkdtempDisposableSync("/dev/shm/godwit-bench-")).path;
  const toolsDir = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/tools/bin`;
  const { name, underlayAddress } = node;
  const host = stack.use(new BenchHost({ name, underlayAddress, dataDir: cluster.dev.dataDir, toolsDir }));
  const podman = new PodmanBaseline({
    sharedDir,
    imageTar: REDIS_IMAGE,
    command: [],
    address: new BenchAddress(host),
  });
  const missing = await podman.missing(host);
  if (missing !== undefined) {
    process.stderr.write(`no baseline: ${missing}\n`);
    return [];
  }
  const agent = await node.agentPid();
  await cluster.dev.killShim(node.name);
  process.kill(agent, "SIGKILL");
  await host.must(["nft", "flush", "ruleset"]);
  await podman.prepare([host]);
  stack.defer(async () => void (await podman.must(host, "rm", "--all", "--force", "--time", "0")));
  const start = async (one: string): Promise<string[]> => {
    await podman.must(host, "run", "--detach", "--ulimit", "host", "--name", one, IMAGE, "sleep", "9999");
    const format = "/proc/{{.State.Pid}}/ns/net {{.NetworkSettings.IPAddress}}";
    return (await podman.must(host, "inspect", "--format", format, one)).stdout.trim().split(" ");
  };
  const [[from = ""], [to = "", address = ""]] = [await start("a"), await start("b")];
  return [
    ["one host: podman", from, to, address],
    ["outwards: podman", from, pathOf("out"), Outside.ADDRESS],
  ];
}

await cluster.must("network", "create", "lan", "--external", "eth0", "--range", "10.77.0.100-10.77.0.199");
const [a, near, far, onLan] = [
  await container("a", "n1"),
  await container("near", "n1"),
  await container("far", "n2"),
  await container("on-lan", "n1", "--address", "lan"),
];
await buildPlain();
await using stack = new AsyncDisposableStack();
const WAYS: Way[] = [
  ["a veth pair alone", pathOf("v1"), pathOf("v2"), "10.1.0.2"],
  ["one host: plain bridge", pathOf("c1"), pathOf("c3"), "10.1.0.3"],
  ["one host: Godwit", a.path, near.path, near.address],
  ["two hosts: plain VXLAN", pathOf("c1"), pathOf("c2"), "10.1.0.2"],
  ["two hosts: Godwit", a.path, far.path, far.address],
  ["outwards: plain bridge with NAT", pathOf("c1"), pathOf("out"), Outside.ADDRESS],
  ["outwards: Godwit", a.path, pathOf("out"), Outside.ADDRESS],
  ["outwards: Godwit, LAN address", onLan.path, pathOf("out"), Outside.ADDRESS],
  ...(await podmanWays(stack)),
];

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

const figures = WAYS.map(([way]) => ({ way, gigabits: [] as number[], microseconds: [] as number[] }));
for (let round = 0; round < Number(values.rounds); round += 1)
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
printTable(
  figures
    .toSorted((one, other) => one.way.localeCompare(other.way))
    .map(({ gigabits, microseconds, way }) => ({
      way,
      "throughput, Gbit/s": median(gigabits),
      "round trip, µs": median(microseconds),
    })),
);

async function measureMoves(): Promise<void> {
  await cluster.must("network", "set", "--entry", "lan:10.77.0.150");
  const flags = ["--address", "lan:10.77.0.160", "--publish", "6379:6379"];
  await cluster.must("run", "--node", "n2", ...flags, "cache", "redis", "--", ...REDIS_COMMAND);
  using table = printedAtEnd();
  let moves = 0;
  for (const [name, from, address] of [
    ["a container", a.path, (await cluster.container("cache")).address],
    ["outside, to its LAN address", pathOf("out"), "10.77.0.160"],
    ["outside, to the entry address", pathOf("out"), "10.77.0.150"],
  ] as const) {
    const program = `${import.meta.dirname}/../demo/redis-client.ts`;
    await using client = new RedisClient([
      "nsenter",
      `--net=${from}`,
      process.execPath,
      program,
      address,
      "1",
    ]);
    await client.fill(5);
    const waits: number[] = [];
    while (waits.length < Number(values.moves)) {
      await client.mark();
      await cluster.must("move", "cache", moves++ % 2 === 0 ? "n3" : "n2");
      await delay(1_000);
      waits.push((await client.mark()).longestMs);
    }
    table.push({ "client of a redis that moves": name, "longest wait, ms": median(waits) });
  }
}

if (Number(values.moves) > 0) await measureMoves();
