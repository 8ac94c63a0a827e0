/** The states of TCP, and the means to restore them, depend on the kernel. */

import { expect, test } from "vitest";

import { DEFAULTS, runSwarm } from "../swarm/run.ts";
import { faultWords } from "../swarm/verdict.ts";

test("a distant client notices neither a move nor a sleep", async () => {
  const { faults } = await runSwarm({
    ...DEFAULTS,
    nodes: 2,
    ways: ["published", "outbound"],
    perSecond: 12,
    freezes: ["precopy", "sleep"],
    controlMs: 0,
    drowsy: "no",
  });
  expect(faultWords(faults, 2).join("\n")).toBe("");
});
