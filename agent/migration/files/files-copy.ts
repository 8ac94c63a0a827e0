/**
 * Copies a container's files: all of them while it runs, and what has changed since while it is frozen.
 */

import { existsSync } from "node:fs";

import type { ContainerRecord } from "../../model/record.ts";
import type { ContainerRuntime } from "../../runtime/container/runtime.ts";
import { findSharedWritableFiles } from "../../runtime/layer/mappings.ts";
import type { Copied } from "./copied.ts";
import { HeldRecords } from "./held-records.ts";
import type { RecordWriter } from "./record-writer.ts";
import { TreeCopy, type TreeState } from "./tree-copy.ts";
import { treesOf } from "./trees.ts";

/** Changes of a shorter time than this are left for the freeze. */
const WORTH_A_PASS_MS = 1_000;
const MOST_PASSES = 4;
/** A pass that has sent less than this is the last: the next would find next to nothing. */
const LITTLE_BYTES = 1024 * 1024;

/** Dispose of it after the freeze, because that can take time. */
export class FilesCopy implements Disposable {
  /** Bytes of files sent so far, before compression. */
  bytes = 0;
  readonly #runtime: ContainerRuntime;
  readonly #trees: readonly TreeCopy[];
  readonly #records: HeldRecords;
  #last: Promise<void> | undefined;
  #firstPassAt = 0;

  /**
   * @param base what the other end has already
   * @param isBuiltUpon whether a later copy will build upon this one, and so need `states`
   */
  constructor(
    { record, runtime }: { readonly record: ContainerRecord; readonly runtime: ContainerRuntime },
    writer: RecordWriter,
    base: Pick<Copied, "trees"> | undefined,
    isBuiltUpon: boolean,
  ) {
    this.#runtime = runtime;
    this.#records = new HeldRecords(writer);
    this.#trees = treesOf(record.spec, runtime.paths).map(
      (tree) => new TreeCopy(tree, this.#records, base?.trees.get(tree.name), isBuiltUpon),
    );
  }

  async sendAll(signal: AbortSignal): Promise<void> {
    this.#firstPassAt = performance.now();
    for (const tree of this.#trees) this.bytes += await tree.sendAll(() => this.#pids(), signal);
  }

  /**
   * Sends what the running container has written since `sendAll` began, for as long as that becomes less. Copying
   * its memory can take minutes, and all that would otherwise be sent during the freeze.
   *
   * @param arrived resolves when the other end has stored what was sent
   * @returns whether it has made a pass
   */
  async catchUp(arrived: () => Promise<void>, signal: AbortSignal): Promise<boolean> {
    if (performance.now() - this.#firstPassAt < WORTH_A_PASS_MS) return false;
    for (let pass = 0, before = Infinity; pass < MOST_PASSES; pass += 1) {
      let bytes = 0;
      for (const tree of this.#trees) bytes += await tree.catchUp(() => this.#pids(), signal);
      this.bytes += bytes;
      await arrived();
      if (bytes < LITTLE_BYTES || bytes > before / 2) break;
      before = bytes;
    }
    return true;
  }

  /**
   * Begins to find and read the last changes, without touching the stream. All threads of the container must have
   * stopped. Returns the function that sends the changes; nothing else may write to the stream while it runs.
   */
  beginLast(signal: AbortSignal): () => Promise<void> {
    this.#records.hold();
    const last = (this.#last = this.#sendFrozen(signal));
    last.catch(() => undefined); // awaited below, unless something else fails first
    return async () => {
      await this.#records.release();
      await last;
    };
  }

  /** Sends the files that have changed when CRIU has ended. After `beginLast`, only CRIU changes any. */
  async sendChange(signal: AbortSignal): Promise<void> {
    await this.#records.release();
    await this.#last;
    // CRIU notes in this file that it has given an open file a new name.
    if (this.#last === undefined || existsSync(`${this.#runtime.paths.images}/remap-fpath.img`))
      await this.#sendFrozen(signal);
  }

  async #sendFrozen(signal: AbortSignal): Promise<void> {
    const mapped = await findSharedWritableFiles(this.#pids());
    for (const tree of this.#trees) this.bytes += await tree.sendChange(mapped, signal);
  }

  /** Returns the trees' states at the other end once everything has been sent, by the name of the tree. */
  get states(): Map<string, TreeState> {
    return new Map(this.#trees.map((tree) => [tree.name, tree.state]));
  }

  /** Total size of the files in the container. */
  get sizeBytes(): number {
    return this.#trees.reduce((sum, tree) => sum + tree.sizeBytes, 0);
  }

  [Symbol.dispose](): void {
    this.#records[Symbol.dispose]();
  }

  #pids(): number[] {
    return [...this.#runtime.cgroup.processes()];
  }
}
