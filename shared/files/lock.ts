/** Locks a file against other processes. */

import { closeSync, openSync } from "node:fs";

import { GodwitError } from "../error.ts";
import { runCommand } from "../programs/command.ts";

const HELD_BY_ANOTHER = 75;
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

/**
 * Creates the file if necessary. The lock belongs to the open file, which `flock` only borrows, so the kernel releases it
 * when this process ends, however it ends.
 * @returns undefined if another process still holds the lock after `waitSeconds`
 */
export async function lockFile(path: string, waitSeconds = Infinity): Promise<Disposable | undefined> {
  using stack = new DisposableStack();
  const inputDescriptor = stack.adopt(openSync(path, "a", 0o600), closeSync);
  const wait = waitSeconds === Infinity ? [] : ["--wait", String(waitSeconds)];
  const words = [...wait, "--conflict-exit-code", String(HELD_BY_ANOTHER), "0"];
  const { code, stderr } = await runCommand("flock", words, {
    inputDescriptor,
    timeoutMs: LONGEST_TIMEOUT_MS,
  });
  if (code === HELD_BY_ANOTHER) return undefined;
  if (code !== 0) throw new GodwitError("refused", `cannot lock ${path}: ${stderr.trim()}`);
  return stack.move();
}
