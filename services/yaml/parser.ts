/**
 * Makes trees of YAML files. The library's own way to follow aliases and merge keys loses the positions, and walks
 * through the whole document for each alias. Pure.
 */

import { isAlias, isMap, isScalar, isSeq, type ParsedNode, type YAMLMap } from "yaml";

import { documentsOf } from "./documents.ts";
import { type Fault, type Origin, quoted, type Source } from "./source.ts";
import { type Content, isEmpty, type Tree } from "./tree.ts";

/** Each key and value counts as this many bytes besides its text. */
const BYTES_OF_A_NODE = 64;
/** An alias shares its value, but a merge key copies entries. */
const MAX_MERGED_ENTRIES = 2 ** 17;

export interface ParsedDocument {
  readonly offset: number;
  /** The file's problems say why a document is not valid. */
  readonly isValid: boolean;
  /** An empty or invalid document has no tree. */
  readonly tree: Tree | undefined;
}

/** One parser reads all files that are applied together, so that its limits hold for their sum. */
export class TreeParser {
  /** The documents so far have this size when their aliases are written out. It is infinite after a cycle. */
  expandedBytes = 0;
  #mergedEntries = 0;
  readonly #anchors = new Map<string, { tree: Tree; bytes: number }>();
  readonly #isCompose: boolean;

  /** The dialects differ in details that affect the resulting specs, so unifying them would replace running containers. */
  constructor(dialect: "godwit" | "compose" = "godwit") {
    this.#isCompose = dialect === "compose";
  }

  *parse(file: Source): Generator<ParsedDocument> {
    for (const { contents, errors, range } of documentsOf(file)) {
      const [offset] = range;
      for (const { message, pos } of errors) file.report(pos[0], message);
      this.#anchors.clear();
      const tree = this.#treeOf(errors.length > 0 ? null : contents, { file, offset });
      if (this.#mergedEntries > MAX_MERGED_ENTRIES) {
        file.report(offset, `the merge keys of the files copy more than ${MAX_MERGED_ENTRIES} entries`);
        return yield { offset, isValid: false, tree: undefined };
      }
      yield { offset, isValid: errors.length === 0, tree: isEmpty(tree) ? undefined : tree };
    }
  }

  #treeOf(node: ParsedNode | null, outer: Origin): Tree {
    if (node === null) return { kind: "null", origin: outer };
    // The items of a list with the tag !!pairs or !!omap have no range.
    const [start, end] = node.range ?? [outer.offset, outer.offset];
    const position = { origin: { file: outer.file, offset: start }, start, end };
    if (isAlias(node)) {
      const named = this.#anchors.get(node.source);
      this.expandedBytes += named?.bytes ?? 0;
      return named?.tree ?? { kind: "null", unknownAlias: node.source, ...position };
    }
    const { anchor, tag } = node;
    const named = { tree: { kind: "null", unknownAlias: anchor, ...position } as Tree, bytes: Infinity };
    // An anchor is defined from the start of its value, but in compose files only from its end.
    if (anchor !== undefined && !this.#isCompose) this.#anchors.set(anchor, named);
    const before = this.expandedBytes;
    this.expandedBytes += BYTES_OF_A_NODE + (isScalar(node) ? node.source.length : 0);
    named.tree = { ...this.#contentOf(node, position.origin), ...position, tag };
    if (before < Infinity) named.bytes = this.expandedBytes - before;
    if (anchor !== undefined && this.#isCompose) this.#anchors.set(anchor, named);
    return named.tree;
  }

  #contentOf(node: ParsedNode, origin: Origin): Content {
    if (isMap(node)) return this.#mappingOf(node, origin);
    if (isSeq(node)) return { kind: "list", items: node.items.map((item) => this.#treeOf(item, origin)) };
    if (!isScalar(node) || node.value === null) return { kind: "null" };
    const { source, value } = node;
    if (typeof value !== "boolean") return { kind: "text", text: source };
    return { kind: "text", text: this.#isCompose ? String(value) : source, flag: value };
  }

  /** A mapping's own entry wins over a merged one. Among merged entries, the first wins. */
  #mappingOf({ anchor, items }: YAMLMap.Parsed, outer: Origin): Content {
    const [own, merged, faults] = [new Map<string, Tree>(), new Map<string, Tree>(), new Set<Fault>()];
    const merge = (given: Tree, offset: number): void => {
      for (const one of given.kind === "list" ? given.items : [given]) {
        this.#mergedEntries += 1 + (one.kind === "map" ? one.entries.size + (one.faults?.length ?? 0) : 0);
        if (this.#mergedEntries > MAX_MERGED_ENTRIES) return;
        const alias = one.kind === "null" ? one.unknownAlias : undefined;
        if (one.kind === "map") {
          for (const [name, tree] of one.entries) merged.getOrInsert(name, tree);
          for (const fault of one.faults ?? []) faults.add(fault);
        } else if (alias === undefined)
          faults.add({ offset, message: "<<: expected a mapping, such as *defaults" });
        else if (alias !== anchor)
          faults.add({ offset, message: `<<: expected a mapping, but *${alias} is not defined above` });
      }
    };
    for (const { key, value } of items) {
      const offset = key?.range?.[0] ?? outer.offset;
      const origin = { file: outer.file, offset };
      const [word, tree] = [this.#treeOf(key, origin), this.#treeOf(value, origin)];
      // The word "null" is a name like any other.
      const name = word.kind === "text" ? word.text : (isScalar(key) && key.source) || undefined;
      if (name === undefined) faults.add({ offset, message: "a key must be a word" });
      else if (name === "<<" && (this.#isCompose || (isScalar(key) && key.type === "PLAIN"))) {
        if (!this.#isCompose || !isEmpty(tree)) merge(tree, offset);
      } else if (own.has(name)) faults.add({ offset, message: `duplicate key ${quoted(name)}` });
      else own.set(name, { ...tree, origin, end: value?.range?.[1] });
    }
    // Merged entries come last, and in compose files first.
    const entries = new Map([...(this.#isCompose ? [] : own), ...merged, ...own]);
    return { kind: "map", entries, faults: [...faults] };
  }
}
