/** Prints text for people, without the characters that a terminal would take for commands. */

import { harmless } from "../../shared/text/harmless.ts";

export { harmless, harmlessJson } from "../../shared/text/harmless.ts";

export const oneLine = (text: string): string => harmless(text).replace(/[\n\t]+/g, " ");

/** Prints a result on standard output. */
export function say(text: string): void {
  process.stdout.write(`${harmless(text)}\n`);
}

/** Prints progress, remarks and errors on standard error. */
export function remark(text: string): void {
  process.stderr.write(`${harmless(text)}\n`);
}
