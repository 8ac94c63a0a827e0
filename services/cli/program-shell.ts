/** Flags of `version`, of `completion`, and of the hidden verb that the shells call. */

import { Argument, type Command } from "commander";

import { COMPLETION_SCRIPTS } from "./completion/scripts.ts";
import type { OutputFormat } from "./output.ts";
import { outputOption } from "./shared-flags.ts";

export function addShellVerbs(program: Command): void {
  program
    .command("version")
    .description("show the version of this command; 'godwit status' shows the cluster's")
    .addOption(outputOption())
    .action(async (_: unknown, self: Command) => {
      const { version } = await import("./verb/version.ts");
      version(self.opts<{ output: OutputFormat }>().output);
    });
  program
    .command("completion")
    .description(
      "print the script with which a shell completes verbs, flags and names; the package installs it",
    )
    .addArgument(new Argument("<shell>", "bash, zsh or fish").choices(Object.keys(COMPLETION_SCRIPTS)))
    .action((shell: keyof typeof COMPLETION_SCRIPTS) => void process.stdout.write(COMPLETION_SCRIPTS[shell]));
  program
    .command("complete", { hidden: true })
    .description("print the words that can stand for the last one")
    .argument("[words...]")
    .action(async (words: string[]) => {
      await (await import("./completion/complete.ts")).complete(program, words);
    });
}
