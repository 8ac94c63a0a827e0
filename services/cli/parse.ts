/** Makes a program of groups of verbs, and runs the verb that the arguments name. */

import { Command, type CommanderError } from "commander";
import { VERSION } from "../../shared/daemon/version.ts";
import { EXIT, ExitWith } from "./failure.ts";
import { notesOf } from "./help-notes.ts";
import { addContextFlag } from "./program-contexts.ts";
import { apiOption } from "./shared-flags.ts";

/** The headings of `godwit --help`, each with the functions that add its verbs. */
type Groups = Readonly<Record<string, readonly ((program: Command) => void)[]>>;

export function programOf(groups: Groups): Command {
  const program = new Command("godwit");
  program
    .description("Runs containers on a cluster of hosts and moves them between hosts while they run.")
    .version(`godwit ${VERSION}`, "-V, --version", "show the version of this command")
    .addOption(apiOption())
    .enablePositionalOptions()
    .showSuggestionAfterError(false)
    .addHelpText(
      "after",
      "\nExit codes: 0 done, 1 failed, 2 wrong usage, 3 refused by a safety rule or a budget, 4 'diff' found changes,\n5 'status --check' found warnings.",
    );
  for (const [heading, adders] of Object.entries(groups)) {
    program.commandsGroup(`${heading}:`);
    for (const add of adders) add(program);
  }
  addContextFlag(program);
  program.helpCommand(true);
  program.addHelpText("afterAll", ({ command }) => notesOf(command));
  quieten(program);
  return program;
}

export async function runVerb(groups: Groups, argv: readonly string[]): Promise<void> {
  const program = programOf(groups);
  try {
    await program.parseAsync([...argv], { from: "user" });
  } catch (error) {
    if (!(error instanceof Misuse)) throw error;
    const { cause, command } = error;
    // Help and version exit with 0 and were printed; everything else that commander throws is wrong usage.
    if (cause.exitCode === 0) return;
    if (cause.code === "commander.help") throw new ExitWith(EXIT.usage);
    const { respelled, usageMessage } = await import("./usage-error.ts");
    const other = cause.code === "commander.unknownCommand" ? respelled(argv, command) : undefined;
    if (other === undefined) throw new ExitWith(EXIT.usage, usageMessage(cause, command));
    await runVerb(groups, other);
  }
}

/** Wraps commander's exit, together with the command that it was parsing. */
class Misuse extends Error {
  override readonly cause: CommanderError;
  readonly command: Command;

  constructor(cause: CommanderError, command: Command) {
    super(cause.message);
    this.cause = cause;
    this.command = command;
  }
}

/** Makes commander throw instead of exiting, and print nothing but help on standard error. */
function quieten(command: Command): void {
  // Hide commander's defaults: the text of an option says them where they matter, and "(default: 0)"
  // confuses.
  command.configureHelp({
    optionDescription: (option) => option.description,
    argumentDescription: (argument) => argument.description,
  });
  command.exitOverride((cause) => {
    throw new Misuse(cause, command);
  });
  command.configureOutput({ outputError: () => undefined });
  for (const child of command.commands) quieten(child);
}
