/** Makes Godwit's names of Compose's, which may have capitals, underscores and dots. Pure. */

import { createHash } from "node:crypto";

import type { Value } from "./section.ts";

/** A name that is made of a path leaves room for the project's suffix. */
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

/** Holds the things of one kind, and keeps two of the file from becoming one because their names are alike. */
export class Register<T> {
  readonly #things = new Map<string, { readonly title: string; readonly thing: T }>();

  /**
   * Returns the thing of that name, and makes it the first time.
   * @param title The file calls it this.
   */
  claim(name: string, title: string, by: Value, make: () => T): T {
    const known = this.#things.get(name) ?? { title, thing: make() };
    this.#things.set(name, known);
    if (name === "") by.mistake(`${JSON.stringify(title)} needs a letter or a digit`);
    else if (known.title !== title)
      by.mistake(`${known.title} and ${title} would both be named ${name}; rename one`);
    return known.thing;
  }

  get all(): T[] {
    return Array.from(this.#things.values(), ({ thing }) => thing);
  }
}
