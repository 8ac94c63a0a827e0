import { expect, test } from "vitest";

import { DEFAULTS, runSwarm } from "../swarm/run.ts";
import { faultWords } from "../swarm/verdict.ts";

test("no client notices a move, a sleep or a drain, whatever its way and the state of its connection", async () => {
  const { faults } = await runSwarm({
    ...DEFAULTS,
    freezes: ["precopy", "sleep", "aborted", "postcopy", "drain"],
    controlMs: 0,
  });
  expect(faultWords(faults, 2).join("\n")).toBe("");
});
