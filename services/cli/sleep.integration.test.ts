/** `sleep`, `wake`, and what the other commands say about a sleeper. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { type CommandResult, runCommand } from "./testing/run-command.ts";

const refusals = new Map<string, string>();
let cluster: ApiCluster;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) =>
      SimulatedAgent.start(url, name, {
        script: { refusesSleep: (_, containerId) => refusals.get(containerId) },
      }),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const godwit = (...argv: string[]): Promise<CommandResult> =>
  runCommand(argv, { api: cluster.unixAddress, timeoutMs: 60_000 });
const said = async (...argv: string[]): Promise<string> => {
  const { code, stderr, stdout } = await godwit(...argv);
  expect(code, stderr).toBe(0);
  return stdout;
};

test("a container sleeps, moves asleep, and wakes on its new node", async () => {
  await cluster.run("db", "n1");
  expect(await said("sleep", "db")).toMatch(/^db asleep on n1: 2.* of memory in 1.* on disk\n$/);
  expect(await said("move", "db", "n2")).toContain("db moved from n1 to n2 (asleep)");
  expect(JSON.parse(await said("inspect", "db", "-o", "json"))).toMatchObject({
    state: "asleep",
    node: "n2",
    sleep: { cause: "request", memoryBytes: 2 ** 21, requested: null },
  });
  expect(await said("wake", "db")).toBe("db running on n2\n");
});

test("a host's refusal is printed, and `start` wakes a sleeper", async () => {
  const { id } = await cluster.run("web", "n1");
  refusals.set(id, "it uses io_uring");
  expect(await godwit("sleep", "web")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("web could not sleep: it uses io_uring"),
  });
  refusals.delete(id);
  await cluster.scheduler.sleep.request(id, false);
  await cluster.untilState("web", "asleep");
  expect(await said("start", "web")).toBe("web running on n1\n");
});
