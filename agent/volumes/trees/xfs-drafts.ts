/**
 * Drafts are the trees of an XFS volume that are neither live nor snapshots. A tree is built as a draft and then
 * renamed, and is renamed to a draft again before it is deleted. So a crash never leaves a partial tree in place.
 *
 * Making a tree costs a clone of each file, but updating an old one costs only what differs. So the most recently
 * discarded drafts linger for a while, and are reused for new ones.
 */

import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";

import { unmountAndRemove } from "../../native/remove-tree.ts";
import { Differences } from "./differences.ts";

/** The target of a move needs this many at a time. */
const MAX_LINGERING = 2;
const NOTES = ["identity", "origins", "sources"] as const;

/** A tree keeps its id when it is renamed. */
export const idOf = (tree: string): bigint => lstatSync(tree, { bigint: true }).ino;

export class Drafts {
  /** Folder of the trees' metadata files. Their names begin with the inode number of the tree's top folder. */
  readonly notes: string;
  differences = new Differences<bigint>();
  /** For each mirror of the live files, the position in the file system's log up to which it has all changes. */
  readonly positions = new Map<bigint, string>();
  readonly #folder: string;
  #lingering: { readonly path: string; readonly sinceMs: number }[] = [];

  constructor(top: string) {
    this.#folder = `${top}/drafts`;
    this.notes = `${top}/notes`;
  }

  /** @param trees the paths of all other trees */
  async recover(trees: readonly string[]): Promise<void> {
    this.#lingering = [];
    this.differences = new Differences();
    this.positions.clear();
    for (const folder of [this.#folder, this.notes]) mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(this.#folder)) await unmountAndRemove(`${this.#folder}/${name}`);
    const inodes = new Set(trees.map((tree) => String(idOf(tree))));
    for (const name of readdirSync(this.notes))
      if (!inodes.has(name.split(".")[0] ?? "")) rmSync(`${this.notes}/${name}`);
  }

  noteOf(tree: string, kind: (typeof NOTES)[number]): string {
    return `${this.notes}/${idOf(tree)}.${kind}`;
  }

  makeEmpty(): string {
    const path = `${this.#folder}/${randomUUID()}`;
    mkdirSync(path, 0o755);
    this.forget(path);
    return path;
  }

  /** Returns a reused or new draft, whose content is arbitrary. */
  take(): string {
    return this.#lingering.pop()?.path ?? this.makeEmpty();
  }

  /** Turns a tree into a draft, and returns its new path. */
  takeBack(tree: string): string {
    const path = `${this.#folder}/${randomUUID()}`;
    renameSync(tree, path);
    return path;
  }

  linger(path: string): void {
    // `recover` may have deleted the draft, even while it was in use.
    if (existsSync(path)) this.#lingering.push({ path, sinceMs: performance.now() });
  }

  /** Deleting a tree takes time for each file, so this is never called in a freeze. */
  async deleteSurplus(): Promise<void> {
    for (const { path } of this.#lingering.splice(0, this.#lingering.length - MAX_LINGERING))
      await this.delete(path);
  }

  forget(tree: string): void {
    this.differences.forget(idOf(tree));
    this.positions.delete(idOf(tree));
  }

  async deleteLingering(olderThanMs: number): Promise<void> {
    const old = this.#lingering.filter(({ sinceMs }) => performance.now() - sinceMs >= olderThanMs);
    this.#lingering = this.#lingering.filter((one) => !old.includes(one));
    for (const { path } of old) await this.delete(path);
  }

  async delete(path: string): Promise<void> {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
    this.forget(path);
    for (const kind of NOTES) rmSync(this.noteOf(path, kind), { force: true });
    await unmountAndRemove(path);
  }
}
