/** Writes values in the form that files of services have, leaving out those that mean "not set". Pure. */

export type Plain =
  string | number | boolean | readonly Plain[] | { readonly [key: string]: Plain | undefined };
export type Fields = { readonly [key: string]: Plain | undefined };

/** Drops keys without a value; undefined means that none is left. */
export const compact = (fields: Fields): Fields | undefined => {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
};
export const unlessEmpty = (text: string): string | undefined => (text === "" ? undefined : text);
export const unlessNone = (list: readonly string[]): readonly string[] | undefined =>
  list.length === 0 ? undefined : list;
export const unlessZero = (value: number): number | undefined => (value === 0 ? undefined : value);

/** Formats a duration without rounding, in a form that a file accepts. */
export const durationText = (ms: number): string | undefined => {
  if (ms === 0) return undefined;
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  if (ms % 60_000 === 0) return `${ms / 60_000}m`;
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
};
export const sizeText = (bytes: number): string | undefined => {
  if (bytes === 0) return undefined;
  for (const [unit, factor] of [
    ["g", 2 ** 30],
    ["m", 2 ** 20],
    ["k", 2 ** 10],
  ] as const)
    if (bytes % factor === 0) return `${bytes / factor}${unit}`;
  return String(bytes);
};
