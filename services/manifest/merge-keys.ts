/** Follows YAML's merge keys ("<<: *defaults"). The entries keep their places in the file, for messages. Pure. */

import { type Document, isAlias, isMap, isScalar, isSeq, type Node, type Pair, type YAMLMap } from "yaml";

import { targetOf } from "./aliases.ts";
import type { Source } from "./source.ts";

export type Entry = Pair<Node, Node | null>;

const MAX_MERGED = 64;

const isMerge = ({ key }: Entry): boolean => isScalar(key) && key.value === "<<" && key.type === "PLAIN";
const nameOf = ({ key }: Entry): unknown => (isScalar(key) ? String(key.value) : key);

/** Returns the mapping's own entries, and those merged ones that it does not replace. The first merged one wins. */
export function entriesOf(source: Source, document: Document.Parsed, map: YAMLMap): Entry[] {
  const resolve = (node: unknown): unknown => (isAlias(node) ? targetOf(document, node) : node);
  const entries: Entry[] = [];
  const names = new Set<unknown>();
  // Each mapping is visited once, so neither a cycle nor a chain of doublings takes long.
  const visited = new Set<YAMLMap>();
  const visit = (one: YAMLMap): void => {
    visited.add(one);
    const items = one.items as Entry[];
    const fresh = items.filter((entry) => !isMerge(entry) && !names.has(nameOf(entry)));
    entries.push(...fresh);
    for (const entry of fresh) names.add(nameOf(entry));
    for (const { key, value } of items.filter(isMerge)) {
      const given = resolve(value);
      const parts = isSeq(given) ? given.items : [given];
      const report = (message: string): void => source.report(key.range?.[0] ?? 0, `<<: ${message}`);
      for (const part of parts) {
        if (visited.size >= MAX_MERGED || parts.length > MAX_MERGED)
          return report(`more than ${MAX_MERGED} mappings are merged`);
        const merged = resolve(part);
        if (!isMap(merged)) report("expected a mapping that this document has named, such as *defaults");
        else if (!visited.has(merged)) visit(merged);
      }
    }
  };
  visit(map);
  return entries;
}
