/**
 * Logs when the agent's main loop was blocked for over a second, and what is known of the reason. It runs in
 * the thread that keeps the lease.
 */

import { readFileSync } from "node:fs";
import { Session } from "node:inspector";

import { messageOf } from "../../shared/error.ts";
import type { FenceLogger } from "./host-fence.ts";
import { NS_PER_MS } from "./messages.ts";

/** When the main loop has not ticked for this long, its stack is sampled. The stall is logged once it is over. */
const BLOCKED_MS = 1_000;
/** Minimum interval between stack samples: each stops the main thread for some milliseconds. */
const LOOK_AGAIN_MS = 10_000;
const STARVED_AGAIN_MS = 60_000;
const FRAMES = 6;

interface Frame {
  readonly functionName: string;
  readonly location: { readonly scriptId: string; readonly lineNumber: number };
}

/** Processor times of the main thread since the process began. */
export interface ThreadTimes {
  /** Time spent running on a CPU. */
  readonly ranMs: number;
  /** Time spent runnable, waiting for a CPU. */
  readonly waitedMs: number;
}

/** The main loop and its thread as seen from another thread; tests supply their own. */
export interface MainLoop {
  /** Tick counter; 0 means that the loop has not started. */
  readonly turns: () => number;
  readonly times: () => ThreadTimes;
  /** Resolves with what the main thread is doing, innermost call first. */
  readonly stack: () => Promise<string>;
}

export class MainLoopWatch {
  readonly #loop: MainLoop;
  readonly #logger: FenceLogger;
  #turned: { readonly turns: number; readonly atMs: number; readonly times: ThreadTimes } | undefined;
  #stack: Promise<string> | undefined;
  #stackMs = -Infinity;
  #starvedMs = -Infinity;

  constructor(loop: MainLoop, logger: FenceLogger) {
    this.#loop = loop;
    this.#logger = logger;
  }

  /** Checks the main loop. Call it several times a second. */
  look(nowMs: number): void {
    const turns = this.#loop.turns();
    if (turns === 0) return;
    const before = this.#turned;
    if (before !== undefined && turns === before.turns) {
      if (this.#stack !== undefined || nowMs - before.atMs < BLOCKED_MS) return;
      if (nowMs - this.#stackMs < LOOK_AGAIN_MS) return;
      this.#stackMs = nowMs;
      this.#stack = this.#loop.stack();
      return;
    }
    const times = this.#loop.times();
    this.#turned = { turns, atMs: nowMs, times };
    const stack = this.#stack;
    this.#stack = undefined;
    if (before === undefined || nowMs - before.atMs < BLOCKED_MS) return;
    void this.#tell(nowMs, nowMs - before.atMs, before.times, times, stack);
  }

  async #tell(
    nowMs: number,
    ms: number,
    before: ThreadTimes,
    after: ThreadTimes,
    stack: Promise<string> | undefined,
  ): Promise<void> {
    const ranMs = after.ranMs - before.ranMs;
    const withoutProcessorMs = after.waitedMs - before.waitedMs;
    const figures = {
      ms: Math.round(ms),
      ranMs: Math.round(ranMs),
      withoutProcessorMs: Math.round(withoutProcessorMs),
    };
    const wasBusy = ranMs >= BLOCKED_MS;
    if (!wasBusy && withoutProcessorMs > ms / 2) {
      if (nowMs - this.#starvedMs < STARVED_AGAIN_MS) return;
      this.#starvedMs = nowMs;
      this.#logger.warn(figures, "the agent got no CPU time; this is logged at most once a minute");
      return;
    }
    const doing = stack === undefined ? "unknown: the stack was read too recently" : await stack;
    this.#logger.warn(
      { ...figures, doing },
      wasBusy
        ? "the agent's main loop was blocked by computation; the host's lease is not affected"
        : "the agent's main loop waited for the kernel, such as for a disk; the host's lease is not affected",
    );
  }
}

/** Reads /proc; see "schedstat" in the kernel's sched-stats.rst. Returns zeros where the kernel does not count. */
export function mainThreadTimes(): ThreadTimes {
  try {
    const text = readFileSync(`/proc/self/task/${process.pid}/schedstat`, "utf8");
    const [ran = 0, waited = 0] = text.split(" ").map(Number);
    return { ranMs: ran / NS_PER_MS, waitedMs: waited / NS_PER_MS };
  } catch {
    return { ranMs: 0, waitedMs: 0 };
  }
}

/**
 * Returns the main thread's stack. It asks the debugger of this process, from another thread. While the main
 * thread is in a system call, the debugger answers only when that returns.
 */
export async function mainThreadStack(): Promise<string> {
  const session = new Session();
  const found = Promise.withResolvers<string>();
  const files = new Map<string, string>();
  try {
    session.connectToMainThread();
    session.on("Debugger.scriptParsed", ({ params }) => void files.set(params.scriptId, params.url));
    session.on("Debugger.paused", ({ params }) => {
      session.post("Debugger.resume");
      found.resolve(describeStack(params.callFrames, files));
    });
    session.post("Debugger.enable");
    session.post("Debugger.pause");
    return await found.promise;
  } catch (error) {
    return `unknown: ${messageOf(error)}`;
  } finally {
    session.disconnect();
  }
}

const describeStack = (frames: readonly Frame[], files: ReadonlyMap<string, string>): string =>
  frames
    .slice(0, FRAMES)
    .map(({ functionName, location }) => {
      const url = files.get(location.scriptId) ?? "";
      const place = url === "" ? "" : ` ${url.split("/").slice(-3).join("/")}:${location.lineNumber + 1}`;
      return `${functionName || "(anonymous)"}${place}`;
    })
    .join(" < ");
