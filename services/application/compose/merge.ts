/** Merges an override file, or a service that extends another, as the Compose specification says. Pure. */

import { asMapping, childOf, itemsOf, type Tree } from "../../yaml/tree.ts";

/** The keys at the top of a file whose entries describe containers. */
export const KINDS_OF_WORKLOADS = ["services", "jobs"];

/** These rules name keys of a service or a job. */
const REPLACED =
  /^(command|entrypoint|healthcheck\.test|ulimits\.[^.]+|(environment|build\.args|(deploy\.)?labels)\..+)$/s;
const LISTS_OR_MAPPINGS =
  /^(environment|build\.args|(deploy\.)?labels|annotations|sysctls|depends_on|networks)$/;
const TEXTS_OR_LISTS = /^(dns|dns_search|env_file|label_file|tmpfs)$/;

function longForm(tree: Tree, key: string): Tree {
  if (key === "build" && tree.kind === "text")
    return { kind: "map", entries: new Map([["context", tree]]), origin: tree.origin };
  return LISTS_OR_MAPPINGS.test(key) ? asMapping(tree) : tree;
}

function hasOtherDriver(base: Tree, over: Tree): boolean {
  const [before, after] = [base, over].map((tree) => childOf(tree, "driver"));
  return before?.kind === "text" && after?.kind === "text" && before.text !== after.text;
}

/**
 * Lists are only concatenated here. If entries have the same target or port, the list's reader keeps the last.
 * @param path The keys that lead to the two values.
 */
export function merged(base: Tree | undefined, over: Tree, path: readonly string[] = []): Tree {
  if (base === undefined || base.tag === "!reset" || over.tag === "!reset" || over.tag === "!override")
    return over;
  const key = KINDS_OF_WORKLOADS.includes(path[0] ?? "") ? path.slice(2).join(".") : "";
  if (REPLACED.test(key) || (key === "logging" && hasOtherDriver(base, over))) return over;
  if (over.kind === "null") return base;
  const [first, second] = [longForm(base, key), longForm(over, key)];
  if (first.kind === "map" && second.kind === "map") {
    const entries = new Map(first.entries);
    for (const [name, tree] of second.entries)
      entries.set(name, merged(entries.get(name), tree, [...path, name]));
    return { kind: "map", entries, origin: first.origin };
  }
  if (TEXTS_OR_LISTS.test(key) || (first.kind === "list" && second.kind === "list"))
    return { kind: "list", items: [...itemsOf(first), ...itemsOf(second)], origin: second.origin };
  return over;
}
