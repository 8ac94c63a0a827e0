/** Client of the process that creates userfaultfds inside others (main.ts). */

import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { GodwitError } from "../../../shared/error.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import type { SegmentMapping } from "../segments.ts";

const PROGRAM = fileURLToPath(new URL("main.ts", import.meta.url));
const ANSWER_DEADLINE_MS = 10_000;
/** An idle tracer is kept this long for the next move of a drain: starting one takes as much CPU as a small move. */
const IDLE_MS = 2_000;
/** A move waits this long for the shared tracer, which may hang on a process of another container. */
const TURN_WITHIN_MS = 500;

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

  get hasEnded(): boolean {
    return this.#ended;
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

const turns = new ConcurrencyLimit(1);
const users = new Set<Tracer>();
let shared: TracerProcess | undefined;
let idling: NodeJS.Timeout | undefined;

const sharedProcess = (): TracerProcess =>
  shared?.hasEnded === false ? shared : (shared = new TracerProcess());

function endShared(): void {
  shared?.[Symbol.dispose]();
  shared = undefined;
}

/** Keeps a tracer process ready until it is disposed. All moves share one, as long as that answers soon and well. */
export class Tracer implements Disposable {
  #own: TracerProcess | undefined;

  constructor() {
    sharedProcess();
    users.add(this);
    clearTimeout(idling);
  }

  /**
   * Returns a userfaultfd for the process's memory, which the caller has to close. Ask for one at a time.
   * @param inodes segments of shared memory to register; see agent/c/segments/marks.c
   * @throws GodwitError with the reason why there is none.
   */
  async userfaultfdOf(pid: number, inodes: readonly number[] = []): Promise<Tracked> {
    using turn = this.#own
      ? undefined
      : await turns.take(AbortSignal.timeout(TURN_WITHIN_MS)).catch(() => undefined);
    if (!users.has(this)) throw new GodwitError("unavailable", "the tracer has ended");
    const tracer = turn === undefined ? (this.#own ??= new TracerProcess()) : sharedProcess();
    try {
      return await tracer.userfaultfdOf(pid, inodes);
    } catch (error) {
      // The tracer may still hold a thread or answer late, so it serves no other move, and ends with this one.
      if (shared === tracer) shared = undefined;
      this.#own = tracer;
      if (!users.has(this)) tracer[Symbol.dispose]();
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#own?.[Symbol.dispose]();
    if (users.delete(this) && users.size === 0) idling = setTimeout(endShared, IDLE_MS).unref();
  }
}
