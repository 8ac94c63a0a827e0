/**
 * Copies one tree of files. While the container runs, it sends everything, or what has changed since an
 * earlier copy. While the container is frozen, it sends what has changed in the meantime.
 */

import { statSync } from "node:fs";

import type { Logger } from "pino";

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { compareLayers, withOtherNames } from "../../runtime/layer/compare.ts";
import { SentBlocks } from "../../runtime/layer/file-blocks.ts";
import { Changes, Journal } from "../../runtime/layer/journal.ts";
import { packLayer } from "../../runtime/layer/pack.ts";
import { encodePaths } from "../../runtime/layer/paths.ts";
import { type Rescanned, rescanLayer } from "../../runtime/layer/rescan.ts";
import { scanLayer } from "../../runtime/layer/scan.ts";
import { SentEntries } from "../../runtime/layer/sent-entries.ts";
import type { EntryStamp, LayerManifest } from "../../runtime/layer/stamp.ts";
import type { Writers } from "../../runtime/layer/writers.ts";
import { WrittenBlocks } from "../../runtime/layer/written-blocks.ts";
import { OpenInTree } from "./open-in-tree.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";

/** A tree of files that moves with a container: its writable layer, or one of its file systems in memory. */
export interface Tree {
  /** Name of the tree in the stream; "" is the writable layer. */
  readonly name: string;
  /** Folder on this host. */
  readonly folder: string;
  /** Path in the container, relative to its root; "" is the root itself. */
  readonly place: string;
  /** Whether it is a tmpfs, where a file can be mapped, written and unmapped without new timestamps. */
  readonly isInMemory?: boolean;
}

/** The entries and blocks that a copy of a tree has sent. */
export interface TreeState {
  readonly sent: LayerManifest;
  readonly blocks: SentBlocks;
  /** The files that were open at that time, some of which could change without new timestamps. */
  readonly open: OpenInTree | undefined;
}

/** Takes the paths that were deleted with `write`, and tars with `writePieces`. */
export interface TreeSink extends Pick<RecordWriter, "write" | "writePieces"> {
  /** The sink is done with a piece once it asks for the next, so the piece's buffer can be reused. */
  readonly copiesBodies?: boolean;
}

export interface TreeCopyOptions {
  /** The other end has this state of the tree already. */
  readonly base?: TreeState | undefined;
  /** Whether small files are sent in batches. */
  readonly makesBatches?: boolean;
  /** Logs each fallback to a slower way of finding changes. */
  readonly logger: Pick<Logger, "info">;
}

interface Pass {
  readonly isRunning: boolean;
  /** Undefined if the container has been frozen since the pass before. */
  readonly writers: Writers | undefined;
  readonly signal: AbortSignal;
}

/** Each pass takes the container's `Writers`, which must have been found just before it. */
export class TreeCopy implements Disposable {
  readonly #tree: Tree;
  readonly #writer: TreeSink;
  readonly #sent: SentEntries;
  readonly #blocks: SentBlocks;
  readonly #written: WrittenBlocks | undefined;
  readonly #logger: TreeCopyOptions["logger"];
  readonly #hasBase: boolean;
  readonly #makesBatches: boolean;
  #journal: Journal | undefined;
  /** The files that were open when the last pass began. */
  #open: OpenInTree | undefined;

