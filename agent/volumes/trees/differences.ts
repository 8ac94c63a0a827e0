/** Keeps track of the paths at which two trees may differ, so that a comparison of them need not look at the others. Pure. */

/** Undefined stands for all paths. */
export type Paths = ReadonlySet<string> | undefined;

/** With more paths than this, a walk of both trees is about as fast. */
const MAX_PATHS = 20_000;

export class Differences<Tree> {
  /** The two directions of a pair share one set. */
  readonly #pairs = new Map<Tree, Map<Tree, Set<string>>>();

  between(one: Tree, other: Tree): Paths {
    return this.#pairs.get(one)?.get(other);
  }

  set(one: Tree, other: Tree, paths: Paths): void {
    const shared = paths === undefined ? undefined : new Set(paths);
    for (const [from, to] of [
      [one, other],
      [other, one],
    ] as const)
      if (shared === undefined) this.#pairs.get(from)?.delete(to);
      else this.#pairs.set(from, (this.#pairs.get(from) ?? new Map<Tree, Set<string>>()).set(to, shared));
  }

  edited(tree: Tree, paths: Paths): void {
    for (const [other, known] of this.#pairs.get(tree) ?? []) {
      for (const path of paths ?? []) known.add(path);
      if (paths === undefined || known.size > MAX_PATHS) this.set(tree, other, undefined);
    }
  }

  /** The copy has been made equal to the source. */
  copied(source: Tree, copy: Tree): void {
    this.forget(copy);
    for (const [other, paths] of this.#pairs.get(source) ?? []) this.set(copy, other, paths);
    this.set(source, copy, new Set());
  }

  forget(tree: Tree): void {
    this.edited(tree, undefined);
    this.#pairs.delete(tree);
  }
}
