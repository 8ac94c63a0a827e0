/** Runs a command in a container with `runc exec` and connects its input, output, terminal and exit code. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { mkdir, readFile, rmdir, unlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { ReadStream } from "node:tty";

import type { Logger } from "pino";

import { ignoreMissing } from "../../../shared/files/missing.ts";
import { openTerminal, type TerminalPair } from "../../native/pty.ts";
import { type ExecInput, NO_INPUT, PipeInput, TerminalInput } from "./exec-input.ts";
import { JoinedInput } from "./joined-input.ts";
import { describeFailure, EXIT_KILLED, type ExecOutcome } from "./outcome.ts";
import { inTimeNamespaceOf, removeOwnState, type RuncInvocation } from "./time-namespace.ts";
import { ociJson, type Restrictions } from "../../runtime/container/bundle.ts";
import { describeLeader, KILL_WITHIN_MS, killUnixSession, type SessionLeader } from "./unix-session.ts";
import { replaceFile } from "../../../shared/files/replace-file.ts";

/** Names of the files in the folder of one exec. */
export const PROCESS_FILE = "process.json";
const PID_FILE = "pid";
export const LEADER_FILE = "leader.json";
const LOG_FILE = "runc.log";

/** The fields of an OCI process that exec sets. Capabilities are absent, so the process gets the container's. */
export interface OciProcess extends Restrictions {
  readonly terminal: boolean;
  /**
   * Initial size of the terminal. Without it, the process would see a wrong size at first, because runc
   * copies the size of the agent's terminal only a little later.
   */
  readonly consoleSize?: { readonly height: number; readonly width: number };
  readonly user: { readonly uid: number; readonly gid: number; readonly additionalGids: readonly number[] };
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
  readonly oomScoreAdj?: number;
}

export interface ExecCommand {
  readonly containerId: string;
  readonly process: OciProcess;
  readonly stdin: boolean;
  /** Folder for the files of this exec. `start` creates it, and disposing the exec removes it. */
  readonly folder: string;
  readonly confiner: readonly string[];
  readonly runcPath: string;
  readonly runcArguments: readonly string[];
  readonly logger: Logger;
}

export interface ExecOutput {
  readonly kind: "stdout" | "stderr";
  readonly stream: Readable;
}

const START_DEADLINE_MS = 20_000;
/**
 * How long `kill` waits for runc to end by itself. A process that left the session may hold the pipes from
 * which runc copies, and runc would then not end.
 */
const RUNC_LINGER_MS = 500;

/**
 * One `runc exec` in the foreground. runc gives the process pipes or a terminal of the container's own,
 * copies between those and the agent's, and exits with the process's exit code. (A console socket would save
 * the copying, but runc accepts one only when it detaches, and then the exit code is lost.)
 */
export class RuncExec implements AsyncDisposable {
  readonly input: ExecInput;
  readonly outputs: readonly ExecOutput[];
  /** Resolves when runc has ended. */
  readonly exited: Promise<ExecOutcome>;
  readonly #command: ExecCommand;
  readonly #child: ChildProcess;
  readonly #terminal: TerminalInput | undefined;
  readonly #leader: Promise<SessionLeader | undefined>;
  #ended = false;
  #killed = false;
  #tooSlow = false;

  static async start(command: ExecCommand): Promise<RuncExec> {
    await mkdir(command.folder, { mode: 0o700 });
    try {
      await writeFile(join(command.folder, PROCESS_FILE), ociJson(command.process), { mode: 0o600 });
      const { runcPath: program, runcArguments, containerId, folder } = command;
      return new RuncExec(
        command,
        await inTimeNamespaceOf(containerId, { program, arguments: runcArguments }, folder),
      );
    } catch (error) {
      await removeExecFolder(command.folder);
      throw error;
    }
  }

