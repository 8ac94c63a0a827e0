import type { Value } from "./section.ts";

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
