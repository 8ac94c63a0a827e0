/** Runs the commands for jobs against a real API and scheduler, with simulated agents. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { JobLogsRequest, JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { outputStore } from "../api/job-output/keeper.ts";
import { ApiCluster, messages } from "../api/testing/api-cluster.ts";
import { serveLogs } from "../api/testing/scripted-sessions.ts";
import { runCommand } from "./testing/run-command.ts";

let cluster: ApiCluster;
const agents = new Map<string, SimulatedAgent>();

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
});
afterAll(() => cluster[Symbol.asyncDispose]());

const godwit = (...argv: string[]) =>
  runCommand(["job", ...argv], { api: cluster.unixAddress, timeoutMs: 30_000 });

test("job run prints each line once and has the exit code, and the output outlives the container", async () => {
  const { scheduler } = cluster;
  await scheduler.jobs.apply([
    { spec: JobSpec.create({ name: "sum", manual: true, template: { image: "base" } }) },
  ]);
  let log = "o 2026-01-01T00:00:00.000Z first\n";
  let isFollowed = false;
  {
    // The follower gets the first line from the host, and never hears from it again.
    using _ = serveLogs(
      cluster,
      () => log,
      20,
      ({ follow }) => ((isFollowed ||= follow), follow ? undefined : "done"),
    );
    const running = godwit("run", "sum");
    await cluster.until("the output to be followed", () => isFollowed);
    const { id, node } = await cluster.untilState("sum-run1", "running");
    log += "e 2026-01-01T00:00:01.000Z second\n";
    agents.get(node)?.exit(id, 7);
    expect(await running).toEqual({
      code: 7,
      stdout: "first\n",
      stderr: "second\ngodwit: run 1 of sum has failed: it exited with code 7\n",
    });
    await cluster.until("the container to be gone", () => scheduler.idOf("sum-run1") === undefined);
  }
  expect(await godwit("logs", "sum", "-t", "-n", "1")).toEqual({
    code: 0,
    stdout: "",
    stderr: "2026-01-01T00:00:01.000Z second\n",
  });
  const waited = await godwit("wait", "sum", "-o", "json");
  expect([waited.code, JSON.parse(waited.stdout)]).toMatchObject([
    7,
    { run: 1, state: "failed", exitCode: 7 },
  ]);
  expect((await godwit("rm", "sum")).stdout).toBe("sum removed\n");
  expect(scheduler.state().jobs["sum"]).toBeUndefined();
});

test("a follower that is behind gets the lines that are not kept, and a later reader is told that they are missing", async () => {
  const { client, connection, scheduler } = cluster;
  const lines = Array.from({ length: 4_000 }, (_, number) => `${String(number).padStart(999, "0")}\n`);
  const log = lines.map((line) => `o 2026-01-01T00:00:00.000Z ${line}`).join("");
  using _ = serveLogs(
    cluster,
    () => log,
    100_000,
    ({ follow }) => (follow ? undefined : "done"),
  );
  await scheduler.jobs.apply([{ spec: JobSpec.create({ name: "loud", template: { image: "base" } }) }]);
  await cluster.until("its container", () => scheduler.idOf("loud-run1") !== undefined);
  const { id, node } = await cluster.untilState("loud-run1", "running");
  const read = (follow: boolean) => messages(client.jobLogs(JobLogsRequest.create({ name: "loud", follow })));
  const isStored = async () =>
    (await outputStore(connection).names())?.some((name) => name.startsWith(id)) === true;

  let followed = "";
  for await (const { stderr, stdout } of read(true)) {
    if (followed === "") {
      agents.get(node)?.exit(id, 0);
      await cluster.until("the output to be stored", isStored);
    }
    followed += `${stderr.toString()}${stdout.toString()}`;
  }
  expect(followed === lines.join("")).toBe(true);
  const [notice, kept] = await Array.fromAsync(read(false));
  expect(notice?.stderr.toString()).toContain("earlier lines are missing");
  expect(kept?.stdout.toString() === lines.slice(-Math.floor(1_000_000 / 1_027)).join("")).toBe(true);
});
