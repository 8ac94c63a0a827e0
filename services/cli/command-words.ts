/** Splits a command that is given as one text into words, without a shell. Pure. */

import { GodwitError } from "../../shared/error.ts";

const WORD_PART = /\s+|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\])/gsy;
/** Characters that only a shell gives a meaning to. Unquoted, they are refused. */
const FOR_A_SHELL = /[$`|&;<>*?()]/;

/** Splits `ssh "my host" reboot` into its words; quotes and backslashes work as in a shell. */
export function commandWords(text: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let end = 0;
  for (const match of text.matchAll(WORD_PART)) {
    const [whole, single, double, escaped, plain] = match;
    end = match.index + whole.length;
    if (/^\s/.test(whole)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    if (plain !== undefined && FOR_A_SHELL.test(plain))
      throw new GodwitError(
        "invalid",
        `${JSON.stringify(plain)} in --command needs a shell; add --shell, or put it in quotes`,
      );
    word = (word ?? "") + (single ?? double?.replace(/\\(.)/gs, "$1") ?? escaped ?? plain ?? "");
  }
  if (end < text.length)
    throw new GodwitError(
      "invalid",
      `--command has a quote that is not closed: ${JSON.stringify(text.slice(end))}`,
    );
  if (word !== undefined) words.push(word);
  if (words.length === 0) throw new GodwitError("invalid", "--command is empty");
  return words;
}
