/** Writes the parts of Markdown that the reference pages use. */

export const code = (text: string): string => `\`${text}\``;

/** Escapes what Markdown would take for HTML or emphasis, outside of code spans. */
export const prose = (text: string): string =>
  text.replace(/`[^`]*`|[<*]/g, (found) => (found.length === 1 ? `\\${found}` : found));

export const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string =>
  [headings, headings.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => prose(cell).replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");
