/** Merges a service's `x-godwit`, which has the keys of Godwit's own files, over its compose settings. Pure. */

import { stringify } from "yaml";

import { MapReader } from "../../manifest/reader.ts";
import { TreeParser } from "../../yaml/parser.ts";
import { Source } from "../../yaml/source.ts";
import type { Fields } from "../../../proto/settings/plain.ts";
import type { Value } from "./section.ts";
import { entriesOf, type Tree } from "../../yaml/tree.ts";

/** `x-godwit` may not set these keys, because the compose reader has to create or pull what they name. */
const OF_COMPOSE = ["name", "replicas", "image", "configs", "secrets", "networks"];

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Mappings are merged and lists are joined, as for an override file. */
function over(base: unknown, tree: Tree, key: string): unknown {
  switch (tree.kind) {
    case "null":
      return undefined;
    case "text":
      return /^(true|false|0|-?[1-9]\d{0,14})$/.test(tree.text) ? JSON.parse(tree.text) : tree.text;
    case "list":
      return [
        ...(Array.isArray(base) && key !== "command" ? base : []),
        ...tree.items.map((item) => over(undefined, item, "")),
      ];
    case "map": {
      const own = new Map(isMapping(base) ? Object.entries(base) : []);
      for (const [name, inner] of entriesOf(tree)) own.set(name, over(own.get(name), inner, name));
      return Object.fromEntries(own);
    }
  }
}

/** Applies `x-godwit` to a spec. Container keys may stand at its top level or below `container`. */
export function extended<Spec extends { readonly name: string }>(
  spec: Spec,
  extension: Value,
  fieldsOf: (spec: Spec) => Fields,
  read: (map: MapReader, name: string) => Spec,
): Spec {
  if (extension.tree === undefined) return spec;
  if (extension.tree.kind !== "map") return extension.mistake("expected a mapping") ?? spec;
  const { container, name: _, ...others } = fieldsOf(spec);
  const [outer, inner] = [others, container ?? {}].map(
    (one) => new Map<string, unknown>(Object.entries(one)),
  );
  const entries = entriesOf(extension.tree).flatMap(([key, tree]) =>
    key === "container" && tree.kind === "map" ? entriesOf(tree) : [[key, tree] as const],
  );
  for (const [key, tree] of entries) {
    const fields = outer?.has(key) === true ? outer : inner;
    if (OF_COMPOSE.includes(key))
      extension.child(tree).mistake(`${key} belongs among the service's own keys`);
    else fields?.set(key, over(fields.get(key), tree, key));
  }
  const source = new Source("", stringify(outer?.set("container", inner), { aliasDuplicateObjects: false }));
  const [document] = new TreeParser().parse(source);
  const map = document?.tree?.kind === "map" ? new MapReader(document.tree) : undefined;
  const result = map && read(map, spec.name);
  map?.finish();
  for (const { message } of source.problems) extension.mistake(message);
  return result ?? spec;
}
