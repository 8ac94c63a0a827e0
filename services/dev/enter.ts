/**
 * Becomes a command inside a host or the client: `node services/dev/enter.ts DATA NODE CMD…`. The command replaces this
 * process, so the pid, the terminal and the exit code are the command's. Everything is synchronous, because
 * namespaces belong to a thread.
 */

import { flushCompileCache } from "node:module";

import { replaceProcess } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { lookUp } from "../../shared/programs/installed.ts";
import { ownArguments } from "../../shared/programs/node-arguments.ts";
import { joinGroup } from "./cgroups.ts";
import { enterClient, enterNamespacesOf, namespaceHolder, ownGroups } from "./namespaces.ts";
import { CLIENT } from "./plan.ts";
import { canonicalDataDir, readRecord } from "./record.ts";

/** Exit code for a command that does not exist, as shells have it. */
const NOT_FOUND_EXIT = 127;
class CommandNotFound extends GodwitError {}

function enterHost(path: string, node: string, argv: readonly string[]): never {
  const dataDir = canonicalDataDir(path);
  const record = readRecord(dataDir);
  if (record === undefined) {
    throw new GodwitError(
      "not-found",
      `there is no cluster in ${dataDir}; start one with 'godwit dev up --data ${dataDir}'`,
    );
  }
  const [program, ...args] = argv;
  if (program === undefined) throw new GodwitError("invalid", "no command given");

  // Node would write its compile cache at the exit, which a replaced process never reaches.
  flushCompileCache();
  const workingDir = process.cwd();
  if (node === CLIENT) enterClient(record);
  else {
    const holder = namespaceHolder(record, node);
    for (const group of ownGroups(record, node)) joinGroup(group);
    enterNamespacesOf(holder);
  }
  try {
    process.chdir(workingDir);
  } catch {
    process.chdir("/"); // the folder is below the machine's /run, which a host does not see
  }
  const resolved = lookUp(program, process.env["PATH"] ?? "/usr/bin:/bin");
  if (resolved === undefined) throw new CommandNotFound("not-found", `${program}: not found on host ${node}`);
  return replaceProcess(resolved, [program, ...args], process.env);
}

/** Runs the command in the host. When that is not possible, prints the reason in one line and exits. */
export function enterHostOrExit(path: string, node: string, argv: readonly string[]): never {
  try {
    return enterHost(path, node, argv);
  } catch (error) {
    process.stderr.write(`godwit dev exec: ${GodwitError.from(error).message}\n`);
    process.exit(error instanceof CommandNotFound ? NOT_FOUND_EXIT : 1);
  }
}

if (process.argv[1] === import.meta.filename) {
  const [dataDir = "", node = "", ...argv] = ownArguments();
  enterHostOrExit(dataDir, node, argv);
}
