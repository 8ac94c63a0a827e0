/** Gives notices through a real API with simulated agents: with the command, and as a host does. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { leavingSubject } from "../../proto/contract/subjects.ts";
import { LeavingAnswer, LeavingQuestion } from "../../proto/gen/godwit/v1/leaving.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { runProgram } from "./program.ts";
import { type CommandResult, runCommand } from "./testing/run-command.ts";

let cluster: ApiCluster;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(() => cluster[Symbol.asyncDispose]());

const godwit = (line: string): Promise<CommandResult> =>
  runCommand(line.split(" "), { api: cluster.unixAddress, timeoutMs: 60_000 });

test("a notice says what will make it and what has happened, and cancelling it brings the containers back", async () => {
  const { id } = await cluster.run("web", "n1");
  const { code, stdout } = await godwit("node leaving n1 --in 2m");
  expect([code, stdout]).toEqual([
    0,
    expect.stringMatching(/web +0 +live move +n2.*moved live.*n1 may be switched off: 1 moved/s),
  ]);
  await expect(cluster.scheduler.maintenance.cancelDrain("n1")).rejects.toThrow(/node leaving --cancel n1/);
  await cluster.scheduler.leaving.cancel("n1");
  await cluster.until(
    "web to return",
    () => cluster.scheduler.state().containers[id]?.allocation?.node === "n1",
  );
});

test("a host gives notice only for itself", async () => {
  const ask = async (host: string, dryRun: boolean): Promise<LeavingAnswer> => {
    const question = { $case: "announce", value: { node: "n1", inMs: 60_000, dryRun } } as const;
    const bytes = LeavingQuestion.encode({ question }).finish();
    return LeavingAnswer.decode(
      (await cluster.connection.request(leavingSubject(host), bytes, { timeout: 30_000 })).data,
    );
  };
  const leaving = (): string[] =>
    Object.entries(cluster.scheduler.state().nodes).flatMap(([name, node]) => (node.leaving ? name : []));
  expect([(await ask("n", false)).errorCode, (await ask("n2", true)).status?.node, leaving()]).toEqual([
    "denied",
    "n2",
    [],
  ]);
  await ask("n2", false);
  expect(leaving()).toEqual(["n2"]);
  await cluster.scheduler.leaving.cancel("n2");
});

test("a new cluster drains on a shutdown", async () => {
  expect(JSON.parse((await godwit("drain-on-shutdown -o json")).stdout)).toEqual({
    drainOnShutdown: true,
    deadlineMs: 300_000,
  });
});

test.each([
  ["node leaving n1 --dry-run", /say with --in/],
  ["node leaving n1 --in 0s", /between one second and 24 hours/],
  ["node leaving n1 --in 1m --cancel", /neither --in/],
  ["node leaving n1 --cancel", /n1 is not leaving/],
  ["node leaving --in 1m --agent-config /nonexistent", /this machine is no host/],
  ["drain-on-shutdown off --deadline 1m", /goes with 'on'/],
  ["drain-on-shutdown on --deadline 1h", /between 10 s and 25 minutes/],
])("%s is refused", async (line, why) => {
  await expect(runProgram([...line.split(" "), "--api", cluster.unixAddress])).rejects.toThrow(why);
});
