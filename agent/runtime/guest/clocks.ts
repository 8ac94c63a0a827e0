/** Gives a system container an uptime of its own, by a time namespace. CRIU keeps that going through moves. */

import { uptime } from "node:os";

/** Returns a command that runs its arguments as if the machine had just booted. */
export function withOwnClocks(): string[] {
  // A second is left, because no clock may be negative, and no process may have started at 0.
  const back = (seconds: number): number => 1 - Math.floor(seconds);
  const offsets = [`--boottime=${back(uptime())}`, `--monotonic=${back(process.hrtime()[0])}`];
  return ["unshare", "--time", ...offsets, "--kill-child"];
}
