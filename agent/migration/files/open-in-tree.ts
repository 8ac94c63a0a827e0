/** Finds out which entries of a tree are the files that a container has open or mapped for writing. */

import { realpathSync } from "node:fs";

import { atPath } from "../../runtime/layer/paths.ts";
import { statEntry } from "../../runtime/layer/scan.ts";
import type { SentEntries } from "../../runtime/layer/sent-entries.ts";
import type { WritableFile, Writers } from "../../runtime/layer/writers.ts";
import type { Tree } from "./tree-copy.ts";

/**
 * A file is known by its inode number and by its path, because either can mislead. An overlayfs shows the image's number
 * for a file that was copied up, and a path may have been removed, or lead through a mount of the container's own.
 */
export class OpenInTree {
  readonly #tree: Tree;
  readonly #isComplete: boolean;
  /** The paths of these files are relative to the tree. */
  readonly #files: readonly WritableFile[];
  readonly #unsteady: readonly WritableFile[];
  readonly #unsteadyKeys: ReadonlySet<string | bigint>;

  /** @param device the device number of the tree's folder */
  constructor(tree: Tree, device: number, { files, isComplete }: Writers) {
    const prefix = tree.place === "" ? "" : `${tree.place}/`;
    const isInMemory = tree.isInMemory === true;
    this.#tree = tree;
    this.#isComplete = isComplete;
    this.#files = files.flatMap((file) => {
      const path = file.path.startsWith(prefix) ? file.path.slice(prefix.length) : "";
      if (file.dev === device || (file.isInOverlay && !isInMemory)) return { ...file, path };
      // With layers on several file systems, an overlayfs may show a device of its own for a file.
      return isInMemory ? [] : { ...file, path, ino: 0n };
    });
    this.#unsteady = this.#files.filter(({ isUnsteady }) => isUnsteady || isInMemory);
    this.#unsteadyKeys = new Set(this.#unsteady.flatMap(({ ino, path }) => [ino, path]));
  }

  /** Returns whether a file can change without new timestamps. On a tmpfs, any open file can, through mmap. */
  isUnsteady(path: string, inode: bigint): boolean {
    return this.#unsteadyKeys.has(path) || this.#unsteadyKeys.has(inode);
  }

  allIn(sent: SentEntries): string[] {
    return this.#files.flatMap((file) => pathsOf(file, sent));
  }

  unsteadyIn(sent: SentEntries): string[] {
    return this.#unsteady.flatMap((file) => pathsOf(file, sent));
  }

  /**
   * Returns undefined if all open files of a frozen container have been matched to entries. Otherwise the tree must be
   * scanned, and the result lists the candidates for the unmatched ones.
   */
  hiddenIn(sent: SentEntries): string[] | undefined {
    const root = realpathSync(this.#tree.folder, "buffer");
    const isRecognised = ({ ctimeMs, ino, path, size }: WritableFile): boolean => {
      if (sent.namesOf(ino).length > 0) return true;
      const stats = statEntry(atPath(root, path));
      return stats?.size === BigInt(size) && Math.floor(Number(stats.ctimeMs) / 1_000) * 1_000 === ctimeMs;
    };
    const sizes = new Set(
      this.#files.filter((file) => file.isInOverlay && !isRecognised(file)).map(({ size }) => size),
    );
    if (this.#isComplete && sizes.size === 0) return undefined;
    return [...sent].flatMap(([path, { kind, sizeBytes }]) =>
      kind === "file" && sizes.has(sizeBytes) ? path : [],
    );
  }
}

const pathsOf = ({ ino, path }: WritableFile, sent: SentEntries): string[] =>
  [path, ...sent.namesOf(ino)].filter((name) => sent.get(name)?.kind === "file");
