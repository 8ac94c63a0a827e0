/** Sums up warnings that differ only in what they are about. Pure. */

/** Finds the name in "container web-1 is waiting…", "node n1 is lost…" or "the agent of n1 is alive…". */
const SUBJECT =
  /^(?:container|service|node|the agent of|the container disk of node|the (?:replica of the )?volume) ([a-z0-9][a-z0-9.-]*)/;
const MAX_NAMED = 3;

const byNumber = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });

/** Returns one line for each kind of warning, in the order of their first occurrence. */
export function summedUp(warnings: readonly string[]): string[] {
  const parsed = warnings.map((text) => ({ text, name: SUBJECT.exec(text)?.[1] ?? "" }));
  // The advice in a warning may repeat the name, and so may the names of a replica's volumes.
  const kindOf = ({ name, text }: (typeof parsed)[number]): string =>
    text.replace(/[a-z0-9][a-z0-9.-]*/g, (word) =>
      name !== "" && (word === name || word.startsWith(`${name}-`)) ? `\0${word.slice(name.length)}` : word,
    );
  return [...Map.groupBy(parsed, kindOf).values()].map((same) => {
    const [first, ...others] = same.sort((a, b) => byNumber(a.name, b.name));
    if (others.length === 0) return first?.text ?? "";
    const named = others.slice(0, MAX_NAMED).map(({ name }) => name);
    const rest = others.length > MAX_NAMED ? ` and ${others.length - MAX_NAMED} more` : "";
    return `${first?.text} (the same for ${named.join(", ")}${rest})`;
  });
}
