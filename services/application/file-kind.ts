/** Tells the kinds of files apart by their top-level keys. Pure. */

import { isMap } from "yaml";
import { documentsOf } from "../yaml/documents.ts";
import { Source } from "../yaml/source.ts";
import type { Input } from "./input.ts";

export type FileKind = "application" | "service" | "compose";

/** Returns undefined if the kind is ambiguous, as for a file that has only volumes. */
export function kindOf({ name, text }: Input): FileKind | undefined {
  for (const { contents } of documentsOf(new Source(name, text))) {
    if (!isMap(contents)) continue;
    const hasEntryWith = (key: string, inner: string): boolean => {
      const section = contents.get(key);
      return isMap(section) && section.items.some(({ value }) => isMap(value) && value.has(inner));
    };
    if (contents.has("container")) return "service";
    if (
      typeof contents.get("application") === "string" ||
      hasEntryWith("services", "container") ||
      hasEntryWith("jobs", "container")
    )
      return "application";
    if (isMap(contents.get("services")) || contents.has("include") || hasEntryWith("jobs", "triggers"))
      return "compose";
  }
  return undefined;
}
