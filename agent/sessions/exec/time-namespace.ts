/** Starts runc inside the time namespace of a container that has been moved. */

import { mkdir, readdir, readFile, rm, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { ignoreMissing } from "../../../shared/files/missing.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { fieldsOfStat, readLink } from "../../../shared/linux/proc.ts";

const STATE_FOLDER = "runc";

export interface RuncInvocation {
  readonly program: string;
  /** Arguments that come before the subcommand. */
  readonly arguments: readonly string[];
}

interface RuncState {
  init_process_pid: number;
  init_process_start: number;
}

/**
 * Returns how to start runc so that `exec` joins the container's time namespace.
 *
 * A container that has been moved has its own time namespace, in which its clocks continue from those of its
 * former host. runc 1.1 does not support time namespaces. A process outside this one would see other clocks
 * and would prevent the next move of the container. So runc itself is started inside. Processes have other
 * start times there, and runc recognizes the container's first process by its start time: it gets its own
 * copy of the state, in `folder`, with the right one.
 */
export async function inTimeNamespaceOf(
  containerId: string,
  { program, arguments: globals }: RuncInvocation,
  folder: string,
): Promise<RuncInvocation> {
  const root = globals[globals.indexOf("--root") + 1] ?? "";
  const text = await readFile(join(root, containerId, "state.json"), "utf8").catch(ignoreMissing);
  if (text === undefined) return { program, arguments: globals }; // runc reports the reason
  const state = JSON.parse(text) as RuncState;
  const namespace = `/proc/${state.init_process_pid}/ns/time`;
  const target = readLink(namespace);
  if (target === "" || target === readLink("/proc/self/ns/time")) return { program, arguments: globals };
  const enter = [`--time=${namespace}`, "--"];
  const { stdout } = await mustRun("nsenter", [...enter, "cat", `/proc/${state.init_process_pid}/stat`]);
  state.init_process_start = startOf(stdout);
  const own = join(folder, STATE_FOLDER);
  await mkdir(join(own, containerId), { recursive: true, mode: 0o700 });
  await writeFile(join(own, containerId, "state.json"), JSON.stringify(state), { mode: 0o600 });
  return { program: "nsenter", arguments: [...enter, program, ...globals, "--root", own] };
}

function startOf(stat: string): number {
  // The process name may contain spaces and parentheses; the fields after the last parenthesis are unambiguous.
  const ticks = Number(fieldsOfStat(stat)[19]);
  if (!(ticks > 0)) throw new GodwitError("unavailable", "the container's first process has ended");
  return ticks;
}

/** Removes the state that `inTimeNamespaceOf` has written to an exec's folder, file by file. */
export async function removeOwnState(folder: string): Promise<void> {
  const own = join(folder, STATE_FOLDER);
  for (const containerId of (await readdir(own).catch(ignoreMissing)) ?? []) {
    await rm(join(own, containerId, "state.json"), { force: true });
    await rmdir(join(own, containerId));
  }
  await rmdir(own).catch(ignoreMissing);
}
