/** Prints text for people, without the characters that a terminal would take for commands. */

import { harmless } from "../../shared/text/harmless.ts";

export { harmless, harmlessJson } from "../../shared/text/harmless.ts";

/** Most text is printable ASCII, and a list may have 100,000 lines, so that is checked first. */
export const oneLine = (text: string): string =>
  /[^ -~]/.test(text) ? harmless(text).replace(/[\n\t]+/g, " ") : text;

/** Prints a result on standard output. */
export function say(text: string): void {
  process.stdout.write(`${harmless(text)}\n`);
}

/** Prints progress, remarks and errors on standard error. */
export function remark(text: string): void {
  process.stderr.write(`${harmless(text)}\n`);
}
