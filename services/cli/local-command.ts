/** Runs a user's command on this machine, for `maintenance run`. */

import { spawn } from "node:child_process";
import { exitCodeOf } from "../../shared/programs/command.ts";
import { EXIT, ExitWith } from "./failure.ts";

/** Time that the command gets to end after SIGTERM, before it is killed. */
const GRACE_MS = 10_000;

/**
 * Runs the command with this terminal, and returns its exit code.
 * @param stdout Where the command's standard output goes: 2 means to standard error.
 * @param signal Ends the command when it is aborted.
 * @throws ExitWith when the command cannot be started.
 */
export async function runLocally(
  [program = "", ...args]: readonly string[],
  {
    env,
    signal,
    stdout,
  }: { readonly env: NodeJS.ProcessEnv; readonly stdout: "inherit" | 2; readonly signal: AbortSignal },
): Promise<number> {
  const child = spawn(program, args, { env, stdio: ["inherit", stdout, "inherit"] });
  // Ctrl-C in a terminal reaches the command too, but a signal sent to this process alone does not: pass it
  // on.
  const end = (): void => {
    child.kill("SIGTERM");
    setTimeout(() => child.kill("SIGKILL"), GRACE_MS).unref();
  };
  signal.addEventListener("abort", end, { once: true });
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once("error", (error) =>
        reject(new ExitWith(EXIT.failed, `the command could not be started: ${error.message}`)),
      );
      child.once("exit", (code, name) => resolve(exitCodeOf(code, name)));
    });
  } finally {
    signal.removeEventListener("abort", end);
  }
}
