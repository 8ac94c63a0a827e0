/** Runs programs whose input or output is a stream of any length. */

import { type ChildProcess, spawn } from "node:child_process";
import { PassThrough, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";

import { GodwitError } from "./error.ts";

const KEPT_ERROR_CHARS = 2_000;
/** A program may be this far ahead of its reader. */
const AHEAD_BYTES = 16 * 2 ** 20;

/** Rejects with the program's last words unless it exits with 0. The error's cause is the end of its standard error. */
function ending(child: ChildProcess): Promise<void> {
  let said = "";
  child.stderr
    ?.setEncoding("utf8")
    .on("data", (piece: string) => (said = (said + piece).slice(-KEPT_ERROR_CHARS)));
  const ended = new Promise<void>((resolve, reject) => {
    child.once("error", (cause) => reject(GodwitError.from(cause)));
    child.once("close", (code) => {
      if (code === 0) return resolve();
      const words = said.trim().split("\n").slice(-2).join(" | ") || "it was killed";
      const isFull = said.includes("No space left on device");
      reject(
        new GodwitError(isFull ? "exhausted" : "internal", `${child.spawnfile}: ${words}`, { cause: said }),
      );
    });
  });
  ended.catch(() => undefined); // the caller awaits it, unless something else fails first
  return ended;
}

export interface Output extends AsyncIterable<Buffer>, AsyncDisposable {}

/** Starts a program at once. Its output ends with an error if the program fails. Disposing of it ends the program. */
export function outputOf(path: string, args: readonly string[], signal: AbortSignal): Output {
  const child = spawn(path, args, {
    stdio: ["ignore", "pipe", "pipe"],
    cwd: "/",
    signal,
    killSignal: "SIGKILL",
  });
  const ended = ending(child);
  const ahead: Readable = child.stdout.pipe(new PassThrough({ highWaterMark: AHEAD_BYTES }));
  child.once("error", (error) => ahead.on("error", () => undefined).destroy(error));
  return {
    async *[Symbol.asyncIterator]() {
      yield* ahead;
      await ended;
    },
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      child.stdout.destroy();
      await ended.catch(() => undefined);
    },
  };
}

/** Runs a program with this input. The program has ended when this returns or throws. */
export async function runWithInput(
  path: string,
  args: readonly string[],
  input: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  const child = spawn(path, args, { stdio: ["pipe", "ignore", "pipe"], cwd: "/" });
  const ended = ending(child);
  let inputError: { readonly error: unknown } | undefined;
  async function* watched(): AsyncGenerator<Uint8Array> {
    const pieces = input[Symbol.asyncIterator]();
    for (;;) {
      const next = await pieces.next().catch((error: unknown) => {
        // The program must not take the end of a broken input for the end of a whole one.
        inputError = { error };
        child.kill("SIGKILL");
        throw error;
      });
      if (next.done === true) return;
      yield next.value;
    }
  }
  const kill = (): void => void child.kill("SIGKILL");
  signal.addEventListener("abort", kill, { once: true });
  try {
    // If the program stops reading, its own words say why.
    const feeding = pipeline(watched, child.stdin).catch(() => undefined);
    await ended;
    await feeding;
  } catch (error) {
    signal.throwIfAborted();
    throw inputError === undefined ? error : inputError.error;
  } finally {
    signal.removeEventListener("abort", kill);
  }
}
