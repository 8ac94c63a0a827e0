/**
 * Runs the `godwit` command of a source tree, the first argument, many times in this one process, which is
 * much faster than a process for each. It imports the main file again each time, and intercepts the exit.
 */

import { flushCompileCache } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , tree = ""] = process.argv;
const main = pathToFileURL(join(tree, "services/cli/main.ts")).href;
const program = process.argv.slice(0, 2);

const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
const take = (name: keyof typeof output): string => Buffer.concat(output[name].splice(0)).toString();
let ended = Promise.withResolvers<number>();
for (const name of ["stdout", "stderr"] as const)
  process[name].write = (data: Uint8Array | string, ...rest: unknown[]): boolean => {
    output[name].push(Buffer.from(data as string));
    const done = rest.at(-1);
    if (typeof done === "function") queueMicrotask(() => (done as () => void)());
    return true;
  };
process.exit = ((code: number): void => ended.resolve(code)) as typeof process.exit;
process.setMaxListeners(0);
process.stdout.setMaxListeners(0);
process.stderr.setMaxListeners(0);

const context = process.env["GODWIT_CONTEXT"];
let turn = 0;
process.on("message", (args: string[]) => {
  void (async () => {
    ended = Promise.withResolvers();
    process.argv = [...program, ...args];
    // A command passes its context on to the programs that it starts, and must not pass it to the next command.
    if (context === undefined) delete process.env["GODWIT_CONTEXT"];
    else process.env["GODWIT_CONTEXT"] = context;
    turn += 1;
    await import(`${main}?${turn}`);
    const code = await ended.promise;
    // This process ends by SIGKILL, when Node writes no compile cache.
    flushCompileCache();
    process.send?.({ code, stdout: take("stdout"), stderr: take("stderr") });
  })();
});
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
