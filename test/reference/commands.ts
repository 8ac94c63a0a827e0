/** Describes every command, from the program that parses the command line. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";

import type { Command } from "commander";

import { makeProgram } from "../../services/cli/program.ts";
import { code, prose, table } from "./markdown.ts";

const nameOf = (command: Command): string =>
  command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;

const childrenOf = (command: Command): Command[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((child) => child.name() !== "help");

const sentence = (text: string): string =>
  prose(`${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, "")}.`);
const fenced = (text: string): string => `\`\`\`\n${text.trimEnd()}\n\`\`\``;

/** Returns what `--help` prints after the flags, such as examples. */
function epilogueOf(command: Command): string {
  let printed = "";
  command.configureOutput({ writeOut: (text) => (printed += text), getOutHelpWidth: () => 80 });
  command.outputHelp();
  return printed.replace(command.helpInformation(), "").replace(/^\n+/, "");
}

/** `godwit dev` is a program of its own, which does not use commander. */
const devHelp = (): string =>
  execFileSync(process.execPath, [join(import.meta.dirname, "../../services/dev/main.ts"), "--help"], {
    encoding: "utf8",
  });

function sectionsOf(command: Command): string[] {
  const heading = `${command.parent?.parent ? "####" : "###"} ${nameOf(command)}`;
  if (nameOf(command) === "godwit dev") return [heading, fenced(devHelp())];
  const help = command.createHelp();
  const children = childrenOf(command);
  const isApi = ({ long }: { long?: string | undefined }): boolean =>
    long === "--api" || (long === "--context" && command.options.some((one) => one.long === "--api"));
  const rows = [
    ...command.registeredArguments
      .filter(({ description }) => description !== "")
      .map((argument) => [code(argument.name()), argument.description]),
    ...help
      .visibleOptions(command)
      .filter((option) => option.long !== "--help" && !isApi(option))
      .map(({ description, flags, mandatory }) => [
        code(flags),
        mandatory ? `${description} (required)` : description,
      ]),
  ];
  const aliases = command.aliases().map((alias) => ` Also called ${code(alias)}.`);
  const epilogue = epilogueOf(command);
  return [
    heading,
    `${sentence(command.description())}${aliases.join("")}`,
    ...(children.length > 0 && rows.length === 0 ? [] : [fenced(`${nameOf(command)} ${command.usage()}`)]),
    ...(rows.length === 0 ? [] : [table(["argument or flag", "meaning"], rows)]),
    ...(epilogue === "" ? [] : [fenced(epilogue)]),
    ...children.flatMap(sectionsOf),
  ];
}

export function commandsPage(): string[] {
  const program = makeProgram();
  const groups = [...Map.groupBy(childrenOf(program), (command) => command.helpGroup().replace(/:$/, ""))];
  const link = (command: Command): string => `[${command.name()}](#godwit-${command.name()})`;
  return [
    "# Commands",
    "[The command line](../cli.md) explains exit codes, names and output formats, and how a command finds its cluster.",
    table(
      ["group", "commands"],
      groups.map(([group, commands]) => [group, commands.map(link).join(", ")]),
    ),
    "These flags go before any command. Commands that call the API also take `--api` and `--context` after their name, and all take `--help`.",
    table(
      ["flag", "meaning"],
      program.options.map(({ description, flags }) => [code(flags), description]),
    ),
    ...groups.flatMap(([group, commands]) => [`## ${group}`, ...commands.flatMap(sectionsOf)]),
  ];
}
