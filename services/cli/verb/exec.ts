/** `exec`, `enter` and `console`: run a command in a container as if it ran on this machine. */

import { isatty } from "node:tty";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { ExecRequest, ExecResponse } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { messagesOf, untilWritable } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { RawTerminal } from "../raw-terminal.ts";
import { TerminalModes } from "../terminal-modes.ts";
import { write } from "./stream.ts";
import { remark } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export interface ExecOptions {
  readonly api?: string;
  readonly interactive: boolean;
  readonly tty: boolean;
  readonly env: { readonly [name: string]: string };
  readonly user: string;
  readonly workdir: string;
}

const STDIN_CHUNK_BYTES = 64 * 1024;

/** Ends this command with the exit code of the command in the container. */
export async function exec(
  nameOrId: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<never> {
  if (options.tty && !process.stdin.isTTY)
    throw new GodwitError(
      "invalid",
      "-t needs a terminal on standard input; omit it when input comes from a pipe",
    );
  using api = await connectApi(options.api);
  await api.findLeader();
  const call = api.stub.exec();
  const interrupted = new AbortController();
  const onSignal = (): void => interrupted.abort();
  // In raw mode, Ctrl-C is a byte sent to the command in the container; otherwise it ends this command.
  process.once("SIGINT", onSignal);
  process.once("SIGTERM", onSignal);
  process.once("SIGHUP", onSignal);
  using terminal = new RawTerminal(options.tty && options.interactive);
  const { rows, columns } = terminal.size;
  const start = {
    nameOrId,
    command: [...command],
    tty: options.tty,
    stdin: options.interactive,
    env: { ...options.env },
    user: options.user,
    workingDir: options.workdir,
    rows,
    columns,
  };
  call.write({ part: { $case: "start", value: start } });
  if (options.tty) terminal.onResize((size) => call.write({ part: { $case: "resize", value: size } }));
  if (options.interactive) void sendInput(call, process.stdin);
  const modes = new TerminalModes();
  let exitCode: number | undefined;
  try {
    for await (const { part } of messagesOf(call, interrupted.signal)) {
      if (part?.$case === "stdout") {
        if (options.tty) modes.take(part.value);
        await write(process.stdout, part.value);
      } else if (part?.$case === "stderr") await write(process.stderr, part.value);
      else if (part?.$case === "exitCode") exitCode = part.value;
    }
  } catch (error) {
    // The program had no chance to restore the terminal. The line break keeps the error on a line of its own.
    if (options.tty) await write(process.stdout, Buffer.from(`${modes.undo()}\r\n`));
    if (interrupted.signal.aborted) throw new ExitWith(EXIT.interrupted);
    throw error;
  } finally {
    process.stdin.pause();
  }
  if (exitCode === undefined)
    throw new ExitWith(
      EXIT.failed,
      "the session ended without the command's exit code; it may still have run",
    );
  throw new ExitWith(exitCode & 0xff);
}

const LOGIN_SHELL = "cd 2>/dev/null; if [ -x /bin/bash ]; then exec /bin/bash -l; else exec /bin/sh -l; fi";

/** Runs a shell, in a terminal if this command has one. */
export const enter = (nameOrId: string, options: Pick<ExecOptions, "api" | "user">): Promise<never> =>
  exec(nameOrId, ["/bin/sh", "-c", LOGIN_SHELL], {
    ...options,
    interactive: true,
    tty: isatty(0),
    env: {},
    workdir: "",
  });

/** Runs the container's own login(1), which asks for a user and a password and opens a PAM session. */
export function logIn(nameOrId: string, options: Pick<ExecOptions, "api">): Promise<never> {
  if (!isatty(0))
    throw new GodwitError("invalid", "a console needs a terminal; scripts can use 'godwit exec'");
  return exec(nameOrId, ["login"], {
    ...options,
    user: "0",
    interactive: true,
    tty: true,
    env: {},
    workdir: "/",
  });
}

export async function sendInput(
  call: ClientDuplexStream<ExecRequest, ExecResponse>,
  input: AsyncIterable<Buffer>,
): Promise<void> {
  try {
    for await (const chunk of input) {
      for (let from = 0; from < chunk.length; from += STDIN_CHUNK_BYTES) {
        const value = chunk.subarray(from, from + STDIN_CHUNK_BYTES);
        if (call.destroyed) return;
        if (call.write({ part: { $case: "stdin", value } })) continue;
        await untilWritable(call);
      }
    }
    call.write({ part: { $case: "stdinClosed", value: true } });
    call.end();
  } catch (error) {
    // Cancel the call: the command must not mistake a read error here for the end of its input.
    remark(`godwit: cannot read the input: ${error instanceof Error ? error.message : String(error)}`);
    call.cancel();
  }
}
