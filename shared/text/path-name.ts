/** Derives valid Godwit names from paths, and from names with capitals, underscores and dots. Pure. */

import { createHash } from "node:crypto";

/** A name derived from a path must leave room for the project's suffix. */
const LONGEST_OF_A_PATH = 30;

export const plainName = (given: string): string =>
  given
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter(Boolean)
    .join("-");

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

/** The name depends on the path alone, so that a volume keeps its data whatever else changes in the file. */
export function nameOfPath(path: string): string {
  const name = plainName(path);
  if (name !== "" && name.length <= LONGEST_OF_A_PATH) return name;
  const lastWords = name.slice(6 - LONGEST_OF_A_PATH).replace(/^[^-]*-|^./, "");
  return plainName(`${lastWords}-${digestOf(path).slice(0, 6)}`);
}