  constructor(tree: Tree, writer: TreeSink, { base, logger, makesBatches = false }: TreeCopyOptions) {
    this.#tree = tree;
    this.#writer = writer;
    this.#logger = logger;
    this.#hasBase = base !== undefined;
    this.#makesBatches = makesBatches;
    this.#sent = new SentEntries(base?.sent);
    this.#blocks = base?.blocks.fork() ?? new SentBlocks();
    this.#open = base?.open;
    if (tree.isInMemory !== true)
      this.#written = new WrittenBlocks(tree.folder, (reason) =>
        this.#log("large files that change are hashed whole", reason),
      );
  }

  get name(): string {
    return this.#tree.name;
  }

  /** Returns the tree's state at the other end once everything has been sent. */
  get state(): TreeState {
    return { sent: this.#sent, blocks: this.#blocks, open: this.#open };
  }

  /** Total length of the files in the tree. */
  get sizeBytes(): number {
    return this.#sent.sizeBytes;
  }

  /** Sends the files while the container runs. Returns the number of bytes sent, as the other passes do. */
  async sendAll(writers: Writers, signal: AbortSignal): Promise<number> {
    try {
      this.#journal = await Journal.start(this.#tree.folder, this.#tree.isInMemory !== true);
    } catch (reason) {
      this.#log("no journal of changed files; each pass and the freeze scan all files", reason);
    }
    const pass = { isRunning: true, writers, signal };
    if (this.#hasBase) return await this.#sendChanged(pass, undefined);
    this.#open = this.#openNow(writers);
    return await this.#send("all", pass);
  }

  /** Sends what has changed while the container runs. */
  async catchUp(writers: Writers, signal: AbortSignal): Promise<number> {
    return await this.#sendChanged({ isRunning: true, writers, signal }, this.#changes());
  }

  /** Sends what has changed since the last pass, while the container is frozen. */
  async sendChange(writers: Writers, signal: AbortSignal): Promise<number> {
    return await this.#sendChanged({ isRunning: false, writers, signal }, this.#changes());
  }

  /**
   * Sends what others have changed since `sendChange`, while the container is still frozen.
   * @param isExpected whether changes are likely enough to scan the whole tree if there is no journal
   */
  async sendRest(isExpected: boolean, signal: AbortSignal): Promise<number> {
    const changes = this.#changes() ?? (isExpected ? undefined : new Changes());
    return await this.#sendChanged({ isRunning: false, writers: undefined, signal }, changes);
  }

  #changes(): Changes | undefined {
    const changes = this.#journal?.take();
    if (changes?.isComplete !== false) return changes;
    this.#log("scanning all files", "the journal of changed files has overflowed");
    return undefined;
  }

  async #sendChanged(pass: Pass, changes: Changes | undefined): Promise<number> {
    const { before, after, compared } = await this.#scan(pass, changes);
    const { changed, deleted } = compareLayers(before, after);
    // Delete a replaced folder's content now, because the entry that replaces it may vanish before it is sent.
    const replaced = changed.filter(
      (path) => before.get(path)?.kind === "directory" && after.get(path)?.kind !== "directory",
    );
    const gone = [...deleted, ...replaced];
    if (gone.length > 0) await this.#writer.write(RecordKind.LAYER_DELETIONS, encodePaths(gone), this.name);
    // Forget deleted files: a file that later gets the same name is another one, even if it has the same inode.
    for (const path of gone.flatMap((top) => this.#sent.treeAt(top))) {
      this.#sent.delete(path);
      this.#blocks.delete(path);
    }
    const paths = withOtherNames([...changed, ...compared.filter((path) => after.has(path))], after);
    if (paths.size === 0) return 0;
    // A file's first name is sent with its content, so it should be one that can be patched.
    const { first = [], later = [] } = Object.groupBy(paths, (path) => {
      const { inode, kind } = after.get(path) as EntryStamp;
      return kind === "directory" || this.#sent.get(path)?.inode === inode ? "first" : "later";
    });
    return await this.#send([...first, ...later], pass);
  }

  /**
   * Returns the part of the tree that may have changed, and the files in it that must be compared whatever their stamps
   * say: those that were unsteady when they were last read, or are now.
   */
  async #scan(
    { isRunning, signal, writers }: Pass,
    changes: Changes | undefined,
  ): Promise<Rescanned & { compared: string[] }> {
    const { folder, isInMemory } = this.#tree;
    const sent = this.#sent;
    const [earlier, open] = writers === undefined ? [] : [this.#open, (this.#open = this.#openNow(writers))];
    const compared = [earlier, open].flatMap((files) => files?.unsteadyIn(sent) ?? []);
    const hidden = isRunning ? undefined : open?.hiddenIn(sent);
    if (hidden !== undefined) this.#log("scanning all files", "a file is open whose name is not known");
    else if (changes !== undefined) {
      // CRIU changes the times of terminals when it reads and refills their queues.
      const suspects =
        open === undefined ? sent.specials : [...sent.restless, ...open.allIn(sent), ...compared];
      const { missed, ...part } = await rescanLayer(folder, sent, { changes, suspects }, signal);
      for (const path of missed) {
        sent.unsettle(path);
        this.#blocks.delete(path);
      }
      if (isRunning || missed.size === 0) return { ...part, compared };
      this.#log("scanning all files", "a file has gone without an entry in the journal");
    }
    const after = await scanLayer(folder, signal, sent);
    const doubted =
      isInMemory === true && open !== undefined
        ? [...sent.keys()].filter((path) => sent.get(path)?.kind === "file")
        : (hidden ?? []);
    const touched = [...(changes?.inodes ?? [])].flatMap((inode) => sent.namesOf(inode));
    return { before: sent, after, compared: [...compared, ...doubted, ...touched] };
  }

  async #send(paths: readonly string[] | "all", { isRunning, signal, writers }: Pass): Promise<number> {
    const { folder, isInMemory, name } = this.#tree;
    const isAlwaysCompared = isInMemory === true && this.#journal === undefined;
    const pack = packLayer(folder, paths, {
      signal,
      tolerateVanished: isRunning,
      sent: this.#sent,
      blocks: this.#blocks,
      written: this.#written,
      isCompared: (path, { inode }) => isAlwaysCompared || this.#open?.isUnsteady(path, inode) === true,
      lookedAtMs: writers?.lookedAtMs,
      makesBatches: this.#makesBatches && !isAlwaysCompared,
      lendsPieces: this.#writer.copiesBodies === true,
    });
    return await this.#writer.writePieces(RecordKind.LAYER, pack, name);
  }

  #openNow(writers: Writers): OpenInTree {
    return new OpenInTree(this.#tree, statSync(this.#tree.folder).dev, writers);
  }

  #log(message: string, reason: unknown): void {
    this.#logger.info(
      { folder: this.#tree.folder, reason: reason instanceof Error ? reason.message : reason },
      message,
    );
  }

  [Symbol.dispose](): void {
    attemptAllSync([() => this.#journal?.[Symbol.dispose](), () => this.#written?.[Symbol.dispose]()]);
  }
}
