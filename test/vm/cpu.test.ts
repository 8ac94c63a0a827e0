import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { VmCluster } from "./cluster.ts";

describe("a machine with an older CPU", () => {
  let cluster: VmCluster;
  beforeAll(async () => {
    cluster = await VmCluster.start([
      { name: "n1", suite: "trixie" },
      { name: "n2", suite: "bookworm", cpu: "Nehalem" },
    ]);
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  test("exchanges containers with a machine whose CPU has more registers only by restarting them", async () => {
    for (const [name, node] of [
      ["strong", "n1"],
      ["weak", "n2"],
    ] as const)
      await cluster.must("run", "--node", node, name, "redis", "--", "sleep", "100000");
    const refused = await cluster.cli(["move", "strong", "n2"]);
    expect(refused.code).toBe(3);
    expect(refused.stderr).toContain("the CPU of node n2 lacks");
    expect(await cluster.container("strong")).toMatchObject({ node: "n1", state: "running" });
    const larger = await cluster.cli(["move", "weak", "n1"]);
    expect([larger.code, larger.stderr]).toEqual([3, expect.stringContaining("another XSAVE area")]);
    expect(await cluster.json("move", "weak", "n1", "--mode", "cold")).toMatchObject({
      state: "finished",
      to: "n1",
    });
  });
});
