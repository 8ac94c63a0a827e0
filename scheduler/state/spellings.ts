/**
 * Finds a person's bindings, whichever case their address was written in. The log stores each spelling as it was given,
 * so one person can have several bindings.
 */

import { foldedSubject } from "../../proto/contract/rights.ts";

/** The stored subjects that have capitals, by their folded form. */
export type Spellings = Map<string, Set<string>>;

export const indexSpelling = (index: Spellings, subject: string, sign: 1 | -1): void => {
  const folded = foldedSubject(subject);
  if (folded === subject) return;
  const known = index.get(folded) ?? new Set();
  if (sign === 1) known.add(subject);
  else known.delete(subject);
  if (known.size === 0) index.delete(folded);
  else index.set(folded, known);
};
