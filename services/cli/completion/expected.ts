/** Says what can stand at the end of a command line, from the definition of the command. Pure. */

import type { Command, Option } from "commander";

export type NameKind =
  | "app" | "container" | "node" | "image" | "service" | "job" | "volume" | "network" | "project" | "secret" | "config" | "token" | "context"; // prettier-ignore

/** Either fixed words, or names that the cluster or the user's contexts know. */
export type Expected = readonly string[] | NameKind;

const KINDS: ReadonlySet<string> = new Set<NameKind>([
  "app", "container", "node", "image", "service", "job", "volume", "network", "project", "secret", "config", "token", "context",
]); // prettier-ignore
/** The first argument of these verbs is a name that does not exist yet. */
const MAKING = new Set(["run", "create", "import", "init", "join", "add"]);

const kindNamed = (word: string): NameKind | undefined =>
  [word, word.replace(/s$/, "")].find((one): one is NameKind => KINDS.has(one));

function ofFlag(option: Option): Expected {
  const isTable = option.description.includes("wide or json");
  return option.argChoices ?? (isTable ? ["table", "wide", "json"] : (kindNamed(option.name()) ?? []));
}

function ofArgument(command: Command, position: number): Expected {
  const all = command.registeredArguments;
  const argument = all[position] ?? (all.at(-1)?.variadic === true ? all.at(-1) : undefined);
  if (argument === undefined) return [];
  const named = argument.argChoices ?? kindNamed(argument.name());
  if (named !== undefined) return named;
  if (!/^names?$/.test(argument.name()) || MAKING.has(command.name())) return [];
  const { parent } = command;
  return parent?.parent ? (kindNamed(parent.name()) ?? []) : "container";
}

/** @param words those after "godwit"; the last one is being typed */
export function expectedAfter(
  program: Command,
  words: readonly string[],
): { expected: Expected; api?: string | undefined; context?: string | undefined } {
  let [command, position] = [program, 0];
  let flag: Option | undefined;
  const cluster: { api?: string; context?: string } = {};
  for (const word of words.slice(0, -1)) {
    if (word === "--") return { expected: [] };
    if (flag !== undefined) {
      const name = flag.name();
      if (name === "api" || name === "context") cluster[name] = word;
      flag = undefined;
    } else if (word.startsWith("-")) {
      for (const name of ["api", "context"] as const)
        if (word.startsWith(`--${name}=`)) cluster[name] = word.slice(`--${name}=`.length);
      flag = command.options.find(
        ({ long, required, short }) => required && (long === word || short === word),
      );
    } else {
      const verb = command.commands.find((one) => one.name() === word || one.aliases().includes(word));
      if (verb === undefined) position += 1;
      else command = verb;
    }
  }
  if (flag !== undefined) return { ...cluster, expected: ofFlag(flag) };
  const help = command.createHelp();
  if (words.at(-1)?.startsWith("-") === true)
    return { expected: help.visibleOptions(command).flatMap(({ long }) => long ?? []) };
  const verbs = help.visibleCommands(command).flatMap((one) => [one.name(), ...one.aliases()]);
  return { ...cluster, expected: verbs.length > 0 ? verbs : ofArgument(command, position) };
}
