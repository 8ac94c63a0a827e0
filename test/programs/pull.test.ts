/** Pulls an image from Debian's docker-registry, which runs on loopback. */

import { expect, test } from "vitest";

import { TestCluster, until } from "../e2e/cluster.ts";
import { startRegistry } from "./registry.ts";

test("an image is pulled from a registry and runs; TLS is required unless the user waives it", async () => {
  await using registry = await startRegistry();
  const reference = await registry.push("team/cache:1.0", "redis");

  await using cluster = await TestCluster.start(1);
  for (const wrong of [[reference], ["--insecure", `${registry.address}/team/other`]])
    expect((await cluster.cli(["image", "pull", ...wrong])).stderr).toContain("could not pull");
  await cluster.must("image", "pull", "--insecure", reference);
  await cluster.must("run", "cache", reference, "--", "redis-server");
  expect(await until("redis to answer", () => cluster.sh("cache", "redis-cli ping"))).toBe("PONG\n");
});
