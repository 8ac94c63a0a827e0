import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { mustRun } from "../../../shared/programs/command.ts";
import { macBytes } from "../../model/addresses.ts";
import { verdictOn } from "../../model/wake-rule.ts";
import { interfaceIndexOf } from "../../native/netlink.ts";
import { HOLD_BYTES, PacketSocket, VNET_HEADER_BYTES } from "../../native/packet-socket.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { holdClosings, MUTED } from "./closings.ts";
import { noteConnections, readConnections } from "./sleeper-connections.ts";
import { ADDRESS, MAC, TestWire } from "./testing/wire.ts";

const SERVER = `require("node:net").createServer((one) => one.on("data", () => one.write("hi"))).listen(80, console.log)`;
/** It connects, asks once, and sends what it reads later. Its first keepalive probe comes after a second. */
const CLIENT = `
const socket = require("node:net").connect({ host: "${ADDRESS}", port: 80, keepAlive: true, keepAliveInitialDelay: 1000 });
socket.write("hello");
socket.on("data", () => console.log());
process.stdin.pipe(socket);`;

test("a peer's kernel accepts the answer to its keepalive probe, and only its data counts as traffic", async () => {
  await using wire = await TestWire.make();
  using owned = new DisposableStack();
  const path = `${owned.use(mkdtempDisposableSync(`${tmpdir()}/godwit-`)).path}/connections`;
  const socketOn = (namespace: string, link: string): PacketSocket =>
    owned.use(
      withinNetwork(wire.path(namespace), () => PacketSocket.open(interfaceIndexOf(link), HOLD_BYTES)),
    );
  const start = async (namespace: string, script: string) => {
    const child = owned.use(spawn("ip", ["netns", "exec", namespace, process.execPath, "-e", script]));
    await once(child.stdout, "data");
    return child;
  };
  await wire.ip(wire.host, ["link set inner master br0"]);
  await wire.ip(wire.far, [`neigh del ${ADDRESS} dev br0`]);
  await holdClosings({
    namespace: wire.inside,
    namespacePath: wire.path(wire.inside),
    hostInterface: "",
  });
  const [traffic, inside] = [socketOn(wire.host, "inner"), socketOn(wire.inside, "eth0")];
  traffic.hearWork(macBytes(MAC));
  const server = await start(wire.inside, SERVER);
  const client = await start(wire.far, CLIENT);
  // These are the two SYNs, the question and the answer, without ARP and ACKs.
  expect(traffic.take().map(({ isOutgoing }) => isOutgoing)).toEqual([true, false, true, false]);

  const timers = async (namespace: string): Promise<string> =>
    (await mustRun("ss", ["-N", namespace, "-Htno"])).stdout;
  await expect.poll(() => timers(wire.inside)).not.toContain("timer:(on");
  await wire.ip(wire.inside, [`link set eth0 group ${MUTED}`]);
  noteConnections(path, [server.pid ?? 0]);
  const connections = readConnections(path);
  inside.hear(macBytes(MAC), "incoming");
  const verdicts: string[] = [];
  await expect.poll(() => timers(wire.far), { timeout: 20_000 }).toMatch(/keepalive,[^,]*,[1-9]/);
  inside.watch(() => {
    for (const { packet } of inside.take()) {
      const verdict = verdictOn(packet.subarray(VNET_HEADER_BYTES), (key) => connections.get(key));
      if (verdict.kind === "answer") inside.send(verdict.frame);
      verdicts.push(verdict.kind);
    }
  });
  await expect.poll(() => timers(wire.far), { timeout: 20_000 }).toMatch(/keepalive,[^,]*,0\)/);
  expect([verdicts.includes("answer"), verdicts.includes("wake"), traffic.take()]).toEqual([true, false, []]);

  client.stdin.write("x");
  await expect.poll(() => verdicts, { timeout: 20_000 }).toContain("wake");
  expect(traffic.take()[0]).toMatchObject({ isOutgoing: true });
});
