/** Tests attached runs, --rm, signals and pauses, through moves and failures. */

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { CONTROL_ADDRESS } from "../../services/dev/plan.ts";
import { cutOff } from "../faults/partition.ts";
import { TestCluster, until } from "./cluster.ts";

const MAIN = fileURLToPath(new URL("../../services/cli/main.ts", import.meta.url));

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { leaseMs: 6_000 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Starts `godwit run` on n1, for a shell script. */
function attached(flags: string, script: string) {
  const words = [
    "run",
    "--api",
    cluster.target,
    "--node",
    "n1",
    ...flags.split(" "),
    "redis",
    "sh",
    "-c",
    script,
  ];
  const child = spawn(process.execPath, [MAIN, ...words], { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const pieces: Buffer[] = [];
  child.stdout.on("data", (piece: Buffer) => pieces.push(piece));
  const code = once(child, "close").then(([exitCode]) => exitCode as number);
  return { child, code, output: () => Buffer.concat(pieces) };
}

const isGone = async (cluster: TestCluster, name: string): Promise<boolean> =>
  (await cluster.must("ps", "-aq", "--filter", `name=^${name}$`)) === "";

test("an attached run passes on every byte through a move, a new agent and a new API", async () => {
  const { child, code, output } = attached("--rm -i --name pipe", "cat; exit 7");
  const sent: Buffer[] = [];
  const send = (): void => void child.stdin.write(sent[sent.push(randomBytes(50_000)) - 1] ?? "");
  const echoed = () => until("the echo", () => output().length >= sent.length * 50_000);
  send();
  await echoed();
  {
    using _ = setInterval(send, 100);
    await cluster.must("move", "pipe", "n2");
    process.kill(await cluster.dev.node("n2").agentPid(), "SIGKILL");
  }
  send();
  await echoed();
  await cluster.dev.restartApi();
  send();
  child.stdin.end();
  expect(await code).toBe(7);
  expect(output().equals(Buffer.concat(sent))).toBe(true);
  expect(await isGone(cluster, "pipe")).toBe(true);
});

test("--rm holds when the command line is killed", async () => {
  const { child, output } = attached("--rm -i --name orphan", "echo up; cat");
  await until("the command to run", () => output().length > 0);
  child.kill("SIGKILL");
  // The command's input was open, so it is hung up.
  expect(await cluster.cli(["wait", "orphan"])).toMatchObject({ code: 129, stdout: "129\n" });
  await until("the removal", () => isGone(cluster, "orphan"));
});

test("a signal reaches the command, and a kill ends it for good", async () => {
  const script = "trap 'echo hup' HUP; trap '' TERM; echo up; while :; do sleep 0.1; done";
  await cluster.must("run", "--stop-grace", "1h", "deaf", "redis", "--", "sh", "-c", script);
  await until("the traps", async () => (await cluster.must("logs", "deaf")) === "up\n");
  await cluster.must("kill", "-s", "HUP", "deaf");
  await until("the signal", async () => (await cluster.must("logs", "deaf")) === "up\nhup\n");
  await cluster.must("stop", "--detach", "deaf");
  await cluster.must("kill", "deaf");
  expect(await cluster.must("inspect", "-f", "{{.State.Status}} {{.State.ExitCode}}", "deaf")).toBe(
    "exited 137\n",
  );
  await cluster.must("rm", "deaf");
});

test("a paused container runs no instruction through a new agent, a fence and a commit", async () => {
  const health = ["--health-cmd", "true", "--health-interval", "1s", "--health-timeout", "2s"];
  const script = "while :; do echo tick; sleep 0.05; done";
  await cluster.must("run", "--node", "n1", ...health, "still", "redis", "--", "sh", "-c", script);
  await cluster.must("run", "--node", "n1", "witness", "redis", "--", "sleep", "1d");
  const [{ id }, witness] = [await cluster.container("still"), await cluster.container("witness")];
  expect(await cluster.must("pause", "still")).toBe("still paused\n");
  const log = await cluster.must("logs", "still");
  expect(await cluster.cli(["move", "still"])).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("paused"),
  });
  await cluster.must("commit", "still", "still-image");
  process.kill(await cluster.dev.node("n1").agentPid(), "SIGKILL");
  await until("the new agent", async () => (await cluster.cli(["exec", "witness", "true"])).code === 0);
  {
    await using _ = await cutOff(cluster, "n1", [CONTROL_ADDRESS, cluster.dev.node("n2").underlayAddress]);
    await until("the fence", () => cluster.runningOn(witness.id).length === 0);
  }
  await until("the thaw", async () => (await cluster.cli(["exec", "witness", "true"])).code === 0);
  expect(cluster.runningOn(id)).toEqual([]);
  expect(await cluster.must("logs", "still")).toBe(log);
  expect(await cluster.must("unpause", "still")).toBe("still running\n");
  await until("more output", async () => (await cluster.must("logs", "still")) !== log);
  expect(await cluster.container("still")).toMatchObject({ restarts: 0, node: "n1" });
  await cluster.must("rm", "-f", "still", "witness");
});

test("a new agent removes the probe during which the last one was killed, and nothing else", async () => {
  await cluster.must(..."run --node n1 --stop-signal KILL probed redis -- sleep 1d".split(" "));
  await cluster.sh("probed", "echo kept >/journal-probe-mine");
  const data = `${cluster.dev.node("n1").dataDir}/containers/${(await cluster.container("probed")).id}`;
  mkdirSync(`${data}/journal-probe-left/upper`, { recursive: true });
  await cluster.restartAgent("n1");
  await expect.poll(() => readdirSync(data).toSorted(), { timeout: 30_000 }).toEqual(["upper", "work"]);
  expect(await cluster.sh("probed", "cat /journal-probe-mine")).toBe("kept\n");
  await cluster.must("rm", "-f", "probed");
});
