/** Describes a table of nftables, and finds the commands that turn one into another. Pure. */

export interface NamedSet {
  /** Such as "type ipv4_addr". */
  readonly declaration: string;
  /** In a map, each is "KEY : VALUE". */
  readonly elements: ReadonlySet<string>;
}

export interface Chain {
  /** The text after "type" in a base chain's declaration. It cannot change while the chain exists. */
  readonly hook?: string;
  readonly rules: readonly string[];
}

export interface Table {
  /** With its family, such as "ip filter". */
  readonly name: string;
  readonly sets: ReadonlyMap<string, NamedSet>;
  readonly chains: ReadonlyMap<string, Chain>;
  /** These policies of `ct timeout` cannot change while the table exists. */
  readonly timeouts?: ReadonlyMap<string, string>;
  /** Whether its dynamic sets outlast a replacement. A set, hook or timeout that changes then needs a new name. */
  readonly keepsCounts?: boolean;
}

export const setOf = (type: string, elements: Iterable<string>): NamedSet => ({
  declaration: `type ${type}`,
  elements: new Set(elements),
});

/** Writes values as an anonymous set. There must be at least one. */
export const oneOf = (values: readonly (string | number)[]): string => `{ ${values.join(", ")} }`;

/**
 * Returns rules that spread packets evenly over the actions, each of which has to end the chain. The same key gives
 * the same action on every host, for as long as the list stays the same.
 */
export const spread = (match: string, key: string, actions: readonly string[]): string[] =>
  actions.map((action, at) =>
    at === actions.length - 1
      ? `${match} ${action}`
      : `${match} jhash ${key} mod ${actions.length} seed 1 == ${at} ${action}`,
  );

/**
 * Returns an expression for one of the values, which is the one whose action `spread` would take. It needs a single
 * rule however many values there are. There must be at least one.
 */
export const chosenBy = (key: string, values: readonly string[]): string =>
  values.length === 1
    ? (values[0] ?? "")
    : `jhash ${key} mod ${values.length} seed 1 map ${oneOf(values.map((value, at) => `${at} : ${value}`))}`;

const NONE: ReadonlySet<string> = new Set();
const kindOf = ({ declaration }: NamedSet): string => (declaration.includes(" : ") ? "map" : "set");
const isSame = (a: Chain, b: Chain | undefined): boolean =>
  a.rules.length === b?.rules.length && a.rules.every((rule, at) => rule === b.rules[at]);

/** Returns the input for `nft -f`, which is one transaction. It is empty when the tables are equal. */
export function changesOf(before: Table, after: Table): string {
  const table = after.name;
  // The order matters: a chain or set must exist before anything refers to it, and be unused before it is deleted.
  const [declared, emptied, filled, deleted] = [[], [], [], []] as [string[], string[], string[], string[]];
  for (const [name, policy] of after.timeouts ?? [])
    if (!before.timeouts?.has(name)) declared.push(`add ct timeout ${table} ${name} { ${policy}; }`);
  for (const [name, chain] of before.chains) {
    if (!isSame(chain, after.chains.get(name))) emptied.push(`flush chain ${table} ${name}`);
    if (!after.chains.has(name)) deleted.push(`delete chain ${table} ${name}`);
  }
  for (const [name, set] of before.sets)
    if (!after.sets.has(name)) deleted.push(`delete ${kindOf(set)} ${table} ${name}`);
  for (const [name, set] of after.sets) {
    const old = before.sets.get(name)?.elements;
    if (old === undefined) declared.push(`add ${kindOf(set)} ${table} ${name} { ${set.declaration}; }`);
    const gone = [...(old ?? NONE).difference(set.elements)].map(
      (element) => element.split(" : ", 1)[0] ?? "",
    );
    const added = [...set.elements.difference(old ?? NONE)];
    if (gone.length > 0) emptied.push(`delete element ${table} ${name} ${oneOf(gone)}`);
    if (added.length > 0) filled.push(`add element ${table} ${name} ${oneOf(added)}`);
  }
  for (const [name, chain] of after.chains) {
    const old = before.chains.get(name);
    if (old === undefined)
      declared.push(`add chain ${table} ${name}${chain.hook ? ` { type ${chain.hook}; }` : ""}`);
    if (!isSame(chain, old)) for (const rule of chain.rules) filled.push(`add rule ${table} ${name} ${rule}`);
  }
  return [...declared, ...emptied, ...filled, ...deleted].map((line) => `${line}\n`).join("");
}

export const creationOf = (table: Table): string =>
  `add table ${table.name}\n${changesOf({ name: table.name, sets: new Map(), chains: new Map() }, table)}`;

/** Replaces a table whose content is unknown. Connections keep their NAT state, because this is one transaction. */
export function replacementOf(table: Table): string {
  const { keepsCounts, name, sets } = table;
  if (keepsCounts !== true) return `add table ${name}\ndelete table ${name}\n${creationOf(table)}`;
  const flushes = [...sets]
    .filter(([, { declaration }]) => !declaration.includes("dynamic"))
    .map(
      ([set, { declaration }]) => `add set ${name} ${set} { ${declaration}; }\nflush set ${name} ${set}\n`,
    );
  return `add table ${name}\nflush table ${name}\n${flushes.join("")}${creationOf(table)}`;
}
