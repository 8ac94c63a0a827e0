import { afterAll, beforeAll, expect, test } from "vitest";

import type { TestCluster } from "../../e2e/cluster.ts";
import { AS_USER, Holder, startCluster } from "./holder.ts";
import { expectRefusal } from "./refusals.ts";
import { REFUSALS } from "./system-calls.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster[Symbol.asyncDispose]());

test("each kind of state lasts through a rehearsal, an aborted move, a move and a sleep", async () => {
  await using holder = new Holder(cluster, "all");
  await holder.start(AS_USER, "holder", ["--all", "--crowd"]);
  for (const way of ["rehearsal", "aborted-restore", "precopy", "sleep"] as const) await holder.freeze(way);
  const counts = await holder.check("SIGUSR2");
  expect([...counts.values()].filter(({ done }) => done > 0).length).toBeGreaterThan(45);
});

test("state that cannot move is refused by its name", async () => {
  expect(
    await Promise.allSettled(REFUSALS.map(([kind, words]) => expectRefusal(cluster, kind, words))),
  ).toEqual(REFUSALS.map(() => ({ status: "fulfilled", value: undefined })));
});
