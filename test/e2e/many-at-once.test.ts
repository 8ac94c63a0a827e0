/** Tests a host with more concurrent moves than its agent has threads for blocking calls. */

import { afterAll, beforeAll, expect, test } from "vitest";

import { REDIS_COMMAND, TestCluster } from "./cluster.ts";

const MANY = 12;
const names = Array.from({ length: MANY }, (_, index) => `store-${index}`);

interface Drain {
  readonly state: string;
  readonly moved: readonly { readonly container: string; readonly mode: string }[];
  readonly failed: readonly unknown[];
}

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
  await cluster.must("node", "cordon", "n3");
  for (const name of names) {
    await cluster.must("run", "--node", "n1", "--memory", "64m", name, "redis", "--", ...REDIS_COMMAND);
    await cluster.untilRedisAnswers(name);
    await cluster.sh(name, `redis-cli set who ${name}`);
  }
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("a drain moves all containers of a host live at the same time", async () => {
  const drain = await cluster.json<Drain>("node", "drain", "n1", "--parallel", String(MANY));
  expect(drain).toMatchObject({ state: "drained", failed: [], expectedMs: expect.any(Number) });
  expect(drain.moved.map(({ container }) => container).sort()).toEqual([...names].sort());
  expect(drain.moved.every(({ mode }) => mode === "precopy")).toBe(true);
  for (const name of names) {
    expect((await cluster.container(name)).node).toBe("n2");
    expect((await cluster.sh(name, "redis-cli get who")).trim()).toBe(name);
  }
});
