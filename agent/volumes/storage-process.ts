/**
 * Runs all work that touches shared storage in child processes. A system call on hung storage may never return. It
 * would block the agent's event loop or a thread of its pool, whereas a process can be abandoned.
 */

import { fileURLToPath } from "node:url";

import { type ErrorCode, GodwitError } from "../../shared/error.ts";
import { type CommandOptions, type CommandResult, runCommand } from "../../shared/programs/command.ts";
import type { StorageTasks } from "./storage-main.ts";

const PROGRAM = fileURLToPath(new URL("storage-main.ts", import.meta.url));
const PATIENCE_MS = 10_000;
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export type StorageAnswer<T> = { readonly value: T } | { readonly code: ErrorCode; readonly message: string };

/** Runs a program until `signal` aborts; without one, for ten seconds at most. It is killed if the agent dies. */
export async function runOnStorage(
  command: readonly string[],
  options: Pick<CommandOptions, "input" | "signal"> = {},
): Promise<CommandResult> {
  const timeoutMs = options.signal === undefined ? PATIENCE_MS : LONGEST_TIMER_MS;
  try {
    return await runCommand("setpriv", ["--pdeathsig", "KILL", ...command], { ...options, timeoutMs });
  } catch (cause) {
    options.signal?.throwIfAborted();
    if (GodwitError.from(cause).code !== "deadline") throw cause;
    throw new GodwitError("deadline", "the container's shared storage does not answer", { cause });
  }
}

/** Runs a task of storage-main.ts. That takes a tenth of a second or more. */
export async function askStorage<Name extends keyof StorageTasks>(
  task: Name,
  request: Parameters<StorageTasks[Name]>[0],
  options: Pick<CommandOptions, "signal"> = {},
): Promise<ReturnType<StorageTasks[Name]>> {
  const input = JSON.stringify(request);
  const { code, stderr, stdout } = await runOnStorage([process.execPath, PROGRAM, task], {
    ...options,
    input,
  });
  if (code !== 0)
    throw new GodwitError(
      "unavailable",
      `the process for shared storage ended with ${code}: ${stderr.trim()}`,
    );
  const answer = JSON.parse(stdout) as StorageAnswer<ReturnType<StorageTasks[Name]>>;
  if ("code" in answer) throw new GodwitError(answer.code, answer.message);
  return answer.value;
}
