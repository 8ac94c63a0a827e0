/** Names the one cause behind what would otherwise be many confusing errors in a file. Pure. */

import type { Source } from "./source.ts";
import type { Tree } from "./tree.ts";

/** Returns undefined unless the document is meant for another tool. */
export const foreignKind = (tree: Tree | undefined): string | undefined =>
  tree?.kind === "map" &&
  !tree.entries.has("container") &&
  tree.entries.has("apiVersion") &&
  tree.entries.has("kind")
    ? "this is a file for Kubernetes; docs/services.md shows Godwit's form, in which a Deployment is a service"
    : undefined;

const codeOf = (character: string): string =>
  character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");

/** Editors and web pages bring in characters that look harmless. The group of each pattern finds them. */
const ODDITIES: readonly (readonly [RegExp, (found: string) => string])[] = [
  [
    /(?:^[ -]*|:)([\u00a0\u2002-\u200b\u202f\u3000])/dm,
    (found) =>
      `U+${codeOf(found)} looks like a space, but is none; replace it, here and wherever else it stands`,
  ],
  [/^(\t)[\t ]*[^\s#]/dm, () => "YAML allows no tabs for indenting; use spaces, here and in all other lines"],
  [/^(```)/dm, () => "this line belongs to Markdown; remove it and the one that ends the block"],
];

/** If the file has one of the ODDITIES, reports that in place of all other problems, and returns true. */
export function blameOddCharacters(source: Source): boolean {
  for (const [pattern, explain] of ODDITIES) {
    const found = pattern.exec(source.text);
    const offset = found?.indices?.[1]?.[0];
    if (offset === undefined) continue;
    source.problems.length = 0;
    source.report(offset, explain(found?.[1] ?? ""));
    return true;
  }
  return false;
}
