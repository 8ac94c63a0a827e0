/** Runs the short-lived tools of starts and moves. program.ts explains why Node's child_process is not used. */

import { closeSync, fstatSync, readSync, writeSync } from "node:fs";

import { inTime, type Patience, succeeded } from "../../shared/programs/command.ts";
import { makeMemfd } from "./memfd.ts";
import { Program } from "./program.ts";
import { withinNetwork } from "./within-namespace.ts";

const KEPT_BYTES = 16 * 2 ** 20;

interface ToolOptions extends Patience {
  readonly input?: string;
  /** The path of the network namespace in which it runs. By default, that is the host's. */
  readonly network?: string | undefined;
}

/** Like `mustRun`. Returns the standard output. */
export async function runTool(
  path: string,
  args: readonly string[],
  options: ToolOptions = {},
): Promise<string> {
  const { input = "", network } = options;
  using opened = new DisposableStack();
  // These are files in memory, because Node's streams for three pipes would take time on the agent's main thread.
  const file = (): number => opened.adopt(makeMemfd(Buffer.from("godwit-tool"), false), closeSync);
  const [stdin, stdout, stderr] = [file(), file(), file()];
  const bytes = Buffer.from(input);
  for (let at = 0; at < bytes.length;) at += writeSync(stdin, bytes, at, bytes.length - at, at);
  const start = (): Program => new Program([path, ...args], [stdin, stdout, stderr]);
  const program = network === undefined ? start() : withinNetwork(network, start);
  const code = await inTime(`${path} ${args[0] ?? ""}`, program, program.exited, options);
  return succeeded(path, args, { code, stdout: textIn(stdout), stderr: textIn(stderr) }).stdout;
}

function textIn(file: number): string {
  const bytes = Buffer.allocUnsafe(Math.min(fstatSync(file).size, KEPT_BYTES));
  return bytes.toString("utf8", 0, readSync(file, bytes, 0, bytes.length, 0));
}
