/** Runs other programs and collects their output. */

import { type ChildProcess, spawn } from "node:child_process";
import { addAbortListener } from "node:events";
import { constants } from "node:os";
import type { Readable } from "node:stream";

import { GodwitError } from "../error.ts";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Patience {
  readonly signal?: AbortSignal | undefined;
  /** In milliseconds; 30,000 by default. */
  readonly timeoutMs?: number | undefined;
}

export interface CommandOptions extends Patience {
  /** Standard input, which is empty by default. */
  readonly input?: string | Uint8Array;
  /** Descriptor to use as standard input. */
  readonly inputDescriptor?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly onSpawn?: (child: ChildProcess) => void;
}

const KEPT_CHARACTERS = 16 * 2 ** 20;

/**
 * Returns the exit code of a child process as shells do: 128 plus the signal's number if a signal killed it.
 */
export const exitCodeOf = (code: number | null, signal: NodeJS.Signals | null): number =>
  code ?? 128 + (signal === null ? 0 : constants.signals[signal]);

/** Never rejects. */
export function textOf(pipe: Readable): Promise<string> {
  let text = "";
  pipe.setEncoding("utf8").on("data", (piece: string) => text.length < KEPT_CHARACTERS && (text += piece));
  return new Promise((resolve) => pipe.once("close", () => resolve(text)));
}

/** Waits for `end`, or kills the program and rejects. A program that hangs in the kernel is reaped whenever it exits. */
export async function inTime<T>(
  what: string,
  program: { kill(signal: "SIGKILL"): unknown },
  end: Promise<T>,
  { signal, timeoutMs = 30_000 }: Patience,
): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const giveUp = (error: GodwitError): void => {
    program.kill("SIGKILL");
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

async function resultOf(exited: Promise<number>, output: Readable, errors: Readable): Promise<CommandResult> {
  const [code, stdout, stderr] = await Promise.all([exited, textOf(output), textOf(errors)]);
  return { code, stdout, stderr };
}

/** Runs a program, never through a shell, and resolves whatever its exit code is. */
export async function runCommand(
  path: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const { environment, input, inputDescriptor, signal, timeoutMs } = options;
  const child = spawn(path, args, {
    stdio: [inputDescriptor ?? (input === undefined ? "ignore" : "pipe"), "pipe", "pipe"],
    signal,
    killSignal: "SIGKILL",
    cwd: "/",
    env: environment && { ...process.env, ...environment },
  });
  const exited = new Promise<number>((resolve, reject) => {
    child.on("error", (cause) => reject(GodwitError.from(cause)));
    child.once("exit", (code, killedBy) => resolve(exitCodeOf(code, killedBy)));
  });
  options.onSpawn?.(child);
  // A program that exits early has not read all of its input.
  child.stdin?.on("error", () => undefined).end(input);
  // If this process is out of descriptors, there are no pipes, and `exited` rejects.
  if (!child.stdout || !child.stderr) return { code: await exited, stdout: "", stderr: "" };
  return await inTime(`${path} ${args[0] ?? ""}`, child, resultOf(exited, child.stdout, child.stderr), {
    timeoutMs,
  });
}

/**
 * Runs a program like `runCommand`, but throws an error with the program's last output when its exit code is
 * not 0.
 */
export async function mustRun(
  path: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return succeeded(path, args, await runCommand(path, args, options));
}

/** Returns the result, or throws if it is a failure. */
export function succeeded(path: string, args: readonly string[], result: CommandResult): CommandResult {
  const { code, stderr, stdout } = result;
  if (code === 0) return result;
  const said = (stderr.trim() || stdout.trim()).split("\n").slice(-3).join(" | ");
  throw new GodwitError("internal", `${path} ${args.slice(0, 3).join(" ")}: exit ${code}: ${said}`);
}
