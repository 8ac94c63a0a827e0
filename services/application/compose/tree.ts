/** Parses compose files to trees without anchors, whose values know where they come from. Pure. */

import { isAlias, isMap, isScalar, isSeq, type Node, type YAMLMap } from "yaml";

import { blameOddCharacters } from "../../manifest/likely-cause.ts";
import { documentsOf } from "../../manifest/service.ts";
import { findingsOf } from "../findings.ts";
import { BYTES_OF_A_VALUE, type ComposeFile, type Origin, placeOf, quoted, type Report } from "./report.ts";

export type Entries = ReadonlyMap<string, Tree>;
type Content =
  | { readonly kind: "null" }
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "list"; readonly items: readonly Tree[] }
  | { readonly kind: "map"; readonly entries: Entries };

export type Tree = Content & {
  /** The value of a key has the key's position. */
  readonly origin: Origin;
  /** The tags !reset and !override say how the value is merged. */
  readonly tag?: string | undefined;
};

/** Aliases can nest values more deeply than the text does. */
const MAX_LEVELS = 64;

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

/** Copies a tree with other texts. Values that aliases share are copied each time, so this counts them. */
export function mapTexts(
  tree: Tree,
  report: Report,
  change: (text: string, at: Origin) => string,
  level = 0,
): Tree {
  const place = placeOf(tree.origin);
  if (level > MAX_LEVELS) report.stop(place, `nested more than ${MAX_LEVELS} levels deep`);
  report.spend(place, BYTES_OF_A_VALUE + (tree.kind === "text" ? tree.text.length : 0));
  const inner = (one: Tree): Tree => mapTexts(one, report, change, level + 1);
  if (tree.kind === "text") return { ...tree, text: change(tree.text, tree.origin) };
  if (tree.kind === "list") return { ...tree, items: tree.items.map(inner) };
  if (tree.kind === "null") return tree;
  for (const key of tree.entries.keys()) report.spend(place, key.length);
  return { ...tree, entries: new Map(Array.from(tree.entries, ([key, one]) => [key, inner(one)])) };
}

function treeOf(root: Node, file: ComposeFile, report: Report): Tree {
  // The library's own lookup of an alias goes through the whole document.
  const anchors = new Map<string, Tree>();
  const originOf = (node: unknown, otherwise: Origin): Origin => {
    const offset = (node as Node | null)?.range?.[0];
    return offset === undefined ? otherwise : { file, offset };
  };

  function mapping(map: YAMLMap, outer: Origin): Entries {
    const own = new Map<string, Tree>();
    const merged = new Map<string, Tree>();
    for (const { key, value } of map.items) {
      const origin = originOf(key, outer);
      const [name, tree] = [convert(key, origin), convert(value, origin)];
      if (name.kind !== "text") report.mistake(origin, "a key must be a word");
      else if (own.has(name.text)) report.mistake(origin, `duplicate key ${quoted(name.text)}`);
      else if (name.text !== "<<") own.set(name.text, { ...tree, origin });
      else
        for (const part of itemsOf(tree)) {
          if (part.kind !== "map") report.mistake(origin, "<<: expected a mapping, such as *defaults");
          else report.spend(placeOf(origin), part.entries.size * BYTES_OF_A_VALUE);
          for (const [one, its] of part.kind === "map" ? part.entries : [])
            if (!merged.has(one)) merged.set(one, its);
        }
    }
    return new Map([...merged, ...own]);
  }

  function contentOf(node: unknown, origin: Origin): Content {
    if (isMap(node)) return { kind: "map", entries: mapping(node, origin) };
    if (isSeq(node)) return { kind: "list", items: node.items.map((item) => convert(item, origin)) };
    if (!isScalar(node) || node.value === null) return { kind: "null" };
    // Numbers keep their spelling, so that the version 1.10 does not become 1.1.
    const { source = "", value } = node;
    return {
      kind: "text",
      text: typeof value === "string" || typeof value === "boolean" ? String(value) : source,
    };
  }

  function convert(node: unknown, outer: Origin): Tree {
    const origin = originOf(node, outer);
    if (isAlias(node)) {
      const named = anchors.get(node.source);
      if (named === undefined) report.mistake(origin, `*${node.source} is not defined above`);
      return named ?? { kind: "null", origin };
    }
    const { anchor, tag } = (node ?? {}) as Partial<YAMLMap>;
    const tree = { ...contentOf(node, origin), origin, tag };
    if (anchor !== undefined) anchors.set(anchor, tree);
    return tree;
  }

  return convert(root, { file, offset: 0 });
}

/** Returns a tree for each document that is not empty, and none if the file is not valid YAML. */
export function parseTrees(file: ComposeFile, report: Report): Tree[] {
  const { source } = file;
  const documents = [...documentsOf(source)];
  for (const { message, pos } of documents.flatMap(({ errors }) => errors)) source.report(pos[0], message);
  if (source.problems.length === 0)
    return documents
      .flatMap(({ contents }) => (contents === null ? [] : treeOf(contents, file, report)))
      .filter(({ kind }) => kind !== "null");
  report.hasInvalidYaml = true;
  blameOddCharacters(source);
  for (const finding of findingsOf(source)) report.mistakes.push(finding);
  return [];
}
