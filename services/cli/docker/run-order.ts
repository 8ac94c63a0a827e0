/**
 * Tells the two forms of `run` apart. Pure.
 *
 *   run [FLAGS] NAME IMAGE [FLAGS] [-- COMMAND]     Godwit's order
 *   run [FLAGS] IMAGE [ARGUMENTS]                   Docker's order, in which flags end at the image
 */

import type { Option } from "commander";

export interface Reading {
  /** With "unsure", the cluster's images decide; see `settleOrder`. */
  readonly order: "godwit" | "docker" | "unsure";
  /** The index of the first word that is neither a flag nor a flag's value. */
  readonly firstOperand: number;
  /** Whether the flags are those of a one-off command, which people type in Docker's order. */
  readonly leansToDocker: boolean;
}

interface Word {
  readonly text: string;
  readonly at: number;
  /** Empty for an operand. An entry is undefined for a flag that `run` does not know. */
  readonly flags: readonly (Option | undefined)[];
}

/** Returns the words before "--", without the values of flags. */
function wordsOf(args: readonly string[], options: readonly Option[]): Word[] {
  const words: Word[] = [];
  for (let at = 0; at < args.length && args[at] !== "--"; at += 1) {
    const text = args[at] ?? "";
    const flags: (Option | undefined)[] = [];
    let hasValue = text.includes("=");
    if (text.startsWith("--")) flags.push(options.find(({ long }) => long === text.split("=", 1)[0]));
    else if (/^-./.test(text))
      for (let letter = 1; letter < text.length && flags.at(-1)?.required !== true; letter += 1) {
        flags.push(options.find(({ short }) => short === `-${text[letter]}`));
        hasValue = letter + 1 < text.length;
      }
    words.push({ text, at, flags });
    if (flags.at(-1)?.required === true && !hasValue) at += 1;
  }
  return words;
}

const WITH_TAG = /^[a-z0-9][\w./:-]*(:\w[\w.-]*|@sha256:\w+)$|^[\w-]+([.:][\w-]+)+\/\w/;

export function readOrder(args: readonly string[], options: readonly Option[]): Reading {
  const words = wordsOf(args, options);
  const [first, second, third] = words.filter(({ flags }) => flags.length === 0);
  const firstOperand = first?.at ?? args.length;
  const before = words.filter(({ at }) => at < firstOperand).flatMap(({ flags }) => flags);
  const has = (...names: string[]): boolean => before.some((flag) => names.includes(flag?.name() ?? ""));
  const leansToDocker = has("rm", "interactive", "tty", "entrypoint");
  const as = (order: Reading["order"]): Reading => ({ order, firstOperand, leansToDocker });
  if (first === undefined) return as(has("name") ? "docker" : "godwit");
  // No container has a name with these characters.
  if (has("name") || /[:/@]/.test(first.text)) return as("docker");
  const after = words.filter(({ at, flags }) => at > firstOperand && flags.length > 0);
  // A single plain word without flags is read as a container name, with the image missing.
  if (second === undefined && after.length === 0) return as(args.length === 1 ? "godwit" : "docker");
  const unknown = after.find(({ flags }) => flags.includes(undefined));
  const hasDashes = args.includes("--", firstOperand);
  if (second !== undefined && third === undefined && unknown === undefined && hasDashes) return as("godwit");
  if (leansToDocker) return as("unsure");
  if (second !== undefined && WITH_TAG.test(second.text)) return as("godwit");
  // Two plain words are a name and an image, unless -d suggests that the line was written for Docker.
  const hasShortDetach = words.some(({ at, text }) => at < firstOperand && /^-[A-Za-z]*d/.test(text));
  if (second !== undefined && third === undefined && after.length === 0 && !hasShortDetach)
    return as(COMMANDS.test(second.text) ? "unsure" : "godwit");
  if (unknown === undefined) return as(after.length > 0 || hasDashes ? "godwit" : "unsure");
  // An unknown flag belongs to the container's command, as in "ls -la", or is a typing mistake.
  const isCommands =
    has("detach") || (!/^(--|-h$)/.test(unknown.text) && unknown.at > (second?.at ?? Infinity));
  return as(isCommands ? "unsure" : "godwit");
}

/**
 * Decides the order by which images exist. In Godwit's order, the second operand is an image.
 * @param operands all words from the first operand on
 */
export function settleOrder(
  { leansToDocker }: Reading,
  operands: readonly string[],
  isImage: (name: string) => boolean,
): "godwit" | "docker" {
  const [first = "", second = ""] = operands;
  if (leansToDocker) return isImage(second) && !isImage(first) ? "godwit" : "docker";
  if (isImage(second)) return "godwit";
  return !isImage(first) && operands.length === 2 && !second.startsWith("-") && !COMMANDS.test(second)
    ? "godwit"
    : "docker";
}

/** These words are taken for commands, although a registry may have an image of that name. */
const COMMANDS = /^(\.?\/.*|sh|ash|bash|zsh|env|id|ls|true|false|date|hostname|whoami|pwd|uname)$/;

/** Returns a name for a container that was given none, such as "redis-3fa9c1". */
export function generatedName(image: string, suffix: string): string {
  const [last = ""] = (image.split("@", 1)[0]?.split("/").at(-1) ?? "").split(":", 1);
  const words = last
    .toLowerCase()
    .slice(0, 24)
    .split(/[^a-z0-9]+/);
  return [...words.filter(Boolean), suffix].join("-");
}
