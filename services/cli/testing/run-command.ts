/** Runs the `godwit` command for tests. */

import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

import { scriptWith } from "../../../shared/programs/node-arguments.ts";
import { CommandProcess } from "../../../test/e2e/command-process.ts";

const TREE = fileURLToPath(new URL("../../..", import.meta.url));
const MAIN = fileURLToPath(new URL("../main.ts", import.meta.url));

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Options {
  /** Value of GODWIT_API; undefined leaves this process's own value. */
  readonly api?: string;
  /** Variables added to this process's environment. */
  readonly env?: { readonly [name: string]: string };
  readonly stdin?: Buffer | undefined;
  readonly timeoutMs: number;
  /** Gets each piece of standard error while the command runs. */
  readonly onRemark?: (text: string) => void;
}

const environmentOf = ({ api, env }: Options): NodeJS.ProcessEnv => ({
  ...process.env,
  ...env,
  ...(api === undefined ? {} : { GODWIT_API: api }),
});

/** These verbs pass their output on to other programs. */
const STARTS_PROGRAMS: ReadonlySet<string | undefined> = new Set(["dev", "maintenance"]);
const MAX_IDLE = 6;
/** Processes that wait for another command with the same environment, the oldest first. */
const idle: { readonly key: string; readonly command: CommandProcess }[] = [];

/** Runs the `godwit` command and waits until it ends. Where it can, it uses the process of an earlier one. */
export async function runCommand(argv: readonly string[], options: Options): Promise<CommandResult> {
  if (options.stdin !== undefined || options.onRemark !== undefined || STARTS_PROGRAMS.has(argv[0]))
    return await runInNewProcess(argv, options);
  const env = environmentOf(options);
  const key = JSON.stringify(env);
  const at = idle.findLastIndex((one) => one.key === key);
  const [{ command } = { command: new CommandProcess(TREE, { env }) }] = at < 0 ? [] : idle.splice(at, 1);
  const result = await command.run(argv, options.timeoutMs);
  if (idle.push({ key, command }) > MAX_IDLE) idle.shift()?.command[Symbol.dispose]();
  return result;
}

export async function runInNewProcess(argv: readonly string[], options: Options): Promise<CommandResult> {
  const { stdin, timeoutMs } = options;
  const child = spawn(process.execPath, scriptWith(MAIN, argv), {
    env: environmentOf(options),
    timeout: timeoutMs,
  });
  const read = async (stream: AsyncIterable<Buffer>, onPiece?: (text: string) => void): Promise<string> =>
    Buffer.concat(await Array.fromAsync(stream, (piece) => (onPiece?.(piece.toString()), piece))).toString();
  const { promise: closed, resolve } = Promise.withResolvers<number | null>();
  child.on("close", resolve);
  child.stdin.on("error", () => undefined).end(stdin);
  const [stdout, stderr, code] = await Promise.all([
    read(child.stdout),
    read(child.stderr, options.onRemark),
    closed,
  ]);
  return { code, stdout, stderr };
}
