/** Runs the `godwit` command for tests. */

import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../main.ts", import.meta.url));

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the `godwit` command in a process of its own and waits until it ends. */
export async function runCommand(
  argv: readonly string[],
  options: {
    /** Value of GODWIT_API; undefined leaves this process's own value. */
    readonly api?: string;
    /** Variables added to this process's environment. */
    readonly env?: { readonly [name: string]: string };
    readonly stdin?: Buffer;
    readonly timeoutMs: number;
    /** Gets each piece of standard error while the command runs. */
    readonly onRemark?: (text: string) => void;
  },
): Promise<CommandResult> {
  const { api, env, stdin, timeoutMs } = options;
  const child = spawn(process.execPath, [MAIN, ...argv], {
    env: { ...process.env, ...env, ...(api === undefined ? {} : { GODWIT_API: api }) },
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
