/** Explains a command line that was not understood. Pure. */

import type { Command, CommanderError } from "commander";
import { distance } from "../../shared/text/suggest.ts";
import { COMMAND_HINTS, FLAG_HINTS, SPELLINGS } from "./docker/commands.ts";
import { pathOf } from "./help-notes.ts";

const entryOf = (table: Readonly<Record<string, string>>, words: readonly string[]): string | undefined =>
  Object.hasOwn(table, words.join(" ")) ? table[words.join(" ")] : undefined;

/** If `command` has failed at Docker's spelling of a Godwit command, returns the command line with Godwit's spelling. */
export function respelled(argv: readonly string[], command: Command): string[] | undefined {
  const path = pathOf(command);
  const from = argv.length - command.args.length - path.length;
  const candidates = [2, 1].map((count) => [...path, ...command.args.slice(0, count)]);
  const typed = candidates.find((words) => entryOf(SPELLINGS, words) !== undefined);
  if (typed?.every((word, at) => argv[from + at] === word) !== true) return undefined;
  return argv.toSpliced(from, typed.length, ...(entryOf(SPELLINGS, typed) ?? "").split(" ").filter(Boolean));
}

/** A word with more than one wrong letter is likely to mean something else, unless it is long. */
function meantWords(typed: string, known: readonly string[]): string[] {
  const letters = typed.replace(/^-+/, "").length;
  const most = letters < 3 || letters > 64 ? 0 : letters < 8 ? 1 : 2;
  const near = known.filter((word) => most > 0 && distance(typed.toLowerCase(), word) <= most);
  return near.length > 0 || letters < 3 ? near : known.filter((word) => word.startsWith(typed));
}

export function usageMessage({ code, message }: CommanderError, command: Command): string {
  const what = message.replace(/^error: /, "");
  const isFlag = code === "commander.unknownOption";
  if (!isFlag && code !== "commander.unknownCommand") return `${what}; see 'godwit --help'`;
  const [, typed = ""] = /'([^=]*).*'/s.exec(what) ?? [];
  const hint = entryOf(isFlag ? FLAG_HINTS : COMMAND_HINTS, [...pathOf(command), typed]);
  if (hint !== undefined) return `${what}; ${hint}`;
  const help = command.createHelp();
  const known = isFlag
    ? help.visibleOptions(command).flatMap(({ long }) => long ?? [])
    : help.visibleCommands(command).flatMap((one) => [one.name(), ...one.aliases()]);
  const meant = meantWords(typed, known).slice(0, 3);
  const guess = meant.length === 0 ? "" : ` (did you mean ${meant.join(" or ")}?)`;
  return `${what}${guess}; see '${["godwit", ...pathOf(command)].join(" ")} --help'`;
}
