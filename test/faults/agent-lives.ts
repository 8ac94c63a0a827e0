/** Reads from the hosts' logs when their agents began and how they ended. */

import { readFileSync } from "node:fs";

import type { DevCluster } from "../../services/dev/mod.ts";
import { recordedAgent } from "../../services/dev/namespaces.ts";

const SIGKILL_BIT = 1n << 8n;

/** Tells whether a process has been sent SIGKILL or is gone. */
function isDying(pid: number | undefined): boolean {
  try {
    const pending = /^ShdPnd:\s*(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return (BigInt(`0x${pending}`) & SIGKILL_BIT) !== 0n;
  } catch {
    return true;
  }
}

/** A node stays ready while its agent restarts, but the new agent's first report calls off a move that began before it. */
export function hasReported(dev: DevCluster, node: string): boolean {
  const { logPath, stateDir } = dev.node(node);
  // The shim logs an agent's end only some time after the signal.
  if (isDying(recordedAgent(stateDir)?.pid)) return false;
  const log = readFileSync(logPath, "utf8");
  const changedAt = Math.max(log.lastIndexOf("; starting it again"), log.lastIndexOf('"the agent is up"'));
  return log.includes('"the scheduler accepts reports"', changedAt);
}

/** Returns the shims' lines about agents that no test has ended. Tests use SIGKILL. */
export const agentCrashes = (dev: DevCluster): string[] =>
  dev.nodes.flatMap(
    ({ logPath }) =>
      readFileSync(logPath, "utf8").match(
        /^\S+ shim: agent \d+ (?!was killed by SIGKILL).*; starting it again/gm,
      ) ?? [],
  );
