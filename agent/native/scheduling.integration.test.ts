import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { getPriority } from "node:os";
import { expect, test } from "vitest";
import { runFirst } from "./scheduling.ts";

test("runFirst raises the priority of a process, and ignores one that has ended", async () => {
  const child = spawn("sleep", ["60"]);
  const pid = child.pid ?? 0;
  runFirst(pid);
  // Realtime processes have no nice value, so check for either of the two.
  const isFirst = getPriority(pid) === -20 || policyOf(pid) !== 0;
  child.kill();
  await once(child, "exit");
  expect(isFirst).toBe(true);
  expect(() => runFirst(pid)).not.toThrow();
});

/** Returns the scheduling policy; 0 is the ordinary one (proc_pid_stat(5)). */
function policyOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  return Number(fields[38]);
}
