import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { type MoveRow, REDIS_COMMAND, TestCluster } from "./cluster.ts";

/** The round trip between the hosts. The leader is halfway. */
const APART_MS = 400;

interface Step {
  readonly name: string;
  readonly ms: number;
}

describe("hosts apart", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start(2, { hostDistance: { rttMs: APART_MS } });
    await cluster.must("run", "--node", "n1", "--memory", "256m", "far", "redis", "--", ...REDIS_COMMAND);
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  const move = async (to: string, ...flags: string[]): Promise<{ row: MoveRow; trips: Step[] }> => {
    const row = await cluster.json<MoveRow>("move", "far", to, "--no-verify", ...flags);
    const steps = await cluster.json<Step[]>("migrations", row.id, "--trace");
    expect(steps.reduce((sum, { ms }) => sum + ms, 0)).toBeCloseTo(row.blackoutMs, 2);
    return { row, trips: steps.filter(({ name }) => name.includes("round trip")) };
  };

  test("the first forecast and the trace have the blackout's round trips", async () => {
    const { predicted } = await cluster.json<{ predicted: { blackoutMs: number } }>(
      ...["move", "far", "n2", "--no-verify", "--dry-run"],
    );
    expect(predicted.blackoutMs).toBeGreaterThan(APART_MS);
    expect(predicted.blackoutMs).toBeLessThan(APART_MS * 1.75);
    const { trips } = await move("n2");
    expect(trips.map(({ ms, name }) => [name, Math.round(ms / (APART_MS / 2))])).toEqual([
      ["half a round trip to the target", 1],
      ["a round trip to the leader", 1],
    ]);
  });

  test("the trace of a post-copy counts the round trips for pages", async () => {
    await cluster.must("exec", "far", "--", "redis-cli", "setrange", "large", "60000000", "end");
    const { trips } = await move("n1", "--mode", "postcopy");
    expect(trips.map(({ name }) => name)).toContainEqual(expect.stringMatching(/for pages: [1-9]$/));
  });

  test("a direct link is not taken for broken while TCP speeds up", async () => {
    await cluster.must("direct-moves", "on");
    await cluster.must("exec", "far", "--", "redis-cli", "eval", NOISE, "0");
    expect((await move("n2")).row).toMatchObject({ way: "direct" });
  });
});

/** Stores 8 MB, which compress only to a half. */
const NOISE = "for i = 1, 200000 do redis.call('append', 'noise', redis.sha1hex(tostring(i))) end";
