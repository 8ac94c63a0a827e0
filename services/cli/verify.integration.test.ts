/** Runs the commands of verified moves against a real API with simulated agents. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { forecastSubject } from "../../proto/contract/subjects.ts";
import { VERIFICATION_FAILED } from "../../proto/contract/verification.ts";
import { ForecastReply, ForecastRequest, MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { runCommand, type CommandResult } from "./testing/run-command.ts";

let cluster: ApiCluster;
let server: NatsServer;
let difference: string | undefined;

beforeAll(async () => {
  const script = {
    fails: (phase: MigrationPhase) => (phase === MigrationPhase.RESTORED ? difference : undefined),
  };
  cluster = await ApiCluster.start(
    async () => (server = await NatsServer.start()),
    (url, name) => SimulatedAgent.start(url, name, { script }),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const godwit = (line: string): Promise<CommandResult> =>
  runCommand(line.split(" "), { api: cluster.unixAddress, timeoutMs: 30_000 });
async function must(line: string): Promise<string> {
  const { code, stdout, stderr } = await godwit(line);
  expect(code, stderr).toBe(0);
  return stdout;
}
const json = async (line: string): Promise<unknown> => JSON.parse(await must(`${line} -o json`));

test("--verify verifies one move, and is refused where it cannot", async () => {
  await cluster.run("one", "n1");
  expect(await must("move one n2 --verify")).toMatch(/; verified, which added 30 ms to the blackout\n$/);
  expect(await json("move one n1")).toMatchObject({ verified: false, verifyMs: 0 });
  expect(await godwit("move one n2 --verify --mode cold")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("a cold move cannot be verified"),
  });
});

test("a difference calls the move off and is an event", async () => {
  await cluster.run("two", "n1");
  difference = `${VERIFICATION_FAILED}: process 7 differs at 0x7f00`;
  const result = await godwit("move two n2 --verify");
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(difference) });
  difference = undefined;
  expect(await must("events")).toMatch(/migration\.aborted.*\n.*migration\.damaged +two .*differs at 0x7f00/);
});

test("the container's setting comes before the cluster's, and forecasts know the result", async () => {
  const connection = await server.connect();
  const forecasts: boolean[] = [];
  connection.subscribe(forecastSubject("n1"), {
    callback: (_, message) => {
      forecasts.push(ForecastRequest.decode(message.data).verify);
      message.respond(ForecastReply.encode(ForecastReply.create()).finish());
    },
  });
  await cluster.run("three", "n1");
  expect(await json("verify-moves on")).toEqual({ verifyMoves: true });
  expect(await must("move three n2 --dry-run")).toContain("; to be verified");
  await must("node drain n1 --dry-run");
  await connection.close();
  expect(forecasts).toEqual([true, true, true, true]);

  expect(await json("move three n2")).toMatchObject({ verified: true, verifyMs: 30 });
  expect(await json("move three n1 --no-verify")).toMatchObject({ verified: false });
  await must("update three --no-verify-moves");
  expect(await must("inspect three")).toMatch(/Migration.*, not verified/);
  expect(await json("move three n2")).toMatchObject({ verified: false });
  await must("update three --unset-verify-moves");
  expect(await json("move three n1")).toMatchObject({ verified: true });
});

test("direct-moves is a setting of the cluster, and a move says when NATS had to take over", async () => {
  await cluster.run("four", "n1");
  expect(await json("direct-moves")).toEqual({ directMoves: false });
  expect(await json("move four n2")).toMatchObject({ way: "nats" });
  expect(await must("direct-moves on")).toContain("TCP port 4223");
  expect(await json("status")).toMatchObject({ directMoves: true });
  // These agents make no direct links.
  expect(await json("move four n1")).toMatchObject({ way: "fallback" });
  expect(await must("move four n2")).toContain("; the direct link failed, so NATS took over");
  expect(await must("events")).toContain("direct-moves.on");
});
