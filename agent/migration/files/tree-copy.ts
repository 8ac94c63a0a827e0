/**
 * Copies one tree of files. While the container runs, it sends everything, or what has changed since an
 * earlier copy. While the container is frozen, it sends what has changed in the meantime.
 */

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { compareLayers, withOtherNames } from "../../runtime/layer/compare.ts";
import { SentBlocks } from "../../runtime/layer/file-blocks.ts";
import { findFilesBeingWritten, findSharedWritableFiles } from "../../runtime/layer/mappings.ts";
import { packLayer } from "../../runtime/layer/pack.ts";
import { encodePaths } from "../../runtime/layer/paths.ts";
import { scanLayer } from "../../runtime/layer/scan.ts";
import type { EntryStamp } from "../../runtime/layer/stamp.ts";
import type { RecordWriter } from "./record-writer.ts";

/** A tree of files that moves with a container: its writable layer, or one of its file systems in memory. */
export interface Tree {
  /** Name of the tree in the stream; "" is the writable layer. */
  readonly name: string;
  /** Folder on this host. */
  readonly folder: string;
  /** Path in the container, relative to its root; "" is the root itself. */
  readonly place: string;
  /** It is a tmpfs. There a file can be mapped, written and unmapped without any change of its times. */
  readonly isInMemory?: boolean;
}

/** The entries and blocks that a copy of a tree has sent. */
export interface TreeState {
  readonly sent: ReadonlyMap<string, EntryStamp>;
  readonly blocks: SentBlocks;
  /** Files that could change without their times then. */
  readonly mapped: ReadonlySet<string>;
}

/** Takes the paths that were deleted with `write`, and tars with `writePieces`. */
export type TreeSink = Pick<RecordWriter, "write" | "writePieces">;

export class TreeCopy {
  readonly #tree: Tree;
  readonly #writer: TreeSink;
  readonly #sent: Map<string, EntryStamp>;
  readonly #blocks: SentBlocks;
  /** Files that could change without their times when a pass began. */
  readonly #mapped = new Set<string>();
  #lookedAtMs: number | undefined;
  readonly #base: TreeState | undefined;
  readonly #isBuiltUpon: boolean;

  /**
   * @param base what the other end has of the tree already
   * @param isBuiltUpon whether a later copy will build upon this one, and so need `state`
   */
  constructor(tree: Tree, writer: TreeSink, base?: TreeState, isBuiltUpon = false) {
    this.#tree = tree;
    this.#writer = writer;
    this.#base = base;
    this.#sent = new Map(base?.sent);
    this.#blocks = base?.blocks.fork() ?? new SentBlocks();
    this.#isBuiltUpon = isBuiltUpon;
  }

  get name(): string {
    return this.#tree.name;
  }

  /** Returns the tree's state at the other end once everything has been sent. */
  get state(): TreeState {
    return { sent: this.#sent, blocks: this.#blocks, mapped: this.#mapped };
  }

  /** Total length of the files in the tree. */
  get sizeBytes(): number {
    return this.#sent
      .values()
      .reduce((sum, { kind, sizeBytes }) => sum + (kind === "file" ? sizeBytes : 0), 0);
  }

  /** Sends the files while the container runs. Returns the number of bytes sent. */
  async sendAll(pids: () => Iterable<number>, signal: AbortSignal): Promise<number> {
    if (this.#base !== undefined) return await this.catchUp(pids, signal);
    await this.#noteMapped(pids());
    const { folder, name } = this.#tree;
    const pack = packLayer(folder, "all", {
      signal,
      tolerateVanished: true,
      sent: this.#sent,
      blocks: this.#blocks,
      lookedAtMs: this.#lookedAtMs,
    });
    return await this.#writer.writePieces(RecordKind.LAYER, pack, name);
  }

  /** Sends what has changed while the container runs. Returns the number of bytes sent. */
  async catchUp(pids: () => Iterable<number>, signal: AbortSignal): Promise<number> {
    await this.#noteMapped(pids());
    return await this.#sendChanged(new Set([...(this.#base?.mapped ?? []), ...this.#mapped]), true, signal);
  }

  /**
   * Sends what has changed since the last pass, while the container is frozen. Returns the number of bytes sent.
   *
   * Files that were mapped shared and writable are always sent again, because their time stamps cannot be
   * trusted: when a page of such a mapping is dirty already, another write to it does not change the time
   * stamp. This holds while the file is mapped, and also if it was mapped when it was first sent and no
   * longer is.
   *
   * @param mapped the files that are mapped so now, from findSharedWritableFiles
   */
  async sendChange(mapped: readonly string[], signal: AbortSignal): Promise<number> {
    this.#lookedAtMs = undefined;
    this.#note(mapped);
    return await this.#sendChanged(this.#mapped, false, signal);
  }

  async #sendChanged(mapped: ReadonlySet<string>, isRunning: boolean, signal: AbortSignal): Promise<number> {
    const { folder, name } = this.#tree;
    const after = await scanLayer(folder, signal, this.#sent);
    const change = compareLayers(this.#sent, after);
    const written =
      this.#tree.isInMemory === true && !isRunning
        ? [...after].flatMap(([path, { kind, sizeBytes }]) => (kind === "file" && sizeBytes > 0 ? path : []))
        : [...mapped].filter((path) => after.has(path));
    const changed = withOtherNames([...change.changed, ...written], after);
    if (change.deleted.length > 0)
      await this.#writer.write(RecordKind.LAYER_DELETIONS, encodePaths(change.deleted), name);
    // Forget deleted files: a file that later gets the same name is another one, even if it has the same
    // inode.
    for (const path of this.#sent.keys())
      if (!after.has(path)) {
        this.#sent.delete(path);
        this.#blocks.delete(path);
      }
    if (changed.size === 0) return 0;
    const pack = packLayer(folder, changed, {
      signal,
      tolerateVanished: isRunning,
      sent: this.#sent,
      blocks: this.#blocks,
      lookedAtMs: this.#lookedAtMs,
      isBuiltUpon: this.#isBuiltUpon,
    });
    return await this.#writer.writePieces(RecordKind.LAYER, pack, name);
  }

  async #noteMapped(given: Iterable<number>): Promise<void> {
    const pids = [...given];
    this.#lookedAtMs = Date.now();
    this.#note(await findSharedWritableFiles(pids));
    if (this.#tree.isInMemory !== true) this.#note(await findFilesBeingWritten(pids));
  }

  #note(mapped: readonly string[]): void {
    const prefix = this.#tree.place === "" ? "" : `${this.#tree.place}/`;
    for (const path of mapped) if (path.startsWith(prefix)) this.#mapped.add(path.slice(prefix.length));
  }
}
