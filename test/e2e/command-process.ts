/** Runs the `godwit` command many times in one process, which saves half a second of loading each time. */

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";

import type { CommandResult } from "../../services/cli/testing/run-command.ts";
import { CODE_CACHE } from "../../services/dev/launch.ts";

const LOOP = new URL("command-loop.ts", import.meta.url).pathname;

export class CommandProcess implements Disposable {
  readonly #child: ChildProcess;
  readonly #ended: Promise<undefined>;

  /** @param tree Source tree whose command is run. */
  constructor(tree: string, options: { readonly cwd?: string; readonly env: NodeJS.ProcessEnv }) {
    this.#child = fork(LOOP, [tree], {
      ...options,
      env: { ...CODE_CACHE, ...options.env },
      // With less, V8 spends a fifth of the time on collecting garbage.
      execArgv: ["--min-semi-space-size=64"],
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    // An idle process must not keep a script from ending; it ends by itself when its parent has.
    this.#child.unref();
    this.#child.channel?.unref();
    this.#ended = new Promise((resolve) => this.#child.once("exit", () => resolve(undefined)));
  }

  /**
   * Runs one command, which has no standard input. The previous one must have ended.
   * @throws when the command takes too long or crashes; the process is gone then
   */
  async run(args: readonly string[], timeoutMs: number): Promise<CommandResult> {
    using _ = setTimeout(() => this[Symbol.dispose](), timeoutMs);
    this.#child.send(args);
    const answer = await Promise.race([once(this.#child, "message"), this.#ended]);
    if (answer === undefined)
      throw new Error(`'godwit ${args.join(" ")}' crashed or did not end within ${timeoutMs / 1000} s`);
    return answer[0] as CommandResult;
  }

  [Symbol.dispose](): void {
    // Otherwise a script could end before the running command has failed, and leave its cluster behind.
    this.#child.ref();
    this.#child.kill("SIGKILL");
  }
}
