/**
 * Resolves all names given to a command before it changes anything, so that a typo in the last one has no
 * effect.
 */

import { lookUp, type Named } from "../../proto/contract/lookup.ts";

/**
 * Returns the labels (names or ids) of the items that `names` refer to. A single name is left to the API,
 * which resolves it by the same rules.
 */
export async function lookUpAll<T extends Named>(
  names: readonly string[],
  {
    hint,
    kind,
    label,
    list,
  }: {
    readonly kind: string;
    readonly hint: string;
    readonly list: () => Promise<readonly T[]>;
    readonly label: (item: T) => string;
  },
): Promise<readonly string[]> {
  if (names.length < 2) return names;
  const items = await list();
  // Only the API knows whether "web" stands for "web.shop", or the image "app" for "shop/app".
  const isShort = (given: string): boolean =>
    items.some(({ name }) => name?.startsWith(`${given}.`) || name?.endsWith(`/${given}`));
  return [...new Set(names.map((name) => (isShort(name) ? name : label(lookUp(items, name, kind, hint)))))];
}
