/** The entries of a tree as they were last sent, indexed so that no lookup has to scan all of them. Pure. */

import { parentPath, ROOT_PATH } from "./paths.ts";
import { checkSize, type EntryStamp, type LayerManifest } from "./stamp.ts";

/** Few inodes have more than one name, and a set for each would double the memory. */
type Names = string | Set<string>;

const isSpecial = ({ kind }: EntryStamp): boolean =>
  kind === "fifo" || kind === "character" || kind === "block";
const bytesOf = ({ kind, sizeBytes }: EntryStamp): number => (kind === "file" ? sizeBytes : 0);

export class SentEntries extends Map<string, EntryStamp> {
  /** Total length of the files. */
  sizeBytes = 0;
  /** Entries whose stamps are not settled, and special files, whose times change without an event. */
  readonly restless = new Set<string>();
  #pathBytes = 0;
  readonly #names = new Map<bigint, Names>();
  readonly #children = new Map<string, Set<string>>();

  constructor(entries: LayerManifest = new Map()) {
    super();
    for (const [path, stamp] of entries) this.set(path, stamp);
  }

  override set(path: string, stamp: EntryStamp): this {
    const old = this.get(path);
    // An entry of another kind replaces a folder with all that is in it.
    if (old?.kind === "directory" && stamp.kind !== "directory")
      for (const below of this.treeAt(path)) this.delete(below);
    else if (old !== undefined) this.#forget(path, old);
    checkSize(this.size, (this.#pathBytes += path.length));
    super.set(path, stamp);
    this.sizeBytes += bytesOf(stamp);
    if (!stamp.settled || isSpecial(stamp)) this.restless.add(path);
    if (stamp.kind !== "whiteout") {
      const names = this.#names.get(stamp.inode);
      this.#names.set(
        stamp.inode,
        names === undefined ? path : (typeof names === "string" ? new Set([names]) : names).add(path),
      );
    }
    if (path !== ROOT_PATH) {
      const parent = parentPath(path);
      this.#children.set(parent, (this.#children.get(parent) ?? new Set<string>()).add(path));
    }
    return this;
  }

  override delete(path: string): boolean {
    const old = this.get(path);
    if (old !== undefined) this.#forget(path, old);
    return super.delete(path);
  }

  get specials(): string[] {
    return [...this.restless].filter((path) => isSpecial(this.get(path) as EntryStamp));
  }

  #forget(path: string, stamp: EntryStamp): void {
    this.sizeBytes -= bytesOf(stamp);
    this.#pathBytes -= path.length;
    this.restless.delete(path);
    const names = this.#names.get(stamp.inode);
    if (typeof names === "object" ? names.delete(path) && names.size === 0 : names === path)
      this.#names.delete(stamp.inode);
    const siblings = this.#children.get(parentPath(path));
    if (siblings?.delete(path) === true && siblings.size === 0) this.#children.delete(parentPath(path));
  }

  /** Notes that an entry may have changed even if its stamp has not. */
  unsettle(path: string): void {
    const stamp = this.get(path);
    if (stamp?.settled === true) this.set(path, { ...stamp, settled: false });
  }

  namesOf(inode: bigint): string[] {
    const names = this.#names.get(inode) ?? [];
    return typeof names === "string" ? [names] : [...names];
  }

  /** Returns the path, if it is known, and all paths below it. */
  treeAt(path: string): string[] {
    const paths = this.has(path) ? [path] : [];
    for (const folder of paths) for (const child of this.#children.get(folder) ?? []) paths.push(child);
    return paths;
  }
}
