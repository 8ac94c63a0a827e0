/**
 * Finds the item that a user named. Calls that change something accept only an exact name or enough of an id,
 * so that a typo never affects another item. Calls that only read also accept a prefix that matches a single
 * item.
 */

import { GodwitError } from "../../shared/error.ts";
import { nearestWord } from "../../shared/text/suggest.ts";

/** Number of candidates that an error lists; the others are only counted. */
const LISTED = 8;
const SUGGESTED = 3;
/** Shortest accepted beginning of an id, in characters: too long to be typed by accident. */
const MIN_ID_LENGTH = 6;
/** Longest list in which similar names are searched for, because comparing each name takes time. */
const MAX_COMPARED = 2_000;
/** Longest part of the user's text that an error repeats, in characters. */
const MAX_REPEATED = 80;

/** An item with a name chosen by users, an id made by the cluster, or both. */
export interface Named {
  readonly id?: string;
  readonly name?: string;
}

export interface LookUpOptions {
  /** Also accepts the beginning of a name, and of an id however short. Only for calls that change nothing. */
  readonly byPrefix?: boolean;
}

/**
 * Returns the one item that `wanted` refers to. An exact name takes precedence over an exact id, and both
 * over the beginning of an id.
 * @param kind Kind of the items, for the message.
 * @param hint What to do, for the message, such as "see godwit ps".
 * @throws GodwitError `invalid` for an empty or ambiguous name; `not-found`, with a suggestion, when nothing
 * matches.
 */
export function lookUp<T extends Named>(
  items: readonly T[],
  wanted: string,
  kind: string,
  hint: string,
  { byPrefix = false }: LookUpOptions = {},
): T {
  if (wanted === "") throw new GodwitError("invalid", `the ${kind}'s name is empty; ${hint}`);
  const exact = items.find((item) => item.name === wanted);
  if (exact !== undefined) return exact;
  const begins = (text: string | undefined): boolean => text?.startsWith(wanted) === true;
  const identical = items.filter((item) => item.id === wanted);
  const takesIds = byPrefix || wanted.length >= MIN_ID_LENGTH;
  const found =
    identical.length > 0
      ? identical
      : items.filter((item) => (takesIds && begins(item.id)) || (byPrefix && begins(item.name)));
  const [only] = found;
  if (only === undefined) throw missing(items, wanted, kind, hint);
  if (found.length === 1) return only;
  const candidates = found.map(described).sort();
  const more = candidates.length > LISTED ? ` and ${candidates.length - LISTED} more` : "";
  throw new GodwitError(
    "invalid",
    `'${wanted.slice(0, MAX_REPEATED)}' matches more than one ${kind}: ${candidates.slice(0, LISTED).join(", ")}${more}; use ${identical.length > 0 ? "a" : "the full"} name`,
  );
}

const described = ({ id, name }: Named): string =>
  name === undefined ? (id ?? "") : id === undefined ? name : `${name} (${id})`;

function missing(items: readonly Named[], wanted: string, kind: string, hint: string): GodwitError {
  const near = nearMisses(items, wanted);
  const quoted = `'${wanted.slice(0, MAX_REPEATED)}'`;
  return new GodwitError(
    "not-found",
    near.length === 0
      ? `there is no ${kind} ${quoted}; ${hint}`
      : `no ${kind} ${quoted}; did you mean ${near}?`,
  );
}

/**
 * Suggests items for a text that matches none: those that begin with it, or else the one with the most
 * similar name.
 */
function nearMisses(items: readonly Named[], wanted: string): string {
  const labels = (some: readonly Named[]): string[] => some.map(({ id, name }) => name ?? id ?? "").sort();
  const begun = items.filter(
    ({ id, name }) => name?.startsWith(wanted) === true || id?.startsWith(wanted) === true,
  );
  const nearest = items.length > MAX_COMPARED ? undefined : nearestWord(wanted, labels(items));
  const near = begun.length > 0 ? labels(begun) : nearest === undefined ? [] : [nearest];
  return near
    .slice(0, SUGGESTED)
    .map((name) => `'${name}'`)
    .join(" or ");
}
