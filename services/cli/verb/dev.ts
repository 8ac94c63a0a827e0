/** `dev …`: passes its arguments unchanged to services/dev, a program of its own. */

import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { ExitWith } from "../failure.ts";
import { exitCodeOf } from "../../../shared/programs/command.ts";
import { scriptWith } from "../../../shared/programs/node-arguments.ts";

const MAIN = fileURLToPath(new URL("../../dev/main.ts", import.meta.url));

/** Runs services/dev and ends this command with its exit code. */
export async function dev(args: readonly string[]): Promise<never> {
  const child = spawn(process.execPath, [...process.execArgv, ...scriptWith(MAIN, args)], {
    stdio: "inherit",
  });
  // The terminal sends Ctrl-C to both processes; the child decides what it means.
  const ignore = (): void => undefined;
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  process.on("SIGINT", ignore);
  process.on("SIGTERM", forward);
  process.on("SIGHUP", forward);
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  child.on("error", (error) =>
    reject(new Error(`cannot start services/dev: ${error.message}`, { cause: error })),
  );
  child.on("exit", (code, signal) => resolve(exitCodeOf(code, signal)));
  throw new ExitWith(await promise);
}
