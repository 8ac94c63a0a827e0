import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { IS_LONG_RUN } from "../ci/test-if.ts";
import { RedisClient } from "../demo/client-process.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { type MoveRow, REDIS_COMMAND, redisClientArgv, TestCluster } from "./cluster.ts";

/** Three moves are one round over the hosts. */
const MOVES = IS_LONG_RUN ? 6 : 3;

describe("redis under constant load", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.borrow();
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  test(
    `is moved ${MOVES} times in a row: one TCP connection, no wrong, repeated or lost answer`,
    mainPathOf("live-migration", "moving-memory"),
    async () => {
      await cluster.must("run", "--node", "n1", "--memory", "512m", "cache", "redis", "--", ...REDIS_COMMAND);
      const { address, id } = await cluster.container("cache");
      await using client = new RedisClient(redisClientArgv(cluster, "n3", address, IS_LONG_RUN ? 0 : 2));
      await client.fill(64);
      const felt: number[] = [];
      for (let round = 0; round < MOVES; round += 1) {
        await client.mark();
        const target = `n${((round + 1) % 3) + 1}`;
        const verified = round % 2 === 1;
        const move = await cluster.json<MoveRow>(
          "move",
          "cache",
          target,
          verified ? "--verify" : "--no-verify",
        );
        expect(move).toMatchObject({ state: "finished", to: target, mode: "precopy", verified });
        expect(move.memoryBytes).toBeGreaterThan(64 * 1024 * 1024);
        const window = await client.mark();
        expect(window).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
        expect(window.requests).toBeGreaterThan(0);
        felt.push(Math.round(window.longestMs));
        expect(cluster.runningOn(id)).toEqual([target]);
        expect(await cluster.container("cache")).toMatchObject({ node: target, address, restarts: 0 });
      }
      expect(await client.wrongKeys()).toBe(0);
      process.stdout.write(`blackouts that the client felt, in ms: ${felt.join(", ")}\n`);
      for (const node of ["n2", "n3"]) expect(cluster.isKnownOn(node, id)).toBe(false);
      await cluster.must("rm", "-f", "cache");
    },
  );
});
