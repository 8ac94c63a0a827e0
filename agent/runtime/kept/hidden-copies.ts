/** Remembers which kept copies `kept rm` has taken off the list. They expire like all others. */

import { existsSync, readFileSync } from "node:fs";

import type { KeptCopy } from "../../../proto/gen/godwit/v1/kept.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/** A volume that comes back and is removed again leaves a copy with the same id, which must be listed. */
const keyOf = ({ id, keptAtMs }: KeptCopy): string => `${id} ${keptAtMs}`;

export function withHidden(path: string, copies: readonly KeptCopy[]): KeptCopy[] {
  const keys = new Set(existsSync(path) ? readFileSync(path, "utf8").split("\n") : []);
  return copies.map((copy) => (keys.has(keyOf(copy)) ? { ...copy, hidden: true } : copy));
}

/** It also forgets the copies that are gone. */
export function hide(path: string, copies: readonly KeptCopy[], id: string): void {
  const hidden = withHidden(path, copies).filter((copy) => copy.hidden === true || copy.id === id);
  replaceFileSync(path, hidden.map(keyOf).join("\n"), "synced");
}
