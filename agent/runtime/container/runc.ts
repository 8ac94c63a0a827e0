/** Runs the runc program, which creates and starts the containers of this host. */

import { closeSync, constants, existsSync, openSync, readSync, rmSync, statSync } from "node:fs";
import { readFile, rm, rmdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { isFull } from "../../../shared/files/disk-room.ts";
import { mustRun, runCommand, inTime } from "../../../shared/programs/command.ts";
import { isAlive, processStat } from "../../../shared/linux/process.ts";
import type { InitProcess } from "../../model/record.ts";
import { Program } from "../../native/program.ts";
import { openPipe } from "../../native/sockets.ts";
import { replaceFile } from "../../../shared/files/replace-file.ts";

const START_MS = 30_000;
/** runc does one thing at a time and soon exits, so Go's idle threads and its garbage collector would only take CPU time. */
const SHORT_LIVED = { GOGC: "off", GOMAXPROCS: "1" };

interface StateFile {
  init_process_pid: number;
  init_process_start: number;
  namespace_paths: Record<string, string>;
  config: { rootfs: string };
}

export type RuncStatus = "creating" | "created" | "running" | "paused" | "stopped";

/**
 * Returns the version from the output of `runc --version`. Where other builds name a commit, Debian puts the
 * version of its package, which tells what fixes are included.
 */
export function versionIn(output: string): string {
  const release = /^runc version (\S+)/m.exec(output)?.[1] ?? "unknown";
  const commit = /^commit: (\S+)/m.exec(output)?.[1] ?? "";
  return commit.startsWith(`${release}-`) ? commit : release;
}

/** Drives the runc program, which keeps the state of its containers in folders below `root`, named by their ids. */
export class Runc {
  readonly path: string;
  readonly root: string;
  readonly #logFile: string;

  constructor(path: string, root: string) {
    this.path = path;
    this.root = root;
    this.#logFile = `${root}/runc.log`;
  }

  get globalArguments(): readonly string[] {
    return ["--root", this.root, "--log", this.#logFile];
  }

  async version(): Promise<string> {
    return versionIn((await mustRun(this.path, ["--version"])).stdout);
  }

  /**
   * Creates the container with `descriptors` as its standard output and standard error. Its init waits for
   * `start`. Returns the init's pid. The host's shim, a subreaper, becomes the init's parent when runc exits.
   *
   * @param launcher command that starts runc under a filter, or in a time namespace, which runc 1.1 cannot join itself
   */
  async create(
    id: string,
    bundle: string,
    descriptors: readonly [number, number],
    signal: AbortSignal,
    launcher: readonly string[] = [],
  ): Promise<number> {
    const pidFile = `${bundle}/init.pid`;
    // On a full disk runc leaves its temporary pid file behind, and would then refuse every further start.
    await rm(`${bundle}/.init.pid`, { force: true });
    // Standard input is a pipe without a writer, so reading it returns the end of file. The host's /dev/null would
    // do the same, but it is not among the container's mounts, and a dump could not find it again.
    const [inputDescriptor, writeEnd] = openPipe();
    closeSync(writeEnd);
    using input = new DisposableStack();
    const loggedBytes = statSync(this.#logFile, { throwIfNoEntry: false })?.size ?? 0;
    const command = ["create", "--bundle", bundle, "--pid-file", pidFile, id];
    const runc = new Program(
      [...launcher, this.path, ...this.globalArguments, ...command],
      [input.adopt(inputDescriptor, closeSync), ...descriptors],
      { ...process.env, ...SHORT_LIVED },
    );
    if ((await inTime("runc create", runc, runc.exited, { signal })) !== 0)
      throw new GodwitError("internal", `runc create: ${await this.#errorAfter(loggedBytes)}`);
    const pid = Number(await readFile(pidFile, "utf8"));
    // runc identifies the init by its start time, which it has read inside the time namespace; correct that.
    if (launcher.some((word) => word.startsWith("--time=")))
      await this.#editState(id, (state) => (state.init_process_start = processStat(pid)?.startTicks ?? 0));
    return pid;
  }

  /**
   * Makes the init run the container's command. If the init is frozen, this waits until it is thawed. It does what
   * `runc start` does, without the time that runc needs to load: the init waits for a reader of this pipe, writes a byte
   * to it, and closes it with its exec.
   */
  async start(id: string, { pid, startTicks }: InitProcess, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const [path, deadlineMs] = [`${this.root}/${id}/exec.fifo`, performance.now() + START_MS];
    // The FIFO is internal to runc, and set-up may install a release without it. Fall back to `runc start`.
    if (!existsSync(path))
      return void (await mustRun(this.path, [...this.globalArguments, "start", id], { signal }));
    using opened = new DisposableStack();
    const pipe = opened.adopt(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), closeSync);
    for (let round = 0, hasWritten = false; ; round += 1) {
      const wasAlive = isAlive(pid, startTicks);
      const bytes = readNow(pipe);
      if (bytes === 0 && hasWritten) return rmSync(path);
      if (bytes === 0 && !wasAlive)
        throw new GodwitError("internal", "the container's first process ended before its command began");
      if (performance.now() > deadlineMs)
        throw new GodwitError("deadline", "the container's command did not begin in time");
      if (bytes === 1) hasWritten = true;
      else await delay(Math.min(1 + round / 10, 50), undefined, { signal });
    }
  }

  /** Returns undefined when runc knows no such container. */
  async state(id: string): Promise<{ status: RuncStatus; pid: number } | undefined> {
    const { code, stdout } = await runCommand(this.path, [...this.globalArguments, "state", id]);
    if (code !== 0) return undefined;
    const parsed = JSON.parse(stdout) as { status: RuncStatus; pid: number };
    return { status: parsed.status, pid: parsed.pid };
  }

  async kill(id: string, signal: number): Promise<void> {
    await runCommand(this.path, [...this.globalArguments, "kill", id, String(signal)]);
  }

  /** Removes runc's state of a container whose processes are gone and whose mounts have been removed. */
  async forget(id: string): Promise<void> {
    // `runc delete` is not used: it deletes everything below its state folder, including what is mounted
    // there.
    await rm(`${this.root}/${id}/state.json`, { force: true });
    await rm(`${this.root}/${id}/exec.fifo`, { force: true });
    await rm(`${this.root}/${id}/notify.sock`, { force: true });
    await rmdir(`${this.root}/${id}`).catch((cause: unknown) => {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code !== "ENOENT" && code !== "ENOTEMPTY")
        throw new GodwitError("internal", `could not remove runc's state of ${id}: ${message}`, { cause });
    });
  }

  /**
   * Makes runc treat the process `pid` as the init of container `id`, instead of the one that it created. A restored
   * container lives in the cgroups of a placeholder that runc made on this host.
   */
  async adoptInit(id: string, pid: number, startTime: number, rootfs: string): Promise<void> {
    await this.#editState(id, (state) => {
      state.init_process_pid = pid;
      state.init_process_start = startTime;
      state.config.rootfs = rootfs;
      for (const [type, path] of Object.entries(state.namespace_paths)) {
        // runc writes /proc/<pid>/ns/<name> for each namespace that it made, and the real path for each that it
        // was given.
        state.namespace_paths[type] = path.replace(/^\/proc\/\d+\/ns\//, `/proc/${pid}/ns/`);
      }
    });
    // While this file exists, runc believes that the init still waits for `runc start`.
    await rm(`${this.root}/${id}/exec.fifo`, { force: true });
  }

  async #editState(id: string, edit: (state: StateFile) => unknown): Promise<void> {
    const file = `${this.root}/${id}/state.json`;
    const state = JSON.parse(await readFile(file, "utf8")) as StateFile;
    edit(state);
    await replaceFile(file, JSON.stringify(state), "unsynced");
  }

  /** The log's earlier lines are those of other runs. On a full disk, runc adds nothing or only the start of a line. */
  async #errorAfter(loggedBytes: number): Promise<string> {
    const log = await readFile(this.#logFile).catch(() => Buffer.alloc(0));
    const line = log.toString("utf8", loggedBytes).trim().split("\n").at(-1) ?? "";
    const reason = /msg="((?:[^"\\]|\\.)*)"/.exec(line)?.[1]?.replace(/\\"/g, '"');
    return reason ?? (isFull(this.root) ? "the host's disk is full" : line || "no reason given");
  }
}

/** Reads one byte from a pipe. Returns 0 if it has no writer, and undefined if no data is available yet. */
function readNow(pipe: number): number | undefined {
  try {
    return readSync(pipe, Buffer.alloc(1));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EAGAIN") return undefined;
    throw error;
  }
}
