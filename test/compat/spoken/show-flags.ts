/**
 * Loaded before the `godwit` command (`node --import`). Prints the ways to call the given command, or all
 * commands, one for each line, and exits without running anything. A later version may print more lines, but
 * never fewer.
 */

import { syncBuiltinESMExports } from "node:module";
import util from "node:util";
import { Command } from "commander";

/** Largest listed number of arguments for commands that take any number. */
const MAX_ARGUMENTS = 4;

function linesOf(command: Command, path: readonly string[]): string[] {
  const name = path.join(" ") || "godwit";
  const taken = command.registeredArguments;
  const least = taken.filter(({ required }) => required).length;
  const most = taken.some(({ variadic }) => variadic) ? MAX_ARGUMENTS : taken.length;
  const own = [
    // A command with subcommands does nothing by itself.
    ...(command.commands.length > 0
      ? []
      : Array.from({ length: most - least + 1 }, (_, at) => `${name}: ${least + at} arguments`)),
    ...command.options.flatMap(({ long, optional, required, short }) =>
      [long, short].flatMap((flag) => {
        if (flag === undefined || flag === null) return [];
        if (optional) return [`${name} ${flag}`, `${name} ${flag} VALUE`];
        return `${name} ${flag}${required ? " VALUE" : ""}`;
      }),
    ),
  ];
  return [
    ...own,
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((word) => linesOf(child, [...path, word])),
    ),
  ];
}

function finish(lines: readonly string[]): never {
  process.stdout.write(`${lines.join("\n")}\n`);
  process.exit(0);
}

Command.prototype.parseAsync = function show(this: Command): never {
  finish(linesOf(this, []));
};

// `godwit dev` parses its flags with Node's own parser.
util.parseArgs = ((config: util.ParseArgsConfig): never =>
  finish(
    Object.entries(config.options ?? {}).flatMap(([long, { short, type }]) =>
      [`--${long}`, ...(short === undefined ? [] : [`-${short}`])].map(
        (flag) => `dev ${process.argv[2] ?? ""} ${flag}${type === "boolean" ? "" : " VALUE"}`,
      ),
    ),
  )) as unknown as typeof util.parseArgs;
syncBuiltinESMExports();
