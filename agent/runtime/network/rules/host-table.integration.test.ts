import { expect, test } from "vitest";

import { mustRun } from "../../../../shared/programs/command.ts";
import { Directory } from "../../../../proto/contract/directory-reader.ts";
import { ListedContainer } from "../../../../proto/gen/godwit/v1/network.ts";
import { BRIDGE } from "../names.ts";
import { ADDRESS, TestWire } from "../testing/wire.ts";
import { hostTable } from "./host-table.ts";
import { creationOf, type Table } from "./table.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";

const VIEW = {
  nodeAddress: "10.80.0.2",
  directory: new Directory(),
  allocations: [],
  links: new Map(),
  departed: [],
  hosts: [],
  peers: [],
  guards: {},
  listening: [],
  vni: 1,
};

test("a container's packets do not reach the tunnel port of its host", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, ["link set lo up", "link set inner master br0", "addr add 10.80.0.2/24 dev br0"]);
  await using host = await wire.listen(wire.host);
  await wire.send(wire.inside, "10.80.0.2", "without rules");
  await expect.poll(() => host.heard).toEqual(["without rules"]);

  const input = creationOf(hostTable(VIEW, [], []))
    .replaceAll(BRIDGE, "br0")
    .replaceAll(`${PORTS.vxlan}`, "5000");
  await mustRun("ip", ["netns", "exec", wire.host, "nft", "-f", "-"], { input });
  await wire.send(wire.inside, "10.80.0.2", "of a container");
  await wire.send(wire.host, "10.80.0.2", "not of a container");
  await expect.poll(() => host.heard).toEqual(["without rules", "not of a container"]);
});

test("a port at 127.0.0.1 leads the host's programs to the container, and opens nothing to containers", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, ["link set lo up", "link set inner master br0", "addr add 10.80.0.2/24 dev br0"]);
  const routeLoopback = (namespace: string, link: string) =>
    mustRun("ip", ["netns", "exec", namespace, "sysctl", `net.ipv4.conf.${link}.route_localnet=1`]);
  await routeLoopback(wire.host, "br0");
  // The second container sends its packets for 127.0.0.1 to the host.
  await wire.ip(wire.far, ["route add 127.0.0.1 via 10.80.0.2 dev br0"]);
  await routeLoopback(wire.far, "br0");
  await using host = await wire.listen(wire.host);
  await using container = await wire.listen(wire.inside);
  await wire.send(wire.far, "127.0.0.1", "without rules");
  await expect.poll(() => host.heard).toEqual(["without rules"]);

  const port = { hostPort: 5000, containerPort: 5000, protocol: "udp", hostAddress: "127.0.0.1" };
  const forward = { port, targets: [{ address: ADDRESS, containerPort: 5000 }] };
  const input = creationOf(hostTable(VIEW, [], [forward])).replaceAll(BRIDGE, "br0");
  await mustRun("ip", ["netns", "exec", wire.host, "nft", "-f", "-"], { input });
  await wire.send(wire.far, "127.0.0.1", "of a container");
  await wire.send(wire.host, "127.0.0.1", "to the port");
  await wire.send(wire.host, "10.80.0.2", "to another address");
  await expect.poll(() => host.heard).toEqual(["without rules", "to another address"]);
  await expect.poll(() => container.heard).toEqual(["to the port"]);
});

test("the tunnel port takes packets only from the cluster's hosts", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, ["link set lo up", "link set inner master br0", "addr add 10.80.0.2/24 dev br0"]);
  await using host = await wire.listen(wire.host);
  // The fifth to seventh byte are the VNI.
  const view = { ...VIEW, peers: ["10.80.0.1"], hosts: ["10.80.0.1", ADDRESS], vni: 0x564e49 };
  const input = creationOf(hostTable(view, [], [])).replaceAll(`${PORTS.vxlan}`, "5000");
  await mustRun("ip", ["netns", "exec", wire.host, "nft", "-f", "-"], { input });
  await wire.send(wire.inside, "10.80.0.2", "....VNI of a stranger", "of another tunnel");
  await wire.send(wire.far, "10.80.0.2", "....VNI of a host");
  await expect.poll(() => host.heard).toEqual(["of another tunnel", "....VNI of a host"]);
});

const within = (namespace: string, words: string[], input = "") =>
  mustRun("ip", ["netns", "exec", namespace, ...words], { input });

/** Makes the first host the container's gateway, and the second an outside peer at 192.0.2.1. */
async function route(wire: TestWire, table: Table): Promise<void> {
  await wire.ip(wire.host, [
    ...["link set inner master br0", "link set br0 mtu 1380", "addr add 10.80.0.2/24 dev br0"],
    ...["link set tunnel nomaster", "addr add 192.0.2.2/24 dev tunnel"],
  ]);
  await wire.ip(wire.far, ["addr add 192.0.2.1/24 dev br0"]);
  await wire.ip(wire.inside, ["route add default via 10.80.0.2"]);
  await within(wire.host, ["sysctl", "net.ipv4.ip_forward=1"]);
  await within(wire.host, ["nft", "-f", "-"], creationOf(table).replaceAll(BRIDGE, "br0"));
}

test("an outside peer learns in the handshake how much fits into the tunnel", async () => {
  await using wire = await TestWire.make();
  const port = { hostPort: 80, containerPort: 80, protocol: "tcp" };
  await route(wire, hostTable(VIEW, [{ port, targets: [{ address: ADDRESS, containerPort: 80 }] }], []));
  const serve = "import socket; s = socket.create_server(('', 80)); s.settimeout(30); s.accept()[0].recv(1)";
  const ask = `import socket, time
while (s := socket.socket()).connect_ex(("192.0.2.2", 80)): time.sleep(0.05)
print(s.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG))`;
  const [, { stdout }] = await Promise.all([
    within(wire.inside, ["python3", "-c", serve]),
    within(wire.far, ["timeout", "30", "python3", "-c", ask]),
  ]);
  // Headers take 40 bytes, and timestamps 12.
  expect(Number(stdout)).toBe(1380 - 40 - 12);
});

test.each([
  ["a container that has just left", { departed: ["web"], noOutbound: false }, "reached"],
  ["one without a way out", { departed: ["web"], noOutbound: true }, "refused"],
  ["any other", { departed: [], noOutbound: false }, "refused"],
])("the SYN of %s, which this host has never seen before", async (_, { departed, noOutbound }, outcome) => {
  await using wire = await TestWire.make();
  const directory = new Directory();
  directory.containers.set(
    "web",
    ListedContainer.fromPartial({ address: ADDRESS, networking: { noOutbound } }),
  );
  await route(wire, hostTable({ ...VIEW, departed, directory }, [], []));
  // The peer is silent, so only the host can refuse.
  const silent =
    "table ip silent { chain in { type filter hook input priority 0; tcp dport 80 counter drop; }; }";
  await within(wire.far, ["nft", "-f", "-"], silent);
  await within(wire.inside, [
    "python3",
    "-c",
    "import socket; s = socket.socket(); s.settimeout(0.5); s.connect_ex(('192.0.2.1', 80))",
  ]);
  const { stdout } = await within(wire.far, ["nft", "list", "table", "ip", "silent"]);
  expect(stdout.includes("packets 0 ") ? "refused" : "reached").toBe(outcome);
});
