/**
 * npm run bench -- routes [SECONDS [ROUNDS]]
 *
 * Measures requests a second by HTTPS through a route, beside the same Caddy and nginx on a plain host. There, Caddy has a
 * minimal Caddyfile and the same GOGC, and reaches nginx on loopback. wrk runs on a machine outside, and the ways take turns. Asserts nothing.
 *
 * With br_netfilter, bridged frames pass a host's IP rules too. Debian does not load it, but Docker does, and some kernels
 * have it built in. So each way says whether it is on, and nothing depends on this machine's default.
 */

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";

import { INGRESS_NAME } from "../../proto/contract/ingress.ts";
import { createEntry } from "../../services/dev/api.ts";
import { ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { AS_IN_PRODUCTION, TestCluster, until } from "../e2e/cluster.ts";
import { imagePath } from "../e2e/image-path.ts";
import { Outside } from "../e2e/peers.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const [SECONDS = 2, ROUNDS = 15] = process.argv.slice(2).map(Number);
const PLAIN = "10.77.0.201";
const NGINX = `echo 'daemon off; events {} http { access_log off; server { listen 8080; return 200 ${"x".repeat(1024)}; } }' >/tmp/conf
exec nginx -c /tmp/conf`;
const CADDY = `printf 'plain.test\\ntls internal\\nreverse_proxy 127.0.0.1:8080\\n' >/Caddyfile; GOGC=300 HOME=/data CADDY_ADMIN=unix//run/admin.sock exec caddy run`;

await using cluster = await TestCluster.start(2, {
  ...AS_IN_PRODUCTION,
  rehearsals: false,
  images: { nginx: imagePath("nginx") },
});
const { namespace } = await Outside.start(cluster);
const prefix = namespace.replace(/out$/, "");
const ip = (name: string, ...lines: string[]) =>
  mustRun("ip", ["-n", prefix + name, "-batch", "-"], { input: lines.join("\n") });

await mustRun("ip", ["netns", "add", `${prefix}plain`]);
await ip(
  "ctl",
  `link add to-plain mtu 9000 master underlay up type veth peer name eth0 netns ${prefix}plain`,
);
await ip("plain", `addr add ${PLAIN}/24 dev eth0`, "link set eth0 up", "link set lo up");
for (const [image, script] of Object.entries({ nginx: NGINX, ingress: CADDY })) {
  const root = `${cluster.dev.dataDir}/plain-${image}`;
  mkdirSync(root);
  await mustRun("tar", ["-xf", imagePath(image), "-C", root]);
  spawn("ip", ["netns", "exec", `${prefix}plain`, "chroot", root, "/bin/sh", "-c", script], {
    stdio: "ignore",
    // Each has a session of its own, as a daemon does. Linux schedules programs of one session differently.
    detached: true,
  }).unref();
}

await createEntry(cluster.target);
await cluster.must("ingress", "on");
if ((await cluster.container(INGRESS_NAME)).node !== "n1") await cluster.must("move", INGRESS_NAME, "n1");
for (const node of ["n1", "n2"])
  await cluster.must(
    "run",
    "--node",
    node,
    `--route=${node}.test,port=8080`,
    `on-${node}`,
    "nginx",
    "--",
    "sh",
    "-c",
    NGINX,
  );

const filterBridged = (name: string, isOn: boolean) =>
  mustRun("ip", [
    "netns",
    "exec",
    prefix + name,
    "sysctl",
    `net.bridge.bridge-nf-call-iptables=${Number(isOn)}`,
  ]);
const hasBrNetfilter = existsSync("/proc/sys/net/bridge");
// This bridge stands for the rack's switch.
if (hasBrNetfilter) await filterBridged("ctl", false);

interface Way {
  readonly title: string;
  readonly host: string;
  readonly address: string;
  readonly filtersBridged?: boolean;
}

async function rateOf({ address, filtersBridged = false, host }: Way, seconds: number): Promise<number> {
  if (hasBrNetfilter) for (const node of ["n1", "n2"]) await filterBridged(node, filtersBridged);
  const hosts = `${cluster.dev.dataDir}/wrk-hosts`;
  writeFileSync(hosts, `${address} ${host}\n`);
  // 'ip netns exec' has mounts of its own.
  const script = `mount --bind ${hosts} /etc/hosts && exec wrk -t1 -c32 -d${seconds} https://${host}/`;
  const { stdout } = await mustRun("ip", ["netns", "exec", namespace, "sh", "-c", script], {
    timeoutMs: (seconds + 30) * 1000,
  });
  const rate = Number(/Requests\/sec: *(\S+)/.exec(stdout)?.[1]);
  if (!rate || /Non-2xx|Socket errors/.test(stdout)) throw new Error(stdout);
  return rate;
}

const WAYS: readonly Way[] = [
  { title: "plain host", host: "plain.test", address: PLAIN },
  { title: "route, at the address of its host", host: "n1.test", address: "10.77.0.11" },
  { title: "route, at the entry address", host: "n1.test", address: ENTRY_ADDRESS },
  {
    title: "entry address, with br_netfilter",
    host: "n1.test",
    address: ENTRY_ADDRESS,
    filtersBridged: true,
  },
  { title: "entry address, with nginx on another host", host: "n2.test", address: ENTRY_ADDRESS },
];
const ways = WAYS.filter(({ filtersBridged }) => hasBrNetfilter || filtersBridged !== true).map((way) => ({
  ...way,
  rates: [] as number[],
}));
for (const way of ways) await until(way.title, () => rateOf(way, 1), 30_000);

using table = printedAtEnd();
for (let round = 0; round < ROUNDS; round += 1)
  for (const way of ways) way.rates.push(await rateOf(way, SECONDS));
for (const { rates, title } of ways) {
  const share = median(rates.map((rate, round) => rate / (ways[0]?.rates[round] ?? NaN)));
  table.push({
    way: title,
    "requests a second": median(rates),
    "of the plain host, %": Math.round(100 * share),
  });
}
