/** Keeps the agent's process running. */

import { type ChildProcess, spawn } from "node:child_process";
import { rmSync } from "node:fs";

import { isAlive, processStat, signalExactly, recordedProcess } from "../../shared/linux/process.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/**
 * Limits glibc to two malloc arenas. With its default of eight for each core, freed memory would stay in the arena of
 * every thread.
 */
const ALLOCATION = { MALLOC_ARENA_MAX: "2" };
/**
 * Size of libuv's thread pool, which reads files, waits for sockets, and also compresses
 * (native/bulk-threads.ts).
 */
const THREADS = { UV_THREADPOOL_SIZE: "8" };
const FIRST_BACKOFF_MS = 500;
const LONGEST_BACKOFF_MS = 10_000;
/** After an agent has run for this long, the restart backoff is reset. */
const WELL_MS = 30_000;
const STOP_GRACE_MS = 10_000;
const ADOPTED_POLL_MS = 500;

export interface AgentCommand {
  readonly program: string;
  readonly args: readonly string[];
  /** File that names the running agent, so that the next shim can find it. */
  readonly recordPath: string;
  readonly onLog: (message: string) => void;
}

/** Keeps one agent running. Whenever it exits, it is restarted with backoff. */
export class AgentChild {
  readonly #command: AgentCommand;
  readonly #pids: Set<number>;
  #child: ChildProcess | undefined;
  #adopted: { pid: number; startTicks: number } | undefined;
  #backoffMs = FIRST_BACKOFF_MS;
  #timer: NodeJS.Timeout | undefined;
  #stopping = false;

  /** @param pids Receives the pid of every child that libuv will reap. */
  constructor(command: AgentCommand, pids: Set<number>) {
    this.#command = command;
    this.#pids = pids;
  }

  /**
   * Starts the agent. If a killed shim has left one running, keeps that one and starts a new one only when it
   * ends.
   */
  start(): void {
    const left = recordedProcess(this.#command.recordPath);
    if (left !== undefined) {
      this.#command.onLog(`agent ${left.pid} is already running`);
      this.#adopted = left;
      this.#watchAdopted();
    } else this.#spawn();
  }

  /** Ends the agent with SIGTERM, or with SIGKILL if it has not ended after ten seconds. */
  async stop(): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#timer);
    const child = this.#child;
    if (child !== undefined && child.exitCode === null && child.signalCode === null) {
      const ended = new Promise((resolve) => child.once("exit", resolve));
      child.kill("SIGTERM");
      const kill = setTimeout(() => child.kill("SIGKILL"), STOP_GRACE_MS);
      await ended;
      clearTimeout(kill);
    }
    const adopted = this.#adopted;
    if (adopted !== undefined) {
      signalExactly(adopted.pid, adopted.startTicks, "SIGTERM");
      const killAtMs = Date.now() + STOP_GRACE_MS;
      while (isAlive(adopted.pid, adopted.startTicks)) {
        if (Date.now() > killAtMs) signalExactly(adopted.pid, adopted.startTicks, "SIGKILL");
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
    rmSync(this.#command.recordPath, { force: true });
  }

  #spawn(): void {
    const { program, args, onLog } = this.#command;
    const startedAtMs = Date.now();
    const child = spawn(program, args, {
      stdio: ["ignore", "inherit", "inherit"],
      env: { ...ALLOCATION, ...THREADS, ...process.env },
    });
    this.#child = child;
    const { pid } = child;
    if (pid !== undefined) {
      this.#pids.add(pid);
      this.#writeRecord(pid);
    }
    let ended = false;
    const end = (how: string): void => {
      if (ended) return;
      ended = true;
      if (pid !== undefined) this.#pids.delete(pid);
      if (this.#stopping) return;
      if (Date.now() - startedAtMs >= WELL_MS) this.#backoffMs = FIRST_BACKOFF_MS;
      onLog(`agent ${pid ?? "?"} ${how}; starting it again in ${this.#backoffMs} ms`);
      this.#later();
    };
    child.once("exit", (code, signal) =>
      end(signal === null ? `exited with ${code ?? "?"}` : `was killed by ${signal}`),
    );
    child.once("error", (error) => end(`could not be started: ${error.message}`));
  }

  #later(): void {
    this.#timer = setTimeout(() => this.#spawn(), this.#backoffMs);
    this.#backoffMs = Math.min(this.#backoffMs * 2, LONGEST_BACKOFF_MS);
  }

  #watchAdopted(): void {
    this.#timer = setTimeout(() => {
      if (this.#adopted !== undefined && isAlive(this.#adopted.pid, this.#adopted.startTicks)) {
        this.#watchAdopted();
        return;
      }
      this.#adopted = undefined;
      this.#spawn();
    }, ADOPTED_POLL_MS);
  }

  #writeRecord(pid: number): void {
    const { recordPath } = this.#command;
    const startTicks = processStat(pid)?.startTicks ?? 0;
    replaceFileSync(recordPath, JSON.stringify({ pid, startTicks }), "unsynced");
  }
}
