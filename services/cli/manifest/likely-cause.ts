/** Names the one cause behind what would otherwise be many confusing errors in a file. Pure. */

import type { YAMLMap } from "yaml";

import type { Source } from "./source.ts";

/** Returns undefined unless the document is meant for another tool. */
export const foreignKind = (document: Pick<YAMLMap, "has">): string | undefined =>
  !document.has("container") && document.has("apiVersion") && document.has("kind")
    ? "this is a file for Kubernetes; docs/services.md shows Godwit's form, in which a Deployment is a service"
    : undefined;

/** Copying from a web page or a word processor brings spaces that YAML takes for letters. */
const ODD_SPACE = /(?:^[ -]*|:)([\u00a0\u2002-\u200b\u202f\u3000])/dm;

/** Replaces all problems with that of such a space, and returns whether there is one. */
export function blameOddCharacters(source: Source): boolean {
  const found = ODD_SPACE.exec(source.text);
  const offset = found?.indices?.[1]?.[0];
  if (offset === undefined) return false;
  const code = source.text.charCodeAt(offset).toString(16).toUpperCase().padStart(4, "0");
  source.problems.length = 0;
  source.report(
    offset,
    `U+${code} looks like a space, but is none; replace it, here and wherever else it stands`,
  );
  return true;
}
