/** Saves and restores socket options that CRIU leaves out, with the program agent/c/sockets/sockets.c. */

import { existsSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { GodwitError } from "../../../shared/error.ts";
import { textOf } from "../../../shared/programs/command.ts";
import { Program } from "../../native/program.ts";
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

const DEADLINE_MS = 60_000;

/** One run of the program. It waits for lines of pids. */
class Run extends Program {
  complaints: string[] = [];
  readonly #stderr = textOf(this.pipe(2));

  constructor(program: string, verb: "save" | "restore", imagesDir: string) {
    super([program, verb, fileIn(imagesDir)], ["pipe", "pipe", "pipe"]);
    this.pipe(1).resume();
  }

  /** Sends the last line, and returns the exit code. */
  async finish({ initPid, pids }: Processes): Promise<number> {
    this.pipe(0).end(inLine(pids(), initPid));
    using _deadline = setTimeout(() => this.kill(), DEADLINE_MS);
    this.complaints = (await this.#stderr).split("\n").filter((line) => line !== "");
    return await this.exited;
  }
}

/**
 * Reads the socket options that a container's programs have set and CRIU leaves out. Most of the work is done
 * before the blackout, because there may be thousands of sockets.
 */
export class SocketSettings implements AsyncDisposable {
  readonly #run: Run;
  readonly #processes: Processes;

  /** @param program The program that deploy/setup.sh has built. */
  constructor(program: string, imagesDir: string, processes: Processes) {
    this.#run = new Run(program, "save", imagesDir);
    this.#processes = processes;
  }

  /**
   * Does the part of the work that takes long, in turns of some milliseconds. The caller freezes the container at
   * each yield, and may thaw it at the next one. A container with few sockets needs no turn.
   */
  async *turns(): AsyncGenerator<void> {
    const [stdin, stdout] = [this.#run.pipe(0), this.#run.pipe(1)];
    const lines = createInterface(stdout);
    stdin.write(inLine(this.#processes.pids(), this.#processes.initPid));
    for await (const line of lines) {
      if (line !== "turn") break;
      yield;
      stdin.write("\n");
    }
  }

  /** Finishes the work. The container must be frozen, and CRIU must not have touched its sockets yet. */
  async save(): Promise<void> {
    const code = await this.#run.finish(this.#processes);
    if (code === 0) return;
    const complaint = this.#run.complaints.at(-1) ?? "";
    if (code === REFUSED) throw new DumpRefused(complaint);
    throw new GodwitError("internal", `cannot read the options of its sockets: ${complaint}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#run[Symbol.asyncDispose]();
  }
}

/** Sets the options again in a container that is restored and has not run yet. */
export class SocketSetter implements AsyncDisposable {
  readonly #program: string;
  readonly #imagesDir: string;
  #run: Run | undefined;

  constructor(program: string, imagesDir: string) {
    this.#program = program;
    this.#imagesDir = imagesDir;
  }

  /** Starts the program ahead of time, because that blocks the agent for some milliseconds. */
  begin(): Run {
    return (this.#run ??= new Run(this.#program, "restore", this.#imagesDir));
  }

  /** Returns what this host refuses, one line each, such as a congestion control that its kernel lacks. */
  async set(processes: Processes): Promise<string[]> {
    if (!/^[ESTUW] /m.test(savedSockets(this.#imagesDir))) return [];
    const run = this.begin();
    if ((await run.finish(processes)) !== 0)
      throw new GodwitError(
        "internal",
        `cannot set the options of its sockets: ${run.complaints.at(-1) ?? ""}`,
      );
    return run.complaints;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#run?.[Symbol.asyncDispose]();
  }
}
