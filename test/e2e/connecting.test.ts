import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { type MoveRow, TestCluster, until } from "./cluster.ts";
import { workloadCommand, writtenBy } from "./workload-program.ts";

const MOVES = 4;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow("python");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("every client that connects while a container moves gets an answer, however often it moves", async () => {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "256m", "server", "python", "--"],
    ...workloadCommand("network", ["short_connections"]),
  );
  const { address, id } = await cluster.container("server");
  await until(
    "the server to listen",
    () => "short_connections" in writtenBy(cluster, { node: "n1", id }, "ready"),
  );
  const script = fileURLToPath(new URL("connecting-client.ts", import.meta.url));
  const [program = "", ...rest] = cluster.scriptArgv("n3", script, address);
  const client = spawn(program, rest, {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void client.kill("SIGKILL"));
  const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("ready");

  for (let move = 1; move <= MOVES; move += 1) {
    const row = await cluster.json<MoveRow>(
      "move",
      "server",
      ...(move % 2 === 1 ? ["n2"] : ["n1", "--no-verify"]),
    );
    expect(row.state).toBe("finished");
  }
  const exited = once(client, "exit");
  client.stdin.end();
  const { answered = 0, ...others } = JSON.parse(String((await lines.next()).value)) as Record<
    string,
    number
  >;
  await exited;
  expect(answered).toBeGreaterThan(MOVES * 125);
  expect(others).toEqual({});
});

/** Connects to a closed port all the time, and deletes /asked once its last attempt has been refused. */
const KNOCKER = `
import os, socket
while True:
    with socket.socket() as end: end.connect_ex(("127.0.0.1", 9))
    if os.path.exists("/asked"): os.remove("/asked")
`;

// One rule drops FINs and RSTs during a restore. Only a dropped RST shows in a counter: its SYN is sent again.
test("a container can end connections from the moment at which it runs again", async () => {
  await cluster.must("run", "--node", "n1", "knocker", "python", "--", "python3", "-c", KNOCKER);
  for (const steps of [
    ["move knocker n2"],
    ["move knocker n1 --no-verify"],
    ["sleep knocker", "wake knocker"],
  ]) {
    for (const step of steps) await cluster.must(...step.split(" "));
    const counters = await cluster.sh(
      "knocker",
      "touch /asked; while [ -e /asked ]; do sleep 0.1; done; grep Tcp: /proc/net/snmp",
    );
    const [names = [], values = []] = counters.split("\n").map((line) => line.split(" "));
    expect(values[names.indexOf("RetransSegs")], steps.join()).toBe("0");
  }
});
