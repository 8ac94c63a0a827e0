/** `stop`, `start`, `restart` and `rm` of several containers at a time. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { runCommand, type CommandResult } from "./testing/run-command.ts";

const NAMES = ["a", "b", "c"];
const agents = new Map<string, SimulatedAgent>();
let cluster: ApiCluster;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    async (url, name) => {
      const agent = await SimulatedAgent.start(url, name);
      agents.set(name, agent);
      return agent;
    },
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  for (const name of NAMES) await cluster.run(name, "n1");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const godwit = (...argv: string[]): Promise<CommandResult> =>
  runCommand(argv, { api: cluster.unixAddress, timeoutMs: 60_000 });
const stopped = (): string[] =>
  Object.values(cluster.scheduler.state().containers)
    .filter(({ desired }) => desired === DesiredState.STOPPED)
    .map(({ spec }) => spec?.name ?? "");

test("stop tells all containers to stop before the first one has stopped", async () => {
  agents.get("n1")?.mute(true);
  const command = godwit("stop", ...NAMES);
  await cluster.until("all to be told", () => stopped().length === NAMES.length);
  agents.get("n1")?.mute(false);
  const { code, stderr, stdout } = await command;
  expect({ code, stderr, lines: stdout.trim().split("\n").toSorted() }).toEqual({
    code: 0,
    stderr: "",
    lines: NAMES.map((name) => `${name} stopped`),
  });
});

test("rm removes the containers named before one that is running, and then names that one", async () => {
  expect(await godwit("start", "b")).toMatchObject({ code: 0 });
  const { code, stderr, stdout } = await godwit("rm", ...NAMES);
  expect({ code, stdout }).toEqual({ code: 3, stdout: "a removed\n" });
  expect(stderr).toMatch(/b is running/);
});
