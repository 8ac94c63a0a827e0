/**
 * Reads the parts of a container's files into the page cache that its last host had cached. That begins when it runs here,
 * because a volume's files get their inodes only in the blackout. agent/c/warm has the program and the list's format.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { toolsFolder } from "../../../shared/programs/installed.ts";
import type { ContainerCgroup } from "./cgroup.ts";
import { type ContainerPaths, volumeFolder } from "./paths.ts";

export const WARM_PROGRAM = `${toolsFolder()}/bin/godwit-warm`;
/** This is enough for two million runs of pages, or about half a million files. */
export const MAX_LIST_BYTES = 32 * 2 ** 20;
/** Timeout of the warming: by then, the container has read what it needs by itself. */
const READ_MS = 3_600_000;
/** How long to wait for a killed reader, which exits only when its pending disk I/O completes. */
const END_MS = 10_000;
/** Reading more than this fraction of the memory limit would evict the pages that were read first. */
const LIMIT_PART = 15 / 16;

/** The list refers to trees by their index here. The layer is last, because the move has just put it in the page cache. */
export const warmTreesOf = ({ volumes }: ContainerSpec, paths: ContainerPaths): string[] => [
  ...volumes.flatMap((mount, index) => (isVolume(mount) ? volumeFolder(paths, index) : [])),
  paths.upper,
];

export interface WarmingJob {
  readonly trees: readonly string[];
  readonly initPid: number;
  /** 0 means that the container has no memory limit. */
  readonly limitBytes: number;
  /** Memory still available to the host's containers. It includes their page cache, so warming uses at most half. */
  readonly hostBytes: number;
}

export class CacheWarming {
  /** The source's list, until it has been read. */
  list: Uint8Array | undefined;
  readonly #cgroup: ContainerCgroup;
  readonly #logger: Pick<Logger, "info" | "warn">;
  #job: WarmingJob | undefined;
  #reader: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;
  #pauses = 0;

  constructor(cgroup: ContainerCgroup, logger: Pick<Logger, "info" | "warn">) {
    this.#cgroup = cgroup;
    this.#logger = logger;
  }

  /** Reads the list in the background. Call this when the container's own memory is in place. */
  begin(job: WarmingJob): void {
    this.#job = job;
    this.#resume();
  }

  /** Keeps the reader out of the cgroup until the result is disposed. CRIU would take it for a process of the container. */
  async pause(): Promise<Disposable> {
    this.#pauses += 1;
    await this.#stop();
    const paused = new DisposableStack();
    paused.defer(() => {
      this.#pauses -= 1;
      this.#resume();
    });
    return paused;
  }

  /** Call this before unmounting the container's files, because the reader has them open. */
  async end(): Promise<void> {
    this.list = this.#job = undefined;
    await this.#stop();
  }

  async #stop(): Promise<void> {
    if (this.#reader === undefined) return;
    this.#reader.stop.abort();
    await Promise.race([this.#reader.ended, delay(END_MS, undefined, { ref: false })]);
  }

  #resume(): void {
    if (this.list === undefined || this.#job === undefined || this.#reader !== undefined) return;
    // A container that is still frozen after its dump is about to leave or to sleep.
    if (this.#pauses > 0 || this.#cgroup.isFrozen()) return;
    const stop = new AbortController();
    const ended = this.#read(this.#job, this.list, stop.signal).finally(() => (this.#reader = undefined));
    this.#reader = { stop, ended };
  }

  async #read(job: WarmingJob, input: Uint8Array, signal: AbortSignal): Promise<void> {
    const [cgroup, beganAt] = [this.#cgroup, performance.now()];
    let closed: Promise<unknown> | undefined;
    try {
      const ownBytes = (job.limitBytes || Infinity) * LIMIT_PART - cgroup.memoryBytes();
      const roomBytes = Math.max(0, Math.floor(Math.min(ownBytes, job.hostBytes / 2)));
      const words = ["read", `${roomBytes}`, ...cgroup.visitorProcsFiles(job.initPid), "--", ...job.trees];
      const { stdout } = await mustRun(WARM_PROGRAM, words, {
        ...{ input, signal, timeoutMs: READ_MS },
        onSpawn: (child) => {
          cgroup.visitorPid = child.pid;
          closed = new Promise((resolve) => child.once("close", resolve));
        },
      });
      const figures = { readBytes: Number(stdout), roomBytes, tookMs: performance.now() - beganAt };
      this.#logger.info(figures, "warmed the page cache");
    } catch (err) {
      if (!signal.aborted) this.#logger.warn({ err }, "could not warm the page cache");
    }
    if (!signal.aborted) this.list = undefined;
    await closed;
    cgroup.visitorPid = undefined;
  }
}
