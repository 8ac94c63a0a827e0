/** The settings of firewalld's zones, policies and services. Pure. */

export type Port = readonly [range: string, protocol: string];

/** firewalld leaves out empty lists, and has more keys than these. */
export interface Settings {
  readonly description?: string;
  readonly target?: string;
  readonly priority?: number;
  readonly forward?: boolean;
  readonly interfaces?: readonly string[];
  readonly sources?: readonly string[];
  readonly services?: readonly string[];
  readonly ports?: readonly Port[];
  readonly rules_str?: readonly string[];
  readonly ingress_zones?: readonly string[];
  readonly egress_zones?: readonly string[];
}
type Value = NonNullable<Settings[keyof Settings]>;

const entriesOf = (settings: Settings) => Object.entries(settings) as [string, Value][];

/** Encodes settings as busctl arguments of the D-Bus type a{sv}. */
export function wordsOf(settings: Settings): string[] {
  const entries = entriesOf(settings).map(([key, value]) => {
    if (typeof value === "string") return [key, "s", value];
    if (typeof value === "object")
      return [key, key === "ports" ? "a(ss)" : "as", value.length, ...value.flat()];
    return [key, typeof value === "number" ? "i" : "b", value];
  });
  return [entries.length, ...entries.flat()].map(String);
}

/** Compares the lists and switches, which are all that can be changed at runtime. */
export function areAlike(one: Settings, other: Settings): boolean {
  const itemsOf = (settings: Settings): Set<string> =>
    new Set(
      entriesOf(settings).flatMap(([key, value]) => {
        if (typeof value === "object") return value.map((item) => `${key} ${String(item)}`);
        return value === true ? key : [];
      }),
    );
  return itemsOf(one).symmetricDifference(itemsOf(other)).size === 0;
}
