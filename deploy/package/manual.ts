/** Writes man pages from the definition of the `godwit` command. Pure. */

import type { Command } from "commander";

const pathOf = (command: Command): string[] => [
  ...(command.parent ? pathOf(command.parent) : []),
  command.name(),
];
const verbsOf = (command: Command): Command[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== "help");
const flagsOf = (command: Command) => command.options.filter(({ hidden }) => !hidden);
const withAllVerbs = (command: Command): Command[] => [command, ...verbsOf(command).flatMap(withAllVerbs)];

/** A line that begins with a dot or a quote would be a request to roff. */
const roff = (text: string): string =>
  `\\&${text.replaceAll("\\", "\\e").replaceAll("-", "\\-").replaceAll("\n", " ")}`;

function manPage(command: Command, version: string): string {
  const path = pathOf(command);
  const section = (title: string, entries: readonly (readonly [string, string])[]): string[] =>
    entries.length === 0
      ? []
      : [`.SH ${title}`, ...entries.flatMap(([term, text]) => [".TP", `\\fB${roff(term)}\\fR`, roff(text)])];
  return [
    `.TH ${path.join("-").toUpperCase()} 1 "" "Godwit ${version}"`,
    ...[".SH NAME", `${path.join("-")} \\- ${roff(command.description())}`],
    ...[".SH SYNOPSIS", roff(`${path.join(" ")} ${command.usage()}`)],
    ...section(
      "ARGUMENTS",
      command.registeredArguments
        .filter((one) => one.description)
        .map((one) => [one.name(), one.description]),
    ),
    ...section(
      "OPTIONS",
      flagsOf(command).map(({ description, flags }) => [flags, description]),
    ),
    ...section(
      "COMMANDS",
      verbsOf(command).map((verb) => [`${pathOf(verb).join("-")}(1)`, verb.description()]),
    ),
    ...[".SH SEE ALSO", "The manual is in /opt/godwit/app/docs.\n"],
  ].join("\n");
}

/** Returns the pages by their file names. */
export const manPages = (program: Command, version: string): Map<string, string> =>
  new Map(
    withAllVerbs(program).map((command) => [`${pathOf(command).join("-")}.1`, manPage(command, version)]),
  );
