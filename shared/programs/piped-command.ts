/** Runs programs whose input or output is a stream of any length. */

import { type ChildProcess, type ChildProcessByStdio, spawn } from "node:child_process";
import { addAbortListener } from "node:events";
import { PassThrough, type Readable, type Writable } from "node:stream";
import { pipeline } from "node:stream/promises";

import { GodwitError } from "../error.ts";

const KEPT_ERROR_CHARS = 2_000;
/** How much of a program's output is buffered for a slow reader. */
const AHEAD_BYTES = 16 * 2 ** 20;

/** Rejects with the program's last message unless it exits with 0. The error's cause is the end of its stderr. */
function ending(child: ChildProcess, name = child.spawnfile): Promise<void> {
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
      reject(new GodwitError(isFull ? "exhausted" : "internal", `${name}: ${words}`, { cause: said }));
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
  return outputFrom(child, ending(child));
}

/**
 * A process that is spawned in advance, because spawning blocks a large Node process for 10 ms and more.
 * It can be used once. Disposal ends it only if it is still unused.
 */
export interface Standby<Run> extends Disposable {
  /** Undefined means that the process is used or gone. */
  take(): Run | undefined;
}

function standby<Run>(child: ChildProcess, run: Run): Standby<Run> {
  let isWaiting = true;
  child.once("exit", () => (isWaiting = false)).once("error", () => (isWaiting = false));
  const take = (): Run | undefined => {
    if (!isWaiting) return undefined;
    isWaiting = false;
    return run;
  };
  return { take, [Symbol.dispose]: () => void (take() !== undefined && child.kill("SIGKILL")) };
}

export type OutputRun = (args: readonly string[], signal: AbortSignal) => Output;

/** Like `outputOf`, for a program whose arguments are known only later. xargs waits for them. */
export function standbyForOutput(path: string): Standby<OutputRun> {
  const child = spawn("xargs", ["--null", "--no-run-if-empty", path], { cwd: "/", detached: true });
  const ended = ending(child, path);
  child.stdin.on("error", () => undefined); // its exit says why
  return standby(child, (args, signal) => {
    // The program is a child of xargs, in the process group that xargs leads.
    const kill = (): void => {
      const isThere = child.exitCode === null && child.signalCode === null;
      if (isThere && child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    };
    const stop = addAbortListener(signal, kill);
    child.once("close", () => stop[Symbol.dispose]()).stdin.end(args.join("\0"));
    return outputFrom(child, ended, kill);
  });
}

function outputFrom(
  child: ChildProcessByStdio<Writable | null, Readable, Readable>,
  ended: Promise<void>,
  kill = (): void => void child.kill("SIGKILL"),
): Output {
  const ahead: Readable = child.stdout.pipe(new PassThrough({ highWaterMark: AHEAD_BYTES }));
  child.once("error", (error) => ahead.on("error", () => undefined).destroy(error));
  return {
    async *[Symbol.asyncIterator]() {
      yield* ahead;
      await ended;
    },
    async [Symbol.asyncDispose]() {
      kill();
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
  const child = spawnForInput(path, args);
  await feed(child, ending(child), input, signal);
}

export type InputRun = (input: AsyncIterable<Uint8Array>, signal: AbortSignal) => Promise<void>;

/** Like `runWithInput`, for a program whose input comes later. */
export function standbyForInput(path: string, args: readonly string[]): Standby<InputRun> {
  const child = spawnForInput(path, args);
  const ended = ending(child);
  return standby(child, (input, signal) => feed(child, ended, input, signal));
}

const spawnForInput = (
  path: string,
  args: readonly string[],
): ChildProcessByStdio<Writable, null, Readable> =>
  spawn(path, args, { stdio: ["pipe", "ignore", "pipe"], cwd: "/" });

async function feed(
  child: ChildProcessByStdio<Writable, null, Readable>,
  ended: Promise<void>,
  input: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  let inputError: { readonly error: unknown } | undefined;
  async function* watched(): AsyncGenerator<Uint8Array> {
    const pieces = input[Symbol.asyncIterator]();
    for (;;) {
      const next = await pieces.next().catch((error: unknown) => {
        // Kill the program, or it would mistake the end of a broken input for a normal end of file.
        inputError = { error };
        child.kill("SIGKILL");
        throw error;
      });
      if (next.done === true) return;
      yield next.value;
    }
  }
  const kill = (): void => void child.kill("SIGKILL");
  using _ = addAbortListener(signal, kill);
  try {
    // If the program stops reading, its own error message says why.
    const feeding = pipeline(watched, child.stdin).catch(() => undefined);
    await ended;
    await feeding;
  } catch (error) {
    signal.throwIfAborted();
    throw inputError === undefined ? error : inputError.error;
  }
}
