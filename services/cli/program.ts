/** Defines the verbs and flags of the `godwit` command. The code of a verb is loaded only when it is used. */

import { Command, type CommanderError } from "commander";
import { EXIT, ExitWith } from "./failure.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { addAccessVerbs } from "./program-access.ts";
import { addApplicationVerbs } from "./program-applications.ts";
import { addSecretVerbs } from "./program-secrets.ts";
import { addShellVerbs } from "./program-shell.ts";
import { addBalanceVerbs } from "./program-balance.ts";
import { addContainerVerbs } from "./program-containers.ts";
import { addContextFlag, addContextVerbs } from "./program-contexts.ts";
import { addChangeVerbs } from "./program-changes.ts";
import { addCheckpointVerbs } from "./program-checkpoints.ts";
import { addClusterVerbs } from "./program-cluster.ts";
import { addImageVerbs } from "./program-images.ts";
import { addKeptVerbs } from "./program-kept.ts";
import { addLimitVerbs } from "./program-limits.ts";
import { addMachineVerbs } from "./program-machine.ts";
import { addJobVerbs } from "./program-jobs.ts";
import { addServiceVerbs } from "./program-services.ts";
import { addSwitchVerbs } from "./program-switches.ts";
import { addPlacementVerbs } from "./program-placement.ts";
import { addBackupVerbs, addSnapshotVerbs } from "./program-backups.ts";
import { addNetworkVerbs } from "./program-networks.ts";
import { addVolumeVerbs } from "./program-volumes.ts";
import { apiOption } from "./shared-flags.ts";

/** The headings of `godwit --help`, each with the functions that add its verbs. */
const GROUPS = {
  Containers: [addContainerVerbs, addChangeVerbs],
  Services: [addApplicationVerbs, addServiceVerbs, addJobVerbs],
  Images: [addImageVerbs],
  "Volumes and backups": [addVolumeVerbs, addSnapshotVerbs, addBackupVerbs, addCheckpointVerbs, addKeptVerbs],
  "Networks and secrets": [addNetworkVerbs, addSecretVerbs],
  "Cluster and nodes": [addClusterVerbs],
  "Load and policies": [addBalanceVerbs, addPlacementVerbs, addLimitVerbs, addSwitchVerbs],
  Access: [addContextVerbs, addAccessVerbs],
  "Setting up machines": [addMachineVerbs],
  "This command": [addShellVerbs],
};

/** Builds the program with all verbs and flags, without running anything. */
export function makeProgram(): Command {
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
  for (const [heading, adders] of Object.entries(GROUPS)) {
    program.commandsGroup(`${heading}:`);
    for (const add of adders) add(program);
  }
  addContextFlag(program);
  program.helpCommand(true);
  quieten(program);
  return program;
}

export async function runProgram(argv: readonly string[]): Promise<void> {
  const program = makeProgram();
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
    await runProgram(other);
  }
}

/** Commander has ended, at this command. */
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
