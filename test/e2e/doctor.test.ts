/** Tests `doctor --try`, and that it leaves nothing however it ends. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

import { CODE_CACHE } from "../../services/dev/mod.ts";
import type { Finding } from "../../proto/contract/verdict.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { TestCluster, until } from "./cluster.ts";
import { CLI, type ContainerRow, type MoveRow } from "./cluster-user.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { images: {}, verifyMoves: false });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});
afterEach(expectNothingLeft);

async function expectNothingLeft(): Promise<void> {
  for (const list of ["ps", "volume ls", "image ls", "checkpoint ls", "kept ls"])
    expect(await cluster.json(...list.split(" ")), list).toEqual([]);
  await until("no volume to be left", () =>
    ["n1", "n2"].every((node) => cluster.volumeFoldersOn(node).length === 0),
  );
}

/** Disturbs a trial when its containers have started, which is when its first move begins. */
async function disturbed(
  disturb: (command: ChildProcess) => unknown,
): Promise<{ code: unknown; said: string }> {
  const command = spawn(process.execPath, [CLI, "doctor", "--try", "n2", "--api", cluster.target], {
    env: { ...process.env, ...CODE_CACHE },
    stdio: ["ignore", "pipe", "ignore"],
  });
  const exited = once(command, "exit");
  let said = "";
  for await (const line of createInterface(command.stdout)) {
    if (said === "") await disturb(command);
    said += `${line}\n`;
  }
  return { code: (await exited)[0], said };
}

test(
  "the program moves there and back with its crowd, sleeps, wakes and is checkpointed",
  mainPathOf("doctor"),
  async () => {
    const { code, stdout } = await cluster.cli(["doctor", "--try", "n2", "-o", "json"]);
    expect(code, stdout).toBe(0);
    expect((JSON.parse(stdout) as Finding[]).map(({ check, result }) => `${result} ${check}`)).toEqual(
      ["start", "move there", "sleep", "move back", "checkpoint"].map((check) => `ok ${check}`),
    );
    const moves = await cluster.json<MoveRow[]>("migrations");
    const crowd = { threads: 100, siblings: 7, connections: 300 };
    expect(moves.map((move) => cluster.crowdOf(move))).toMatchObject([crowd, crowd]);
  },
);

test("Ctrl-C ends it", mainPathOf("doctor"), async () => {
  const { code, said } = await disturbed((command) => command.kill("SIGINT"));
  expect(code).toBe(130);
  expect(said).not.toContain("failed");
});

test("it fails if a container dies, and says which", mainPathOf("doctor"), async () => {
  const { code, said } = await disturbed(async () => {
    const client = (await cluster.json<ContainerRow[]>("ps")).find(({ name }) => name.endsWith("client"));
    await cluster.must("kill", client?.name ?? "");
  });
  expect(code).toBe(1);
  expect(said).toMatch(/^failed .* n2: .*client/m);
});
