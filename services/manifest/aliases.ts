/** Follows YAML's aliases, and measures what they add up to. Pure. */

import { type Alias, type Document, isAlias, isCollection, isPair, isScalar, type Node, visit } from "yaml";

const TARGETS = new WeakMap<Document, Map<Alias, Node | undefined>>();

/** The library's own `resolve` walks through the whole document for each alias. */
export function targetOf(document: Document, alias: Alias): Node | undefined {
  return TARGETS.getOrInsertComputed(document, () => {
    const [anchors, targets] = [new Map<string, Node>(), new Map<Alias, Node | undefined>()];
    visit(document, {
      Node(_, node) {
        if (isAlias(node)) targets.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
    return targets;
  }).get(alias);
}

/** Each key and value counts as this many bytes besides its text. */
const BYTES_OF_A_VALUE = 64;

/** Returns the size that the document would have with all its aliases written out. It is infinite for a cycle. */
export function expandedBytes(document: Document): number {
  const sizes = new Map<unknown, number>();
  // An anchor stands before its aliases, so its size is known by then unless the alias is inside it.
  const sizeOf = (node: unknown): number => {
    if (isPair(node)) return sizeOf(node.key) + sizeOf(node.value);
    if (isAlias(node)) {
      const target = targetOf(document, node);
      return target === undefined ? 0 : (sizes.get(target) ?? Infinity);
    }
    let size = BYTES_OF_A_VALUE + (isScalar(node) ? (node.source?.length ?? 0) : 0);
    if (isCollection(node)) for (const item of node.items) size += sizeOf(item);
    if ((isCollection(node) || isScalar(node)) && node.anchor !== undefined) sizes.set(node, size);
    return size;
  };
  return sizeOf(document.contents);
}
