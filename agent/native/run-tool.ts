/** Runs the short-lived tools of starts and moves. program.ts explains why Node's child_process is not used. */

import { inTime, type Patience, resultOf, succeeded } from "../../shared/programs/command.ts";
import { Program } from "./program.ts";
import { withinNetwork } from "./within-namespace.ts";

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
  const { input, network } = options;
  const start = (): Program =>
    new Program([path, ...args], [input === undefined ? "ignore" : "pipe", "pipe", "pipe"]);
  const program = network === undefined ? start() : withinNetwork(network, start);
  if (input !== undefined) program.pipe(0).end(input);
  const result = resultOf(program.exited, program.pipe(1), program.pipe(2));
  return succeeded(path, args, await inTime(`${path} ${args[0] ?? ""}`, program, result, options)).stdout;
}
