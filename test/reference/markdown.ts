/** Writes the parts of Markdown that generated pages use. */

export const code = (text: string): string => `\`${text}\``;

/** Escapes what Markdown would take for HTML or emphasis, outside of code spans. */
export const prose = (text: string): string =>
  text.replace(/`[^`]*`|[<*]/g, (found) => (found.length === 1 ? `\\${found}` : found));

export const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string =>
  [headings, headings.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => prose(cell).replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");

function splitAt(page: string, name: string): [before: string, part: string, after: string] {
  const begin = `<!-- ${name} -->`;
  const [from, to] = [page.indexOf(begin), page.indexOf(`<!-- /${name} -->`)];
  if (from < 0 || to < from) throw new Error(`the page lacks the markers ${begin} and <!-- /${name} -->`);
  return [page.slice(0, from + begin.length), page.slice(from + begin.length, to), page.slice(to)];
}

/** Returns the generated part of a page that stands between `<!-- NAME -->` and `<!-- /NAME -->`. */
export const partOf = (page: string, name: string): string => splitAt(page, name)[1].trim();

export const withPart = (page: string, name: string, part: string): string =>
  splitAt(page, name).with(1, part).join("\n\n");
