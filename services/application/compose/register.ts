import type { Value } from "./section.ts";

/** Holds the declarations of one kind, and reports two keys of the file that would get the same name in Godwit. */
export class Register<T> {
  readonly #things = new Map<string, { readonly title: string; readonly thing: T }>();

  /**
   * Returns the declaration with this name, and creates it on first use.
   * @param title The declaration's key in the compose file.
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
