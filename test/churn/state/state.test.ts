import { execFileSync } from "node:child_process";

import { afterAll, beforeAll, expect, test } from "vitest";

import { type TestCluster, until } from "../../e2e/cluster.ts";
import { heldProcess, orderHold } from "../../faults/hold.ts";
import { AS_USER, Holder, startCluster } from "./holder.ts";
import { REFUSALS } from "./system-calls.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster[Symbol.asyncDispose]());

test("each kind of state lasts through a rehearsal, a move, aborted moves and a sleep", async () => {
  await using holder = new Holder(cluster, "all");
  await holder.start(AS_USER, "holder", ["--all", "--crowd"]);
  for (const way of ["rehearsal", "precopy", "aborted-dump", "aborted-restore", "sleep"] as const)
    await holder.freeze(way);
  const counts = await holder.check("SIGUSR2");
  expect([...counts.values()].filter(({ done }) => done > 0).length).toBeGreaterThan(45);
});

test("a move whose crowd fails is made without it", async () => {
  await using holder = new Holder(cluster, "crowded");
  await holder.start(AS_USER, "holder", ["--only=nothing", "--crowd"]);
  const { stateDir } = cluster.dev.node("n1");
  orderHold(stateDir, { point: "status frozen:no", when: "before" });
  const moving = cluster.cli(["move", "crowded", "n2"]);
  const agent = await until("the freeze", () => heldProcess(stateDir));
  await Promise.try(() => execFileSync("pkill", ["-KILL", "-P", `${agent}`, "-x", "godwit-crowd"])).finally(
    () => process.kill(agent, "SIGCONT"),
  );
  expect(await moving).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("without a crowd") as unknown,
  });
  await holder.check("SIGUSR2");
});

/** Expects a move to be refused with these words, unless this kernel has no such state. The program must notice nothing. */
async function expectRefusal(kind: string, words: string): Promise<void> {
  await using holder = new Holder(cluster, kind);
  await holder.start(["--memory", "32m", ...AS_USER], "holder", ["--all", `--only=refused-${kind}`]);
  const { code, stderr } = await cluster.cli(["move", kind, "n2"]);
  const counts = (await holder.check("SIGUSR2")).get(`refused-${kind}`);
  if (counts?.lacking === 1) return;
  expect([code, counts?.done, stderr], kind).toEqual([3, 1, expect.stringContaining(words)]);
}

test("state that cannot move is refused by its name", async () => {
  expect(await Promise.allSettled(REFUSALS.map(([kind, words]) => expectRefusal(kind, words)))).toEqual(
    REFUSALS.map(() => ({ status: "fulfilled", value: undefined })),
  );
});
