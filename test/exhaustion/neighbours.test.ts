/** Checks that a container that is out of something harms only itself. `npm run bench -- neighbours` has the figures. */

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import type { TestCluster } from "../e2e/cluster.ts";
import { answerTimes, HOGS, startHog, startNeighbourhood } from "./neighbourhood.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startNeighbourhood();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test.each(HOGS.slice(1))(
  "beside a container that is out of $what, a redis answers, forks and saves",
  async (hog) => {
    onTestFinished(async () => void (await cluster.must("rm", "-f", "hog")));
    expect(await startHog(cluster, hog)).toMatch(hog.outcome);
    process.stdout.write(
      `median, 99 % and longest answer, in ms: ${(await answerTimes(cluster)).join(", ")}\n`,
    );
    expect(await cluster.sh("neighbour", "redis-cli save; redis-cli bgsave")).toMatch(
      /^OK\nBackground saving/,
    );
    expect(await cluster.container("neighbour")).toMatchObject({ state: "running", restarts: 0 });
    expect(await cluster.must("events")).not.toMatch(/node\.lost|node\.stood-still/);
  },
);
