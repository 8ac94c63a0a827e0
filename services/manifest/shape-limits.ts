/** Limits how deeply nested and how wide a YAML document may be, before objects are built from it. Pure. */

import type { CST } from "yaml";
import { LONGEST_LIST } from "../../proto/contract/limits.ts";

/** Deepest allowed nesting. A service needs five levels. */
const MAX_LEVELS = 32;

export interface ShapeFault {
  readonly offset: number;
  readonly message: string;
}

/** Returns undefined when the document is within the limits. */
export const shapeFault = (document: CST.Document): ShapeFault | undefined => {
  const open: { readonly token: CST.Token | null | undefined; readonly level: number }[] = [
    { token: document.value, level: 1 },
  ];
  // The list grows while the loop goes through it.
  for (const { level, token } of open) {
    if (token === null || token === undefined || !("items" in token)) continue;
    const { items, offset } = token;
    if (level > MAX_LEVELS) return { offset, message: `nested more than ${MAX_LEVELS} levels deep` };
    if (items.length > LONGEST_LIST)
      return { offset, message: `${items.length} entries are more than ${LONGEST_LIST}` };
    for (const { key, value } of items)
      open.push({ token: key, level: level + 1 }, { token: value, level: level + 1 });
  }
  return undefined;
};
