import { expect, test } from "vitest";

import { mustRun } from "../../../../shared/programs/command.ts";
import { Directory } from "../../../../proto/contract/directory-reader.ts";
import { BRIDGE } from "../names.ts";
import { ADDRESS, TestWire } from "../testing/wire.ts";
import { hostTable } from "./host-table.ts";
import { creationOf } from "./table.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";

const VIEW = {
  nodeAddress: "10.80.0.2",
  directory: new Directory(),
  allocations: [],
  links: new Map(),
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

test("an outside peer learns in the handshake how much fits into the tunnel", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, [
    ...["link set inner master br0", "link set br0 mtu 1380", "addr add 10.80.0.2/24 dev br0"],
    ...["link set tunnel nomaster", "addr add 192.0.2.2/24 dev tunnel"],
  ]);
  await wire.ip(wire.far, ["addr add 192.0.2.1/24 dev br0"]);
  await wire.ip(wire.inside, ["route add default via 10.80.0.2"]);
  const inside = (namespace: string, words: string[], input = "") =>
    mustRun("ip", ["netns", "exec", namespace, ...words], { input });
  await inside(wire.host, ["sysctl", "net.ipv4.ip_forward=1"]);
  const port = { hostPort: 80, containerPort: 80, protocol: "tcp" };
  const forward = { port, targets: [{ address: ADDRESS, containerPort: 80 }] };
  const rules = creationOf(hostTable(VIEW, [forward], [])).replaceAll(BRIDGE, "br0");
  await inside(wire.host, ["nft", "-f", "-"], rules);

  const serve = "import socket; s = socket.create_server(('', 80)); s.settimeout(30); s.accept()[0].recv(1)";
  const ask = `import socket, time
while (s := socket.socket()).connect_ex(("192.0.2.2", 80)): time.sleep(0.05)
print(s.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG))`;
  const [, { stdout }] = await Promise.all([
    inside(wire.inside, ["python3", "-c", serve]),
    inside(wire.far, ["timeout", "30", "python3", "-c", ask]),
  ]);
  // Headers take 40 bytes, and timestamps 12.
  expect(Number(stdout)).toBe(1380 - 40 - 12);
});
