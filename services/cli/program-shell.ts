/** Flags of `completion`, of the hidden verb that the shells call, and of `convert`. */

import { Argument, type Command } from "commander";

import { COMPLETION_SCRIPTS } from "./completion/scripts.ts";

export function addShellVerbs(program: Command): void {
  program
    .command("convert")
    .description("print Godwit's services for a docker-compose file, and say what is left out")
    .argument("<file>", "or - for standard input")
    .action(async (file: string) => {
      await (await import("./verb/convert.ts")).convert(file);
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
