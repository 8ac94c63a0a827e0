/** The agent's side of the pager: starts it, tells it what has arrived, and ends it. */

import { addAbortListener } from "node:events";
import { closeSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import {
  FILL_NOW,
  FILLING_FILE,
  type LateSegments,
  ROUND_ENDED,
  TAKE_SEGMENTS,
  writeLateSegments,
} from "./index-files.ts";
import { fieldsOfStat, isEnding, readText } from "../../shared/linux/proc.ts";
import { isAlive, processStat, signalExactly } from "../../shared/linux/process.ts";
import { receivePacket, sendPacket, shutdownSocket } from "../native/sockets.ts";
import { type SpawnedPager, spawnPager } from "./spare-pager.ts";

const READY_DEADLINE_MS = 30_000;

/**
 * Fills a restored container's memory on demand and in the background. A separate process (main.ts) does the
 * work. It outlives the agent, and ends by itself when all pages are in place.
 */
export class LazyPages implements Disposable {
  readonly #imagesDir: string;
  #pager: PagerProcess | undefined;
  #started = false;
  #closed = false;
  #isTold = true;
  #answered: Promise<Uint8Array> | undefined;
  readonly #died = new AbortController();

  readonly #takeSpare: () => SpawnedPager | undefined;

  constructor(imagesDir: string, takeSpare = (): SpawnedPager | undefined => undefined) {
    this.#takeSpare = takeSpare;
    this.#imagesDir = imagesDir;
  }

  /**
   * Starts the pager unless it is running. This must happen well before the dump is complete, because the
   * start takes longer than a blackout may.
   */
  begin(): PagerProcess {
    if (this.#pager !== undefined) return this.#pager;
    this.#pager = startPager(this.#imagesDir, this.#takeSpare());
    this.#pager.child.once("exit", (code) => {
      if (code !== 0)
        this.#died.abort(new GodwitError("internal", "the pager died before the container ran"));
    });
    return this.#pager;
  }

  /** Aborts when the pager ends without having done its work. */
  get died(): AbortSignal {
    return this.#died.signal;
  }

  /** Tells the pager, if it was started, that a round has ended and that its index can be read. */
  roundEnded(): void {
    if (this.#pager === undefined || !this.#isTold) return;
    const { ready, socket } = this.#pager;
    this.#isTold = false;
    const tell = (): void => {
      this.#isTold = true;
      if (!this.#started && !this.#closed) sendPacket(socket, Uint8Array.of(ROUND_ENDED));
    };
    ready.then(tell).catch(() => undefined); // `start` reports a pager that has failed
  }

  /**
   * Tells the pager that the dump is complete and CRIU is about to restore it.
   * @param pidFile File by which the agent finds the pager again after a restart.
   */
  async start(pidFile: string): Promise<void> {
    const { child, socket, ready } = this.begin();
    const timer = setTimeout(() => shutdownSocket(socket), READY_DEADLINE_MS);
    const answer = Buffer.from(await ready);
    clearTimeout(timer);
    if (answer.byteLength !== 4) throw new GodwitError("internal", "the pager did not start");
    const processes = [child.pid ?? 0, answer.readInt32LE()].map((pid) => ({
      pid,
      startTicks: processStat(pid)?.startTicks ?? 0,
    }));
    writeFileSync(`${this.#imagesDir}/${FILLING_FILE}`, "", { mode: 0o600 });
    writeFileSync(pidFile, JSON.stringify(processes), { mode: 0o600 });
    this.#started = true;
    sendPacket(socket, Uint8Array.of(1));
  }

  /** Resolves when all pages are in place. Call this while CRIU holds the processes that it has restored. */
  async fillNow(): Promise<void> {
    await this.#ask(FILL_NOW);
  }

  /** Resolves when the pager handles the page faults of these segments. CRIU must hold the processes meanwhile. */
  async handOver(late: LateSegments): Promise<void> {
    writeLateSegments(this.#imagesDir, late);
    await this.#ask(TAKE_SEGMENTS);
  }

  async #ask(request: number): Promise<void> {
    const { socket } = this.begin();
    this.died.throwIfAborted();
    // The holder of the pager's descriptors keeps the other end open after the pager's death.
    using _ = addAbortListener(this.died, () => shutdownSocket(socket));
    sendPacket(socket, Uint8Array.of(request));
    this.#answered = receivePacket(socket, 1);
    const [answer] = await this.#answered;
    if (answer !== request) throw new GodwitError("internal", "the pager died before the container ran");
  }

  /** Ends the pager if it was never needed. */
  [Symbol.dispose](): void {
    if (this.#pager === undefined) return;
    const { socket, ready } = this.#pager;
    this.#closed = true;
    // A pager that has not been started ends by itself when the other end of its socket is closed.
    if (!this.#started || this.#answered !== undefined) shutdownSocket(socket);
    void Promise.allSettled([ready, this.#answered]).then(() => closeSync(socket));
  }
}

interface PagerProcess extends SpawnedPager {
  readonly ready: Promise<Uint8Array>;
}

function startPager(imagesDir: string, spare: SpawnedPager | undefined): PagerProcess {
  if (spare !== undefined) sendPacket(spare.socket, Buffer.from(imagesDir));
  const { child, socket } = spare ?? spawnPager(imagesDir);
  const ready = receivePacket(socket, 4);
  ready.catch(() => undefined); // `start` awaits it
  return { child, socket, ready };
}

interface RecordedProcess {
  readonly pid: number;
  readonly startTicks: number;
}

/**
 * Returns the pager, and the process that keeps its descriptors open if it dies. Returns none when nothing
 * was ever filled.
 */
function recorded(pidFile: string): RecordedProcess[] {
  return orUndefined(() => JSON.parse(readFileSync(pidFile, "utf8")) as RecordedProcess[]) ?? [];
}

/**
 * Resolves when the pager has finished with the container's memory. Only then can the container be dumped
 * again.
 */
export async function filled(pidFile: string, signal: AbortSignal): Promise<void> {
  const [pager] = recorded(pidFile);
  if (pager === undefined) return;
  while (isAlive(pager.pid, pager.startTicks)) await delay(5, undefined, { signal });
}

/** Tells whether a pager has begun to fill memory from this dump and has not finished. */
export function isUnfinished(imagesDir: string): boolean {
  return statSync(`${imagesDir}/${FILLING_FILE}`, { throwIfNoEntry: false }) !== undefined;
}

/** Tells whether the pager has ended before all pages were in place, or is ending. Its "exit" event comes only later. */
export function hasDied(pidFile: string, imagesDir: string): boolean {
  const [pager] = recorded(pidFile);
  if (pager === undefined) return false;
  const { pid, startTicks } = pager;
  // Its main thread is a zombie while the others are still ending, and `isAlive` is true until they have.
  const fields = fieldsOfStat(readText(`/proc/${pid}/stat`));
  const isGone = fields[0] === "Z" || isEnding(fields) || !isAlive(pid, startTicks);
  return isGone && isUnfinished(imagesDir);
}

/** Forgets an unfinished pager, because the container is restored again with all of its memory at once. */
export function forgetFilling(imagesDir: string): void {
  rmSync(`${imagesDir}/${FILLING_FILE}`, { force: true });
}

/** Ends the pager of a container that is gone or has all of its memory. */
export function endFilling(pidFile: string): void {
  for (const { pid, startTicks } of recorded(pidFile)) signalExactly(pid, startTicks, "SIGKILL");
  rmSync(pidFile, { force: true });
}
