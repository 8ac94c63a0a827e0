/** Remembers which kept copies `kept rm` has taken off the list. They expire like all others. */

import { existsSync, readFileSync } from "node:fs";

import type { KeptCopy } from "../../../proto/gen/godwit/v1/kept.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/** The key includes the time: a volume that is recovered and removed again leaves a new copy with the same id. */
const keyOf = ({ id, keptAtMs }: KeptCopy): string => `${id} ${keptAtMs}`;

export function withHidden(path: string, copies: readonly KeptCopy[]): KeptCopy[] {
  const keys = new Set(existsSync(path) ? readFileSync(path, "utf8").split("\n") : []);
  return copies.map((copy) => (keys.has(keyOf(copy)) ? { ...copy, hidden: true } : copy));
}

/** Hides a copy, and drops the entries of copies that no longer exist. */
export function hide(path: string, copies: readonly KeptCopy[], id: string): void {
  const hidden = withHidden(path, copies).filter((copy) => copy.hidden === true || copy.id === id);
  replaceFileSync(path, hidden.map(keyOf).join("\n"), "synced");
}
