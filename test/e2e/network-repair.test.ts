/** Damages a host's network in every way that its agent should repair, and compares all of it before and after. */

import { readFileSync } from "node:fs";

import { afterAll, beforeAll, expect, test } from "vitest";

import { attachmentOf } from "../../agent/runtime/network/attachment.ts";
import { LinkGroup } from "../../agent/runtime/network/container-links.ts";
import { TestCluster, until } from "./cluster.ts";
import { Outside, type Peer, runPeer } from "./peers.ts";
import { PYTHON_IMAGE } from "./workload-program.ts";

const [N2, LAN, LAN6, ENTRY] = ["10.77.0.12", "10.77.0.60", "2001:db8:77::a4d:3c", "10.77.0.50"];
const DAMAGE = "something else has changed the container network";

let cluster: TestCluster;
let outside: Outside;
let near: Peer;
let link: string;
let whole: string;
let answer: string;

async function onHost(script: string): Promise<string> {
  const { code, stderr, stdout } = await cluster.dev.run("n1", ["sh", "-ec", script]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

/** Describes n1's network by other means than the agent's, without the numbers that new links get by chance. */
async function describeHost(): Promise<string> {
  const text = await onHost(String.raw`
    ip -oneline link | sed -E 's/^[0-9]+: //; s/@if[0-9]+//; /^(gv|gwvx0)/s/link.ether.*//'
    ip -brief address | sed -E 's/@if[0-9]+//; s/ +/ /g'
    ip rule; ip -4 route show table all; ip -6 route show table all
    ip neigh show proxy; ip neigh show nud permanent; bridge fdb | grep ^00:00:00:00:00:00 || true
    tc qdisc show | grep tbf | cut -d' ' -f4-7,10-
    cd /proc/sys/net/ipv4; grep -s . ip_forward conf/gw*/rp_filter conf/gwbr0/medium_id
    nft list table netdev godwit-links | grep device`);
  return text.split("\n").sort().join("\n");
}

const logOf = (): string => readFileSync(cluster.dev.node("n1").logPath, "utf8");

async function expectConnections(): Promise<void> {
  expect(await near.again("kept")).toBe(answer);
  expect(await near.call("far")).toMatch(/^far /);
  expect(await near.call(Outside.ADDRESS)).toBe(`outside ${LAN}`);
  expect(await outside.call(LAN)).toBe(`near ${Outside.ADDRESS}`);
  expect(await outside.call(ENTRY, 8000)).toBe(`far ${Outside.ADDRESS}`);
}

type Damages = Readonly<Record<string, string>>;

/** Waits for the repair, and returns the damages that the agent's log does not name. */
async function damage(damages: Damages): Promise<Damages> {
  const logged = logOf().length;
  // Otherwise, the agent could repair the later ones without having seen them.
  const agent = await cluster.dev.node("n1").agentPid();
  await onHost(`trap 'kill -CONT ${agent}' EXIT; kill -STOP ${agent}\n${Object.keys(damages).join("\n")}`);
  await expect.poll(describeHost, { timeout: 40_000, interval: 500 }).toBe(whole);
  const said = logOf().slice(logged);
  return Object.fromEntries(Object.entries(damages).filter(([, what]) => !said.includes(`"what":"${what}"`)));
}

/** @param damages commands, each with what the agent's log should name */
async function expectRepair(damages: Damages): Promise<void> {
  // The agent may be stopped in the middle of a look. It then repairs what it has just seen whole, without naming it.
  const unnamed = await damage(damages);
  if (Object.keys(unnamed).length > 0) expect(await damage(unnamed)).toEqual({});
  await expectConnections();
}

beforeAll(async () => {
  cluster = await TestCluster.start(2);
  const must = (line: string): Promise<unknown> => cluster.must(...line.split(" "));
  await must(`image import python ${PYTHON_IMAGE}`);
  await must("network create lan --external eth0 --range 10.77.0.50-10.77.0.99 --range6 2001:db8:77::/64");
  await must("network create back --range 10.1.0.0/24");
  await must("node cordon n2");
  await must(`network set --encryption on --entry lan:${ENTRY}`);
  await until("the entry address", () => onHost("ip link show gventry").then(() => true));
  await must("node uncordon n2");
  const networks = ["--network", "back", "--network", "default"];
  [near, , outside] = await Promise.all([
    runPeer(cluster, "near", "n1", "--address", `lan:${LAN}`, "--net-rate", "9m", ...networks),
    runPeer(cluster, "far", "n2", "--publish", "8000:7000", ...networks),
    Outside.start(cluster),
  ]);
  link = attachmentOf((await cluster.container("near")).id).hostInterface;
  answer = await near.open("kept", "far");
  await expectConnections();
  whole = await describeHost();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("the agent takes none of its own work for damage", () => {
  expect(logOf()).not.toContain(DAMAGE);
});

test("deleted addresses, rules, routes and entries come back, and so do settings", async () => {
  await expectRepair({
    "ip rule del priority 4788": "rule 4788 for table 4788",
    "ip rule del priority 4789": "rule 4789 for table 4789",
    "ip route flush table 4788": "route to 10.80.0.0/12 in table 4788",
    [`ip route replace ${N2} dev eth0 table 4789`]: `route to ${N2} in table 4789`,
    [`ip route del ${LAN}`]: `route to ${LAN} in table main`,
    [`ip route del ${LAN6}`]: `route to ${LAN6} in table main`,
    "ip route del 10.80.0.0/12": "route of gwbr0 to 10.80.0.0/12",
    "ip address flush dev gwwg0": "address 169.254.53.54/32 of gwwg0",
    [`ip neigh del proxy ${LAN} dev eth0`]: `proxy entry for ${LAN} on eth0`,
    [`ip neigh del ${LAN6} dev gwbr0`]: `neighbour ${LAN6} on gwbr0`,
    [`bridge fdb del 00:00:00:00:00:00 dev gwvx0 dst ${N2}`]: `forwarding entry for ${N2}`,
    "sysctl -w net.ipv4.ip_forward=0": "/proc/sys/net/ipv4/ip_forward",
    "sysctl -w net.ipv4.conf.gwbr0.rp_filter=1": "/proc/sys/net/ipv4/conf/gwbr0/rp_filter",
  });
});

test("changed links are set back", async () => {
  await expectRepair({
    "ip link set gwbr0 address 02:00:00:00:00:01": "mac of gwbr0",
    "ip link set gwhp1 address 02:00:00:00:00:02": "mac of gwhp1",
    "ip link set gwvx0 nomaster": "master of gwvx0",
    "ip link set gwhp0 arp on": "arp of gwhp0",
    "ip link set gventry nomaster": "master of gventry",
    ...Object.fromEntries(
      ["gwbr0", "gwvx0", "gwwg0", "gwhp0", link].flatMap((name) => [
        [`ip link set ${name} mtu 1300`, `mtu of ${name}`],
        [`ip link set ${name} down`, `state of ${name}`],
      ]),
    ),
    [`ip link set ${link} nomaster`]: `master of ${link}`,
  });
});

test("deleted links are made again, and their containers still move", async () => {
  await expectRepair({
    ...Object.fromEntries(
      ["gwbr0", "gwvx0", "gwhp0"].map((name) => [`ip link del ${name}`, `state of ${name}`]),
    ),
    [`ip link del ${link}`]: `link ${link}`,
  });
  await expectRepair({ "ip link del gventry": "link gventry" });
  const logged = logOf().length;
  for (const to of ["n2", "n1"]) await cluster.must("move", "near", to);
  await expect.poll(describeHost, { timeout: 40_000, interval: 500 }).toBe(whole);
  await expectConnections();
  expect(logOf().slice(logged)).not.toContain(DAMAGE);
});

test("a link that the agent has unplugged is taken off the bridge again", async () => {
  await onHost(`ip link set ${link} group ${LinkGroup.unplugged}`);
  await expect.poll(() => onHost(`ip link show ${link}`), { timeout: 40_000 }).not.toContain("master");
});
