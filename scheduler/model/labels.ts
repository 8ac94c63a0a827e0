/** Labels of containers and nodes, and the node attributes that constraints may refer to. Pure functions. */

import { type BUILTIN_ATTRIBUTES, OPERATOR, ZONE } from "../../proto/contract/node-labels.ts";
import type { Node } from "../../proto/gen/godwit/v1/log.ts";
import type { Constraint } from "../../proto/gen/godwit/v1/spec.ts";

/** Returns a label as "key=value", the form that is used as a key of maps and in messages. */
export const labelText = (key: string, value: string): string => `${key}=${value}`;

/** Names that OCI gives to architectures, by the names that Node.js gives them. */
const OCI_ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386", ppc64: "ppc64le" };
export const ociArchitecture = (arch: string): string => OCI_ARCHITECTURES[arch] ?? arch;

type Attribute = (name: string, node: Node) => string;
const BUILTIN: Readonly<Record<string, Attribute>> = {
  "node.name": (name) => name,
  arch: (_, { info }) => ociArchitecture(info?.arch ?? ""),
  kernel: (_, { info }) => info?.kernel ?? "",
  cgroup: (_, { info }) => info?.cgroupMode ?? "",
} satisfies Record<(typeof BUILTIN_ATTRIBUTES)[number], Attribute>;

const own = (labels: { readonly [key: string]: string } | undefined, key: string): string | undefined =>
  labels !== undefined && Object.hasOwn(labels, key) ? labels[key] : undefined;

/**
 * Returns a node's value for a key. Builtin attributes come first, then labels set by an operator, then
 * labels from the host's own configuration.
 */
export const attributeOf = (name: string, node: Node, key: string): string | undefined => {
  if (key === ZONE) return node.zone;
  if (key.startsWith(OPERATOR)) return own(node.labels, key.slice(OPERATOR.length));
  return Object.hasOwn(BUILTIN, key)
    ? BUILTIN[key]?.(name, node)
    : (own(node.labels, key) ?? own(node.info?.labels, key));
};

/** Whether the node satisfies the constraint. A node without the label satisfies every `!=` constraint on it. */
export const satisfies = (name: string, node: Node, { key, value, unequal }: Constraint): boolean => {
  const actual = attributeOf(name, node, key);
  const wanted = key === "arch" ? ociArchitecture(value) : value;
  const equal =
    actual !== undefined &&
    (wanted.endsWith("*") ? actual.startsWith(wanted.slice(0, -1)) : actual === wanted);
  return equal !== unequal;
};
