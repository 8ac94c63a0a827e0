/** Runs other programs and collects their output. */

import { type ChildProcess, spawn, type StdioOptions } from "node:child_process";
import { constants } from "node:os";

import { GodwitError } from "../error.ts";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly signal?: AbortSignal | undefined;
  /** In milliseconds; 30,000 by default. */
  readonly timeoutMs?: number;
  /** Standard input, which is empty by default. */
  readonly input?: string | Uint8Array;
  /** Descriptor to use as standard input. */
  readonly inputDescriptor?: number;
  /** Descriptors to use as standard output and error. Their output is not captured then. */
  readonly outputDescriptors?: readonly [stdout: number, stderr: number];
  readonly environment?: Readonly<Record<string, string>>;
  readonly onSpawn?: (child: ChildProcess) => void;
}

const CAPTURE_BYTES = 1024 * 1024;

/**
 * Returns the exit code of a child process as shells do: 128 plus the signal's number if a signal killed it.
 */
export const exitCodeOf = (code: number | null, signal: NodeJS.Signals | null): number =>
  code ?? 128 + (signal === null ? 0 : constants.signals[signal]);

/** Runs a program, never through a shell, and resolves whatever its exit code is. */
export async function runCommand(
  path: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const timeout = AbortSignal.timeout(options.timeoutMs ?? 30_000);
  const signal = options.signal === undefined ? timeout : AbortSignal.any([timeout, options.signal]);
  const stdio: StdioOptions = [
    options.inputDescriptor ?? (options.input === undefined ? "ignore" : "pipe"),
    options.outputDescriptors?.[0] ?? "pipe",
    options.outputDescriptors?.[1] ?? "pipe",
  ];
  const child = spawn(path, args, {
    stdio,
    signal,
    killSignal: "SIGKILL",
    cwd: "/",
    ...(options.environment === undefined ? {} : { env: { ...process.env, ...options.environment } }),
  });
  options.onSpawn?.(child);
  const collect = (stream: NodeJS.ReadableStream | null): { text: string } => {
    const collected = { text: "" };
    stream?.setEncoding("utf8");
    stream?.on("data", (piece: string) => {
      if (collected.text.length < CAPTURE_BYTES) collected.text += piece;
    });
    return collected;
  };
  const stdout = collect(child.stdout);
  const stderr = collect(child.stderr);
  if (options.input !== undefined) {
    child.stdin?.on("error", () => undefined); // a program that exits early has not read all of its input
    child.stdin?.end(options.input);
  }
  const code = await new Promise<number>((resolve, reject) => {
    child.once("error", (cause) => {
      if (timeout.aborted) {
        reject(new GodwitError("deadline", `${path} ${args[0] ?? ""} did not end in time`, { cause }));
      } else reject(GodwitError.from(cause));
    });
    // With given descriptors, do not wait for "close": a container that runc has started keeps the
    // descriptors of its parent.
    child.once(options.outputDescriptors === undefined ? "close" : "exit", (exit, killedBy) => {
      if (exit === null && signal.aborted) return; // the "error" event reports this
      resolve(exitCodeOf(exit, killedBy));
    });
  });
  return { code, stdout: stdout.text, stderr: stderr.text };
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
  const result = await runCommand(path, args, options);
  if (result.code !== 0) throw failureOf(path, args, result.code, result.stderr.trim() || result.stdout);
  return result;
}

export function failureOf(path: string, args: readonly string[], code: number, output: string): GodwitError {
  const said = output.trim().split("\n").slice(-3).join(" | ");
  return new GodwitError("internal", `${path} ${args.slice(0, 3).join(" ")}: exit ${code}: ${said}`);
}
