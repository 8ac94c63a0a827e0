/** Measures a running container in the background for a forecast of its move. */

import { availableParallelism } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { clearBits, markedPages } from "../../memory/tracking/soft-dirty.ts";
import { type Amounts, type MoveSubject, sumOf } from "../../model/forecast.ts";
import { slowdownOf } from "../../model/move-costs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import { PARTS } from "../parts/all.ts";
import type { Subject } from "../parts/part.ts";
import { writtenBytesOf } from "../forecast/contents.ts";
import { MemorySample } from "../forecast/memory-sample.ts";
import type { Sampler } from "../copy/copy-job.ts";

/** Milliseconds after which the sampled pages are read again, counted from when the sample was taken. */
const LOOKS_MS = [100, 300, 900];
/** During a long first round, later looks tell whether the writes go to the same pages or to ever new ones. */
const LATER_LOOKS_MS = [2_700, 8_100, 24_300];

/** A round over this many pages (16 MiB) ends before the sample is first read again, so a small move does not wait for that. */
export const SMALL_PAGES = 4_096;

export class SubjectSampler implements Sampler {
  readonly beganAt = performance.now();
  readonly #abort = new AbortController();
  #sample: MemorySample | undefined;
  readonly #amounts: Amounts[] = [];
  #markedPages = 0;
  #slowdown = 1;
  #writtenBytesPerSecond = 0;
  #takenAtMs = 0;
  #isCopied = false;
  readonly first: Promise<void>;
  readonly done: Promise<void>;

  constructor(subject: Omit<Subject, "sample" | "signal">, signal?: AbortSignal) {
    const first = Promise.withResolvers<void>();
    this.first = first.promise;
    this.done = this.#run(
      subject,
      AbortSignal.any([...(signal === undefined ? [] : [signal]), this.#abort.signal]),
      first.resolve,
    );
    this.done.catch(() => undefined); // callers that need the result await it themselves
    void this.done.then(first.resolve, first.reject);
    this.first.catch(() => undefined);
  }

  async #run(
    subject: Omit<Subject, "sample" | "signal">,
    signal: AbortSignal,
    looked: () => void,
  ): Promise<void> {
    const { host, runtime } = subject;
    const containers = host.cgroups.container(CONTAINERS_CGROUP);
    const usedUsec = containers.cpuUsageUsec();
    const sample = await MemorySample.take(runtime.cgroup.processes(), signal);
    const marked = host.writeTracking.kind === "soft-dirty" ? runtime.cgroup.processes() : [];
    signal.throwIfAborted();
    for (const pid of marked) clearBits(pid);
    this.#takenAtMs = performance.now();
    const writtenBytes = writtenBytesOf(sample.pids);
    for (const part of Object.values(PARTS))
      this.#amounts.push(await part.estimate({ ...subject, sample, signal }));
    this.#sample = sample;
    if (sample.memoryPages <= SMALL_PAGES && marked.length === 0) looked();
    for (const lookMs of LOOKS_MS) {
      await this.#lookAfter(lookMs, signal);
      // Once the copy has begun, its rounds clear the soft-dirty bits, and the count would be too low.
      if (!this.#isCopied) this.#markedPages = await markedPages(marked, fairTurns(signal));
      const busyCores = (containers.cpuUsageUsec() - usedUsec) / 1000 / (performance.now() - this.beganAt);
      this.#slowdown = Math.max(this.#slowdown, slowdownOf(busyCores, availableParallelism()));
      const newBytes = Math.max(0, writtenBytesOf(sample.pids) - writtenBytes);
      this.#writtenBytesPerSecond = (1000 * newBytes) / (performance.now() - this.#takenAtMs);
      looked();
    }
  }

  async #lookAfter(lookMs: number, signal: AbortSignal): Promise<void> {
    await delay(Math.max(0, this.#takenAtMs + lookMs - performance.now()), undefined, { signal });
    await this.#sample?.look(signal);
  }

  async followCopy(): Promise<void> {
    this.#isCopied = true;
    await this.done;
    for (const lookMs of LATER_LOOKS_MS) await this.#lookAfter(lookMs, this.#abort.signal);
  }

  subject(): MoveSubject | undefined {
    if (this.#sample === undefined) return undefined;
    const { dirty, compressedShare } = this.#sample;
    return {
      ...sumOf([...this.#amounts, { comparedBytes: this.#markedPages * PAGE_BYTES }]),
      slowdown: this.#slowdown,
      writtenBytesPerSecond: this.#writtenBytesPerSecond,
      dirty,
      compressedShare,
    };
  }

  [Symbol.dispose](): void {
    this.#abort.abort(new GodwitError("cancelled", "the measurement was cancelled"));
  }
}
