/** A tree is a YAML document without aliases and merge keys, whose values know where they come from. Pure. */

import type { Fault, Origin } from "./source.ts";

/**
 * A text keeps its spelling, so that the version 1.10 does not become 1.1; `flag` is set for a true or false without
 * quotes. Unknown aliases and invalid keys are left to the readers to report, because they are harmless in unread sections.
 */
export type Content =
  | { readonly kind: "null"; readonly unknownAlias?: string | undefined }
  | { readonly kind: "text"; readonly text: string; readonly flag?: boolean }
  | { readonly kind: "list"; readonly items: readonly Tree[] }
  | { readonly kind: "map"; readonly entries: ReadonlyMap<string, Tree>; readonly faults?: readonly Fault[] };

export type Tree = Content & {
  /** The value of a key has the key's position. */
  readonly origin: Origin;
  /** The value itself begins at this offset, which for an alias is at its anchor. */
  readonly start?: number;
  /** The end offset of the text that begins at `origin`. */
  readonly end?: number | undefined;
  /** The tags !reset and !override of compose files say how the value is merged. */
  readonly tag?: string | undefined;
};
export type Mapping = Tree & { readonly kind: "map" };

export const KIND_WORDS = { null: "nothing", text: "a text", list: "a list", map: "a mapping" };

export const isEmpty = (tree: Tree): boolean => tree.kind === "null" && tree.unknownAlias === undefined;
export const startOf = ({ origin, start }: Tree): number => start ?? origin.offset;

/** Returns the value of a key, unless it is null or was reset. */
export function childOf(tree: Tree | undefined, key: string): Tree | undefined {
  const child = tree?.kind === "map" ? tree.entries.get(key) : undefined;
  return child?.kind === "null" || child?.tag === "!reset" ? undefined : child;
}

export const entriesOf = (tree: Tree | undefined): [string, Tree][] =>
  tree?.kind === "map" ? [...tree.entries].filter(([, { tag }]) => tag !== "!reset") : [];

/** Many keys take a single value in place of a list. */
export const itemsOf = (tree: Tree | undefined): readonly Tree[] =>
  tree === undefined || tree.kind === "null" ? [] : tree.kind === "list" ? tree.items : [tree];

/** Turns a list of NAME=VALUE or NAME into the mapping that it stands for. Anything else stays as it is. */
export function asMapping(tree: Tree): Tree {
  if (tree.kind !== "list") return tree;
  const entries = new Map<string, Tree>();
  for (const item of tree.items) {
    if (item.kind !== "text") return tree;
    const [name = "", text] = item.text.split(/=(.*)/s);
    entries.set(name, text === undefined ? { kind: "null", origin: item.origin } : { ...item, text });
  }
  return { kind: "map", entries, origin: tree.origin, tag: tree.tag };
}
