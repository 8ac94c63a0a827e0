/**
 * Copies a container's files and its log: all of them while it runs, and what has changed since while it is frozen.
 */

import type { ContainerRecord } from "../../model/record.ts";
import type { ContainerRuntime } from "../../runtime/container/runtime.ts";
import type { Copied } from "./copied.ts";
import { sendLog } from "./log-copy.ts";
import type { RecordWriter } from "./record-writer.ts";
import { TreeCopy, type TreeState } from "./tree-copy.ts";
import { treesOf } from "./trees.ts";

export class FilesCopy {
  /** Bytes of files sent so far, before compression. */
  bytes = 0;
  readonly #runtime: ContainerRuntime;
  readonly #writer: RecordWriter;
  readonly #trees: readonly TreeCopy[];
  #logSent: number;

  /**
   * @param base what the other end has already
   * @param isBuiltUpon whether a later copy will build upon this one, and so need `states`
   */
  constructor(
    { record, runtime }: { readonly record: ContainerRecord; readonly runtime: ContainerRuntime },
    writer: RecordWriter,
    base: Pick<Copied, "trees" | "logOffset"> | undefined,
    isBuiltUpon: boolean,
  ) {
    this.#runtime = runtime;
    this.#writer = writer;
    this.#logSent = base?.logOffset ?? 0;
    this.#trees = treesOf(record.spec, runtime.paths).map(
      (tree) => new TreeCopy(tree, writer, base?.trees.get(tree.name), isBuiltUpon),
    );
  }

  async sendAll(signal: AbortSignal): Promise<void> {
    for (const tree of this.#trees) this.bytes += await tree.sendAll(() => this.#pids(), signal);
    await this.sendLog();
  }

  /** Sends changed files, but not the log. */
  async sendChange(signal: AbortSignal): Promise<void> {
    for (const tree of this.#trees) this.bytes += await tree.sendChange(this.#pids(), signal);
  }

  /** Sends what was written to the log since it was last sent. Returns which part of the log is kept. */
  async sendLog(): Promise<{ readonly startOffset: number; readonly endOffset: number }> {
    const range = await sendLog(this.#writer, this.#runtime.paths.log, this.#logSent);
    this.#logSent = range.endOffset;
    return range;
  }

  /** Returns the trees' states at the other end once everything has been sent, by the name of the tree. */
  get states(): Map<string, TreeState> {
    return new Map(this.#trees.map((tree) => [tree.name, tree.state]));
  }

  /** Total size of the files in the container. */
  get sizeBytes(): number {
    return this.#trees.reduce((sum, tree) => sum + tree.sizeBytes, 0);
  }

  #pids(): number[] {
    return [...this.#runtime.cgroup.processes()];
  }
}
