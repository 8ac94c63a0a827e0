/** Runs the small tools of starts and moves to their end; program.ts says why Node does not. */

import { addAbortListener } from "node:events";
import type { Readable } from "node:stream";

import { GodwitError } from "../../shared/error.ts";
import { failureOf } from "../../shared/programs/command.ts";
import { Program } from "./program.ts";
import { withinNetwork } from "./within-namespace.ts";

const KEPT_CHARACTERS = 16 * 2 ** 20;

interface Patience {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

interface ToolOptions extends Patience {
  readonly input?: string;
  /** The path of the network namespace in which it runs. By default, that is the host's. */
  readonly network?: string | undefined;
}

/** Never rejects. */
export function textOf(pipe: Readable): Promise<string> {
  let text = "";
  pipe.setEncoding("utf8").on("data", (piece: string) => text.length < KEPT_CHARACTERS && (text += piece));
  return new Promise((resolve) => pipe.once("close", () => resolve(text)));
}

/** Waits for `end`, or kills the program and rejects. One that hangs in the kernel is reaped whenever it ends. */
export async function inTime<T>(
  what: string,
  program: Program,
  end: Promise<T>,
  { signal, timeoutMs = 30_000 }: Patience,
): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const giveUp = (error: GodwitError): void => {
    program.kill();
    reject(error);
  };
  using _deadline = setTimeout(
    () => giveUp(new GodwitError("deadline", `${what} did not end in time`)),
    timeoutMs,
  );
  using _listener =
    signal && addAbortListener(signal, () => giveUp(GodwitError.from(signal.reason, "cancelled")));
  return await Promise.race([end, promise]);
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
  const end = Promise.all([program.exited, textOf(program.pipe(1)), textOf(program.pipe(2))]);
  const [code, output, complaint] = await inTime(`${path} ${args[0] ?? ""}`, program, end, options);
  if (code !== 0) throw failureOf(path, args, code, complaint.trim() || output);
  return output;
}
