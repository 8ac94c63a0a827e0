/** Measures a running container in the background for a forecast of its move. */

import { setTimeout as delay } from "node:timers/promises";

import type { ContainerRuntime } from "../../runtime/container/runtime.ts";
import { walkLayer } from "../../runtime/layer/scan.ts";
import { GodwitError } from "../../../proto/contract/error.ts";
import { clearBits, markedPages } from "../../memory/tracking/soft-dirty.ts";
import type { WriteTracking } from "../../memory/tracking/support.ts";
import type { MoveSubject } from "../../model/forecast.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { fairTurns } from "../../native/fair-turns.ts";
import { type Contents, contentsOf } from "./contents.ts";
import { MemorySample } from "./memory-sample.ts";

/** Milliseconds after which the sampled pages are read again, counted from when the sample was taken. */
const LOOKS_MS = [100, 300, 900];

export class SubjectSampler implements Disposable {
  readonly #abort = new AbortController();
  #sample: MemorySample | undefined;
  #filesystemBytes: number;
  #files = 0;
  readonly #tracking: WriteTracking["kind"];
  #markedPages = 0;
  #contents: Contents | undefined;
  /** Resolves after the first look, when there is enough to make a forecast from. */
  readonly first: Promise<void>;
  /**
   * Resolves after all looks. Rejects with the reason why the container cannot be measured, `cancelled` when
   * disposed.
   */
  readonly done: Promise<void>;

  /** @param volumeBytes what has to be sent of the container's volumes */
  constructor(runtime: ContainerRuntime, { kind }: WriteTracking, volumeBytes: number, signal?: AbortSignal) {
    this.#tracking = kind;
    this.#filesystemBytes = volumeBytes;
    const first = Promise.withResolvers<void>();
    this.first = first.promise;
    this.done = this.#run(
      runtime,
      AbortSignal.any([...(signal === undefined ? [] : [signal]), this.#abort.signal]),
      first.resolve,
    );
    this.done.catch(() => undefined); // callers that need the result await it themselves
    void this.done.then(first.resolve, first.reject);
    this.first.catch(() => undefined);
  }

  async #run(runtime: ContainerRuntime, signal: AbortSignal, looked: () => void): Promise<void> {
    this.#contents = contentsOf(runtime.cgroup.processes(), runtime.watchedPaths.count);
    const sample = await MemorySample.take(runtime.cgroup.processes(), signal);
    this.#sample = sample;
    const marked = this.#tracking === "soft-dirty" ? runtime.cgroup.processes() : [];
    signal.throwIfAborted();
    for (const pid of marked) clearBits(pid);
    const takenAtMs = performance.now();
    for await (const { heldBytes } of walkLayer(Buffer.from(runtime.paths.upper), signal)) {
      this.#filesystemBytes += heldBytes;
      this.#files += 1;
    }
    for (const lookMs of LOOKS_MS) {
      await delay(Math.max(0, takenAtMs + lookMs - performance.now()), undefined, { signal });
      await sample.look(signal);
      this.#markedPages = await markedPages(marked, fairTurns(signal));
      looked();
    }
  }

  /** Returns the measurements so far; undefined before the sample has been taken. */
  subject(): MoveSubject | undefined {
    if (this.#sample === undefined) return undefined;
    const { memoryPages, sharedPages, processes, dirty, compressedShare } = this.#sample;
    return {
      memoryPages,
      sharedPages,
      processes,
      dirty,
      compressedShare,
      filesystemBytes: this.#filesystemBytes,
      files: this.#files,
      comparedBytes:
        (this.#tracking === "compare" ? memoryPages - sharedPages : this.#markedPages) * PAGE_BYTES,
      ...this.#contents,
    };
  }

  [Symbol.dispose](): void {
    this.#abort.abort(new GodwitError("cancelled", "the measurement was cancelled"));
  }
}
