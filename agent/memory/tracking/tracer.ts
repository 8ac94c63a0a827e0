/** Client of the process that creates userfaultfds inside others (main.ts). */

import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { GodwitError } from "../../../shared/error.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import type { SegmentMapping } from "../segments.ts";

const PROGRAM = fileURLToPath(new URL("main.ts", import.meta.url));
const ANSWER_DEADLINE_MS = 10_000;
/** An idle tracer is kept this long for the next move of a drain: starting one takes as much CPU as a small move. */
const IDLE_MS = 2_000;

export interface Tracked {
  readonly descriptor: number;
  /** The mappings of shared segments that are registered with the userfaultfd. */
  readonly mappings: readonly SegmentMapping[];
}

export type TracerAnswer = { readonly pid: number } & (Tracked | { readonly error: string });

/** Starts the tracer process and passes requests to it. */
class TracerProcess implements Disposable {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (answer: TracerAnswer) => void>();
  #ended = false;
  #hasFailed = false;

  constructor() {
    this.#child = spawn(process.execPath, [PROGRAM], {
      stdio: ["pipe", "pipe", "inherit"],
      cwd: "/",
      // Ctrl-C in a terminal is meant for the agent alone.
      detached: true,
    });
    // An idle tracer must not keep the agent from exiting. During a request, its timer keeps the event loop alive.
    this.#child.unref();
    (this.#child.stdout as Socket | null)?.unref();
    const end = (): void => {
      this.#ended = true;
      for (const [pid, answer] of this.#waiting) answer({ pid, error: "the tracer has ended" });
    };
    this.#child.once("error", end);
    this.#child.once("exit", end);
    this.#child.stdin?.on("error", () => undefined); // the "exit" event reports this
    if (this.#child.stdout !== null) {
      createInterface({ input: this.#child.stdout }).on("line", (line) => {
        const answer = JSON.parse(line) as TracerAnswer;
        this.#waiting.get(answer.pid)?.(answer);
      });
    }
  }

  /** After a failure the tracer may still hold a thread or answer late, so it is not reused. */
  get isReusable(): boolean {
    return !this.#ended && !this.#hasFailed && this.#waiting.size === 0;
  }

  async userfaultfdOf(pid: number, inodes: readonly number[]): Promise<Tracked> {
    if (this.#ended) throw new GodwitError("unavailable", "the tracer has ended");
    let patience: NodeJS.Timeout | undefined;
    const answer = await new Promise<TracerAnswer>((resolve) => {
      this.#waiting.set(pid, resolve);
      patience = setTimeout(() => resolve({ pid, error: "the tracer does not answer" }), ANSWER_DEADLINE_MS);
      this.#child.stdin?.write(`${[pid, ...inodes].join(" ")}\n`);
    });
    clearTimeout(patience);
    this.#waiting.delete(pid);
    this.#hasFailed ||= "error" in answer;
    if ("error" in answer) throw new GodwitError("unavailable", answer.error);
    try {
      return {
        descriptor: takeDescriptor(this.#child.pid ?? 0, answer.descriptor),
        mappings: answer.mappings,
      };
    } finally {
      this.#child.stdin?.write("\n");
    }
  }

  [Symbol.dispose](): void {
    this.#child.stdin?.end();
  }
}

/** Idle tracer processes, and the timers that end them. */
const idle = new Map<TracerProcess, NodeJS.Timeout>();

function takeProcess(): TracerProcess {
  for (const [one, timer] of idle) {
    if (!one.isReusable) continue;
    idle.delete(one);
    clearTimeout(timer);
    return one;
  }
  return new TracerProcess();
}

/** Gives exclusive use of a tracer process until it is disposed. */
export class Tracer implements Disposable {
  #process: TracerProcess | undefined = takeProcess();

  /**
   * Returns a userfaultfd for the process's memory, which the caller has to close. Ask for one at a time.
   * @param inodes segments of shared memory to register; see agent/c/segments/marks.c
   * @throws GodwitError with the reason why there is none.
   */
  async userfaultfdOf(pid: number, inodes: readonly number[] = []): Promise<Tracked> {
    if (this.#process === undefined) throw new GodwitError("unavailable", "the tracer has ended");
    return await this.#process.userfaultfdOf(pid, inodes);
  }

  [Symbol.dispose](): void {
    const own = this.#process;
    this.#process = undefined;
    if (own?.isReusable !== true) return own?.[Symbol.dispose]();
    const end = (): void => {
      idle.delete(own);
      own[Symbol.dispose]();
    };
    idle.set(own, setTimeout(end, IDLE_MS).unref());
  }
}
