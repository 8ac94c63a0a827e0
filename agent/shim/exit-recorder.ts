/** Finds out how processes ended. */

import { isAlive, peekDeadChild, processStat, reapChild } from "../../shared/linux/process.ts";
import { type RecordedExit, UNKNOWN_EXIT_CODE } from "./protocol.ts";

/**
 * Number of reaped processes that are remembered, because a container's init may die before the agent has
 * named it.
 */
const REMEMBERED = 4096;

interface Reaped {
  readonly startTicks: number;
  readonly exit: RecordedExit;
}
interface Watched {
  readonly pid: number;
  readonly startTicks: number;
}

/**
 * Reaps the processes that are orphaned below this one, and reports how watched processes ended. Children
 * that libuv has started are left for libuv to reap.
 */
export class ExitRecorder {
  readonly #ownChildren: ReadonlySet<number>;
  readonly #onExit: (pid: number, exit: RecordedExit) => void;
  readonly #reaped = new Map<number, Reaped>();
  readonly #watched = new Map<number, Watched>();
  #again = false;

  /** @param ownChildren Pids that libuv reaps. Their owner keeps the set up to date. */
  constructor(ownChildren: ReadonlySet<number>, onExit: (pid: number, exit: RecordedExit) => void) {
    this.#ownChildren = ownChildren;
    this.#onExit = onExit;
  }

  /**
   * Reaps all processes that can be reaped. Call it at the start and at every SIGCHLD, which may stand for
   * several deaths.
   */
  reap(): void {
    for (;;) {
      const dead = peekDeadChild();
      if (dead === undefined) return;
      if (this.#ownChildren.has(dead.pid)) {
        // libuv reaps this child, in this turn of the event loop or the next. Until then, the kernel does not
        // report the dead children behind it.
        if (!this.#again) {
          this.#again = true;
          setImmediate(() => {
            this.#again = false;
            this.reap();
          });
        }
        return;
      }
      const startTicks = processStat(dead.pid)?.startTicks ?? 0;
      reapChild(dead.pid);
      const exit: RecordedExit = { code: dead.code, signal: dead.signal, atMs: Date.now() };
      this.#remember(dead.pid, { startTicks, exit });
      if (this.#watched.get(dead.pid)?.startTicks === startTicks) this.#tell(dead.pid, exit);
    }
  }

  /**
   * Reports the exit of this process when it ends, or at once if it has died already.
   * @param startTicks Undefined when the caller does not know them; any process with the pid is meant then.
   * @returns The start ticks of the watched process, or 0 when it is gone.
   */
  watch(pid: number, startTicks: number | undefined): number {
    this.reap();
    const stat = processStat(pid);
    const reaped = this.#reaped.get(pid);
    const alive = stat !== undefined && (startTicks === undefined || stat.startTicks === startTicks);
    if (alive) {
      this.#watched.set(pid, { pid, startTicks: stat.startTicks });
      return stat.startTicks;
    }
    const known = reaped !== undefined && (startTicks === undefined || reaped.startTicks === startTicks);
    this.#tell(pid, known ? reaped.exit : { code: UNKNOWN_EXIT_CODE, signal: 0, atMs: Date.now() });
    return known ? reaped.startTicks : (startTicks ?? 0);
  }

  forget(pid: number): void {
    this.#watched.delete(pid);
  }

  /**
   * Finds watched processes that died as children of another process: those taken over from an earlier shim,
   * and inits whose runc was still running.
   */
  sweep(): void {
    if (this.#watched.size === 0) return;
    this.reap();
    for (const { pid, startTicks } of this.#watched.values()) {
      if (isAlive(pid, startTicks)) continue;
      const stat = processStat(pid);
      const seen = stat?.startTicks === startTicks;
      if (seen && stat.parentPid === process.pid) continue; // `reap` takes it as soon as libuv permits
      this.#tell(pid, { ...(seen ? stat.exit : { code: UNKNOWN_EXIT_CODE, signal: 0 }), atMs: Date.now() });
    }
  }

  #tell(pid: number, exit: RecordedExit): void {
    this.#watched.delete(pid);
    this.#onExit(pid, exit);
  }

  #remember(pid: number, reaped: Reaped): void {
    this.#reaped.delete(pid); // moves it to the end of the map's order
    this.#reaped.set(pid, reaped);
    if (this.#reaped.size <= REMEMBERED) return;
    for (const oldest of this.#reaped.keys()) {
      this.#reaped.delete(oldest);
      break;
    }
  }
}
