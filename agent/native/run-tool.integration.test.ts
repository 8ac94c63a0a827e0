import { readdirSync, readFileSync } from "node:fs";

import { expect, test, vi } from "vitest";

import { runTool } from "./run-tool.ts";

const leftovers = () => [
  readdirSync("/proc/self/fd").length,
  readFileSync("/proc/thread-self/children", "utf8"),
];

test("a tool gets more input than a pipe holds", async () => {
  const run = runTool("sh", ["-c", "wc -c; exit 1"], { input: "ä".repeat(500_000) });
  await expect(run).rejects.toThrow(/exit 1: 1000000$/);
});

test.each([
  ["sh", ["-c", "seq 100000 >&2; exit 3"], {}, "exit 3: 99998 | 99999 | 100000"],
  ["sh", ["-c", "kill -9 $$"], {}, "exit 137"],
  ["sleep", ["100"], { timeoutMs: 20 }, "sleep 100 did not end in time"],
  ["godwit-no-such-tool", [], {}, "ENOENT"],
  ["true", [], { network: "/run/netns/godwit-no-such-namespace" }, "ENOENT"],
])("%s %j with %j fails, and leaves no process or descriptor", async (program, args, options, why) => {
  await runTool("true", []);
  const before = leftovers();
  await expect(runTool(program, args, options)).rejects.toThrow(why);
  await vi.waitFor(() => expect(leftovers()).toEqual(before), 10_000);
});
