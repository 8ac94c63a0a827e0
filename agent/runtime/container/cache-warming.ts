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
/** By then the container has read for itself what it needs. */
const READ_MS = 3_600_000;
/** A killed reader ends only when the disk has answered it. */
const END_MS = 10_000;
/** Pages beyond this part of the memory limit would soon push out the first ones. */
const LIMIT_PART = 15 / 16;

/** A list names trees by their places here. The layer is last, because the move has just written it into the cache. */
export const warmTreesOf = ({ volumes }: ContainerSpec, paths: ContainerPaths): string[] => [
  ...volumes.flatMap((mount, index) => (isVolume(mount) ? volumeFolder(paths, index) : [])),
  paths.upper,
];

export interface WarmingJob {
  readonly trees: readonly string[];
  readonly initPid: number;
  /** 0 means that the container has no memory limit. */
  readonly limitBytes: number;
  /** The memory that the host's containers could still take. It includes their caches, so half is left alone. */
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

  /** The reader has files open, so this comes before they are unmounted. */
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
