/** Saves and restores socket options that CRIU leaves out, with the program agent/c/sockets/sockets.c. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { GodwitError } from "../../../shared/error.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { DumpRefused } from "../dump-refused.ts";

/** File that holds the options. It travels with the dump; agent/c/sockets/sockets.c describes its format. */
const fileIn = (imagesDir: string): string => `${imagesDir}/godwit-sockets.img`;

/** Returns what was saved with a dump. It is empty if the source did not have the program. */
export const savedSockets = (imagesDir: string): string =>
  existsSync(fileIn(imagesDir)) ? readFileSync(fileIn(imagesDir), "latin1") : "";

/** The program's exit code for a socket that CRIU would restore wrongly. */
const REFUSED = 3;

const inLine = (pids: Iterable<number>, initPid: number): string =>
  `${[initPid, ...new Set(pids).difference(new Set([initPid]))].join(" ")}\n`;

interface Processes {
  readonly initPid: number;
  readonly pids: () => Iterable<number>;
}

/**
 * Reads the socket options that a container's programs have set and CRIU leaves out. Most of the work is done
 * while the container still runs, because there may be thousands of sockets.
 */
export class SocketSettings implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #processes: Processes;
  readonly #ready: Promise<unknown>;
  readonly #exited: Promise<unknown[]>;
  #complaint = "";

  private constructor(child: ChildProcess, processes: Processes) {
    this.#child = child;
    this.#processes = processes;
    this.#exited = once(child, "close");
    this.#ready = Promise.race([
      child.stdout === null ? undefined : once(createInterface(child.stdout), "line"),
      this.#exited,
    ]);
    for (const promise of [this.#exited, this.#ready]) promise.catch(() => undefined); // `save` awaits them
    child.stdin?.on("error", () => undefined); // the exit code reports failures
    child.stderr?.on("data", (text: Buffer) => (this.#complaint = String(text).trim()));
    child.stdin?.write(inLine(processes.pids(), processes.initPid));
  }

  /** @param program The program that deploy/setup.sh has built. */
  static begin(program: string, imagesDir: string, processes: Processes): SocketSettings {
    const child = spawn(program, ["save", fileIn(imagesDir)], { stdio: "pipe", cwd: "/" });
    return new SocketSettings(child, processes);
  }

  /** Resolves when the part of the work is done that takes long and can be done before the freeze. */
  async ready(): Promise<void> {
    await this.#ready;
  }

  /** Finishes the work. The container must be frozen, and CRIU must not have touched its sockets yet. */
  async save(): Promise<void> {
    this.#child.stdin?.end(inLine(this.#processes.pids(), this.#processes.initPid));
    const [code] = await this.#exited;
    if (code === 0) return;
    if (code === REFUSED) throw new DumpRefused(this.#complaint);
    throw new GodwitError("internal", `cannot read the options of its sockets: ${this.#complaint}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#exited.catch(() => undefined);
  }
}

/**
 * Sets the options again in a container that is restored and has not run yet. Returns what this host refuses,
 * one line each, such as a congestion control that its kernel lacks.
 */
export async function restoreSocketSettings(
  program: string,
  imagesDir: string,
  { initPid, pids }: Processes,
): Promise<string[]> {
  if (!/^[ST] /m.test(savedSockets(imagesDir))) return [];
  const file = fileIn(imagesDir);
  const { stderr } = await mustRun(program, ["restore", file], { input: inLine(pids(), initPid) });
  return stderr.split("\n").filter((line) => line !== "");
}
