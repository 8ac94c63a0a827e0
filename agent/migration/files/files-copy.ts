/**
 * Copies a container's files: all of them while it runs, and what has changed since while it is frozen.
 */

import { existsSync } from "node:fs";

import type { Logger } from "pino";

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { findWriters, type KnownWriters, type Writers } from "../../runtime/layer/writers.ts";
import type { Copied } from "./copied.ts";
import { HeldRecords } from "./held-records.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";
import { type Tree, TreeCopy, type TreeState } from "./tree-copy.ts";

const MAX_PASSES = 4;
/** A pass that has sent less than this is the last: the next would find next to nothing. */
const LITTLE_BYTES = 1024 * 1024;

interface FilesMeans {
  readonly host: { readonly logger: Logger };
  readonly runtime: ContainerRuntime;
  readonly purpose: { readonly kind: "move" | "checkpoint" | "sleep" };
}

/** Dispose of it after the freeze, because that can take time. */
export class FilesCopy implements Disposable {
  /** Bytes of files sent so far, before compression. */
  bytes = 0;
  /** This is set when the container is frozen. */
  known: KnownWriters | undefined;
  readonly #runtime: ContainerRuntime;
  readonly #trees: readonly TreeCopy[];
  readonly #records: HeldRecords;
  #last: Promise<void> | undefined;

  /** @param base what the other end has already */
  constructor(
    { host: { logger }, purpose, runtime }: FilesMeans,
    trees: readonly Tree[],
    writer: RecordWriter,
    base: Pick<Copied, "trees"> | undefined,
  ) {
    this.#runtime = runtime;
    this.#records = new HeldRecords(writer);
    this.#trees = trees.map(
      (tree) =>
        new TreeCopy(tree, this.#records, {
          base: base?.trees.get(tree.name),
          logger,
          // Batches are not a part of the stored formats of checkpoints and sleepers.
          makesBatches: purpose.kind === "move",
        }),
    );
  }

  async sendAll(signal: AbortSignal): Promise<void> {
    const writers = await this.#writers();
    for (const tree of this.#trees) this.bytes += await tree.sendAll(writers, signal);
  }

  /**
   * Sends what the running container has written since `sendAll` began, in passes, as long as each is smaller than the
   * last. Copying memory can take minutes, and the changes of that time would otherwise be sent during the freeze.
   *
   * @param arrived resolves when the other end has stored what was sent
   */
  async catchUp(arrived: () => Promise<void>, signal: AbortSignal): Promise<void> {
    for (let pass = 0, before = Infinity; pass < MAX_PASSES; pass += 1) {
      let bytes = 0;
      const writers = await this.#writers();
      for (const tree of this.#trees) bytes += await tree.catchUp(writers, signal);
      this.bytes += bytes;
      await arrived();
      if (bytes < LITTLE_BYTES || bytes > before / 2) break;
      before = bytes;
    }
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
    if (this.#last === undefined) return await this.#sendFrozen(signal);
    await this.#last;
    // CRIU notes in this file that it has given an open file a new name.
    const hasLinked = existsSync(`${this.#runtime.paths.images}/remap-fpath.img`);
    for (const tree of this.#trees) this.bytes += await tree.sendRest(hasLinked, signal);
  }

  async #sendFrozen(signal: AbortSignal): Promise<void> {
    const writers = await this.#writers();
    for (const tree of this.#trees) this.bytes += await tree.sendChange(writers, signal);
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
    attemptAllSync([this.#records, ...this.#trees].map((part) => () => part[Symbol.dispose]()));
  }

  #writers(): Promise<Writers> {
    return findWriters(this.#runtime.cgroup.processes(), this.known);
  }
}
