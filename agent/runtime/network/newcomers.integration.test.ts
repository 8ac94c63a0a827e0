import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";

import { RouteSocket } from "../../native/netlink.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { dropTcp, NEWCOMERS_WAIT, prepareNewcomersRule, STANDSTILL } from "./newcomers.ts";
import { Stragglers } from "./stragglers.ts";
import { ADDRESS, MAC, TestWire } from "./testing/wire.ts";

/** A server that sends back what its clients send. */
const SERVE = `
require("node:net").createServer((socket) => socket.pipe(socket)).listen(5000, () => console.log("ready"));`;
/** A client that prints what happens to its connection, and sends each line of its input. */
const CONNECT = `
const socket = require("node:net").connect(5000, process.argv[1]);
for (const event of ["connect", "data", "end", "error"])
  socket.on(event, (what) => console.log(event + (what ? " " + (what.code ?? what) : "")));
process.stdin.on("data", (data) => socket.write(data));`;

let wire: TestWire;
beforeEach(async () => {
  wire = await TestWire.make();
  await wire.ip(wire.host, ["link set inner master br0"]);
});
afterEach(async () => {
  await wire[Symbol.asyncDispose]();
});

interface Program {
  readonly child: ChildProcess;
  readonly next: () => Promise<string>;
}

function run(namespace: string, ...argv: readonly string[]): Program {
  const child = spawn("ip", ["netns", "exec", namespace, process.execPath, "-e", ...argv], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return { child, next: async () => String((await lines.next()).value) };
}

async function serve(): Promise<Program> {
  const server = run(wire.inside, SERVE);
  expect(await server.next()).toBe("ready");
  return server;
}

test("new connections wait while they are held off, and existing ones continue", async () => {
  await serve();
  await prepareNewcomersRule({ namespacePath: `/run/netns/${wire.inside}` });
  const containerIndex = await wire.indexOf(wire.host, "inner");
  const tunnelIndex = await wire.indexOf(wire.host, "tunnel");
  using stragglers = withinNetwork(wire.path(wire.host), () =>
    Stragglers.open({ containerIndex, tunnelIndex, mac: MAC, keepsOutgoing: false }),
  );
  using inside = RouteSocket.openIn(wire.path(wire.inside));
  const eth0 = await wire.indexOf(wire.inside, "eth0");

  const before = run(wire.far, CONNECT, ADDRESS);
  expect(await before.next()).toBe("connect");
  stragglers.keepNewConnections();
  inside.setLink(eth0, { group: NEWCOMERS_WAIT });

  const late = run(wire.far, CONNECT, ADDRESS);
  const connected = late.next();
  before.child.stdin?.write("still there");
  expect(await before.next()).toBe("data still there");
  expect(await Promise.race([connected, before.next(), onceHeard(stragglers)])).toBe("held");

  inside.setLink(eth0, { group: 0 });
  expect(stragglers.deliver()).toBeGreaterThan(0);
  expect(await connected).toBe("connect");
});

test("no segment passes a loopback interface that stands still, and none is lost", async () => {
  await wire.ip(wire.inside, ["link set lo up"]);
  await serve();
  await prepareNewcomersRule({ namespacePath: `/run/netns/${wire.inside}` });
  const client = run(wire.inside, CONNECT, "127.0.0.1");
  expect(await client.next()).toBe("connect");
  await wire.ip(wire.inside, [`link set lo group ${STANDSTILL}`]);
  client.child.stdin?.write("early");
  expect(await client.next()).toBe("data early");
  dropTcp(`/run/netns/${wire.inside}`);
  client.child.stdin?.write("late");
  const echo = client.next();
  expect(await Promise.race([echo, delay(300, "nothing")])).toBe("nothing");
  await wire.ip(wire.inside, ["link set lo group 0"]);
  expect(await echo).toBe("data late");

  // The next move finds the rules in place, and the loopback must work until its freeze.
  await prepareNewcomersRule({ namespacePath: `/run/netns/${wire.inside}` });
  await wire.ip(wire.inside, [`link set lo group ${STANDSTILL}`]);
  client.child.stdin?.write("again");
  expect(await client.next()).toBe("data again");
});

/** Resolves as soon as the first packet of a connection is among those that are held. */
async function onceHeard(stragglers: Stragglers): Promise<string> {
  while (stragglers.take().late.length === 0) await new Promise((resolve) => setTimeout(resolve, 10));
  return "held";
}