  private constructor(command: ExecCommand, runc: RuncInvocation) {
    this.#command = command;
    const pair = command.process.terminal ? terminalOf(command.process) : undefined;
    try {
      this.#child = spawnRunc(command, runc, pair);
    } catch (error) {
      if (pair !== undefined) closeSync(pair.master);
      throw error;
    } finally {
      if (pair !== undefined) closeSync(pair.slave);
    }
    if (pair === undefined) {
      this.input = this.#child.stdin === null ? NO_INPUT : new JoinedInput(new PipeInput(this.#child.stdin));
      this.outputs = [
        { kind: "stdout", stream: this.#child.stdout as Readable },
        { kind: "stderr", stream: this.#child.stderr as Readable },
      ];
    } else {
      this.#terminal = new TerminalInput(pair.master);
      this.input = command.stdin ? new JoinedInput(this.#terminal) : NO_INPUT;
      this.outputs = [{ kind: "stdout", stream: new ReadStream(pair.master) }];
    }
    // The readers of a stream get its errors as well. Without this listener an error would end the agent: a
    // terminal that hangs up reports EIO.
    for (const { stream } of this.outputs) stream.on("error", () => undefined);
    const exit = new Promise<{ code: number | null; failure?: Error }>((resolve) => {
      this.#child.once("error", (failure) => resolve({ code: null, failure }));
      this.#child.once("exit", (code) => resolve({ code }));
    });
    const ended = exit.then(() => {
      this.#ended = true;
    });
    this.#leader = this.#awaitLeader(ended);
    this.#leader.catch(() => undefined); // `kill` and `exited` report the failure
    this.exited = exit.then(async ({ code, failure }) => this.#outcome(code, failure));
  }

  resize(rows: number, columns: number): void {
    this.#terminal?.resize(rows, columns);
    // The terminal is not runc's controlling terminal, so the kernel does not send runc this signal.
    if (this.#terminal !== undefined && !this.#ended) this.#child.kill("SIGWINCH");
  }

  /**
   * Kills the processes of this exec. Resolves with true when none of them is left in the container, and with
   * false when one is left after KILL_WITHIN_MS: it has received SIGKILL and dies when it is thawed.
   */
  async kill(): Promise<boolean> {
    this.#killed = true;
    const patience = delay(KILL_WITHIN_MS, "late" as const, { ref: false });
    const leader = await Promise.race([this.#leader, patience]);
    if (leader === "late") {
      this.#child.kill("SIGKILL");
      return this.#endedWithin(RUNC_LINGER_MS);
    }
    const gone = leader === undefined || (await killUnixSession(leader));
    if (!gone) return false;
    if (await this.#endedWithin(RUNC_LINGER_MS)) return true;
    this.#child.kill("SIGKILL");
    return this.#endedWithin(KILL_WITHIN_MS);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#terminal?.close();
    this.input.close();
    for (const { stream } of this.outputs) stream.destroy();
    await removeExecFolder(this.#command.folder);
  }

  async #endedWithin(ms: number): Promise<boolean> {
    const abort = new AbortController();
    await Promise.race([this.exited, delay(ms, undefined, { signal: abort.signal }).catch(() => undefined)]);
    abort.abort();
    return this.#ended;
  }

  /** Waits for the command's first process. Returns undefined when it never ran or nothing of it is left. */
  async #awaitLeader(ended: Promise<void>): Promise<SessionLeader | undefined> {
    const deadline = performance.now() + START_DEADLINE_MS;
    for (let waitMs = 5; ; waitMs = Math.min(waitMs * 2, 50)) {
      const endedBefore = this.#ended;
      const pid = await readPid(this.#command.folder);
      if (pid !== undefined) {
        const leader = await describeLeader(pid);
        if (leader !== undefined) await this.#noteLeader(leader);
        // runc misses a resize that comes before it handles SIGWINCH, so send the signal again.
        if (this.#terminal !== undefined && !this.#ended) this.#child.kill("SIGWINCH");
        return leader;
      }
      if (endedBefore) return undefined;
      if (performance.now() > deadline) {
        this.#tooSlow = true;
        this.#child.kill("SIGKILL");
        return undefined;
      }
      await Promise.race([ended, delay(waitMs)]);
    }
  }

  /** Records the first process on disk. If this agent is killed, the next one finds the process and ends it. */
  async #noteLeader(leader: SessionLeader): Promise<void> {
    const path = join(this.#command.folder, LEADER_FILE);
    try {
      await replaceFile(path, JSON.stringify(leader), "unsynced");
    } catch (error) {
      this.#command.logger.warn(
        { err: error, path },
        "could not record the process of an exec; a restarted agent may not find and end it",
      );
    }
  }

  async #outcome(code: number | null, failure: Error | undefined): Promise<ExecOutcome> {
    await this.#leader;
    if (failure !== undefined) {
      return {
        code: 125,
        error: `could not start ${this.#command.runcPath}: ${failure.message}`,
      };
    }
    if (this.#tooSlow) {
      return { code: 125, error: `the command did not start within ${START_DEADLINE_MS / 1000} s` };
    }
    if ((await readPid(this.#command.folder)) !== undefined) return { code: code ?? EXIT_KILLED, error: "" };
    if (this.#killed) return { code: EXIT_KILLED, error: "" };
    return describeFailure(await readText(join(this.#command.folder, LOG_FILE)), code);
  }
}

function terminalOf({ consoleSize }: OciProcess): TerminalPair {
  return openTerminal(consoleSize?.height ?? 24, consoleSize?.width ?? 80);
}

function spawnRunc(command: ExecCommand, runc: RuncInvocation, pair: TerminalPair | undefined): ChildProcess {
  const { folder } = command;
  const [program = "", ...words] = [...command.confiner, runc.program, ...runc.arguments];
  return spawn(
    program,
    [
      ...words,
      // runc's own messages go to a file, apart from what the process writes.
      "--log",
      join(folder, LOG_FILE),
      "--log-format",
      "json",
      "exec",
      // A snapshot may freeze the container after the session was accepted. The command then starts when it is thawed.
      "--ignore-paused",
      "--process",
      join(folder, PROCESS_FILE),
      "--pid-file",
      join(folder, PID_FILE),
      command.containerId,
    ],
    {
      stdio:
        pair === undefined
          ? [command.stdin ? "pipe" : "ignore", "pipe", "pipe"]
          : [pair.slave, pair.slave, pair.slave],
      cwd: "/",
      // runc runs in its own session, so that a signal to the agent's process group (Ctrl-C) does not reach
      // the processes in containers.
      detached: true,
    },
  );
}

async function readPid(folder: string): Promise<number | undefined> {
  const pid = Number(await readText(join(folder, PID_FILE)));
  return pid > 0 ? pid : undefined;
}

export async function readText(path: string): Promise<string> {
  return (await readFile(path, "utf8").catch(ignoreMissing)) ?? "";
}

/** Removes an exec's folder file by file, so that nothing else can ever be deleted. */
export async function removeExecFolder(folder: string): Promise<void> {
  for (const name of [PROCESS_FILE, PID_FILE, LEADER_FILE, `${LEADER_FILE}.new`, LOG_FILE, `.${PID_FILE}`]) {
    await unlink(join(folder, name)).catch(ignoreMissing);
  }
  await removeOwnState(folder);
  await rmdir(folder).catch(ignoreMissing);
}
