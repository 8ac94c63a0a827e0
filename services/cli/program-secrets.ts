/** Flags of the `secret` and `config` verbs. */

import type { Command } from "commander";

import { apiOption, outputOption } from "./shared-flags.ts";

const verbs = () => import("./verb/secret.ts");

export function addSecretVerbs(program: Command): void {
  for (const config of [false, true]) {
    const [kind, what] = config ? ["config", "configuration file"] : ["secret", "secret"];
    const parent = program
      .command(kind)
      .description(`manage ${what}s of containers: set, ls, ${config ? "cat, " : ""}rm`);
    const named = (name: string, description: string): Command =>
      parent
        .command(name)
        .description(description)
        .argument("<name>")
        .option("--project <name>", 'its project (default: your only one, or "default")', "")
        .addOption(apiOption());
    const refOf = (name: string, self: Command) => ({
      name,
      config,
      project: self.opts<{ project: string }>().project,
    });

    named(
      "set",
      `create or replace a ${what}; containers get the new value at their next start, services with their next revision`,
    )
      .argument("[file]", "the file with its value (default: standard input)", "-")
      .addOption(outputOption())
      .action(async (name: string, file: string, _: unknown, self: Command) => {
        await (await verbs()).setSecret(refOf(name, self), file, self.optsWithGlobals());
      });
    parent
      .command("ls")
      .description(`list ${what}s`)
      .addOption(outputOption())
      .addOption(apiOption())
      .action(async (_: unknown, self: Command) => {
        await (await verbs()).listSecrets(config, self.optsWithGlobals());
      });
    if (config)
      named("cat", "print a configuration file; NAME@VERSION is one that a revision keeps").action(
        async (name: string, _: unknown, self: Command) => {
          await (await verbs()).printConfig(refOf(name, self), self.optsWithGlobals());
        },
      );
    named("rm", `remove a ${what} that no container uses`).action(
      async (name: string, _: unknown, self: Command) => {
        await (await verbs()).removeSecret(refOf(name, self), self.optsWithGlobals());
      },
    );
  }
}
