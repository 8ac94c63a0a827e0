/** Flags of `backup definitions`. */

import type { Command } from "commander";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";

export function addDefinitionsVerbs(backup: Command): void {
  const verbs = () => import("./verb/definitions.ts");
  const definitions = backup
    .command("definitions")
    .description(
      "backups of projects, networks, configs, secrets, services and jobs: create, ls, restore, rm",
    );
  const verb = (name: string, description: string): Command =>
    definitions.command(name).description(description).addOption(apiOption());
  verb("create", "store them now if they have changed; every backup of a container does that too")
    .addOption(outputOption())
    .action(lazily(async () => (await verbs()).saveDefinitions));
  verb("ls", "list the stored definitions of all clusters")
    .addOption(outputOption())
    .action(lazily(async () => (await verbs()).listDefinitions));
  verb("restore", "create what the cluster lacks, services with their data; nothing that exists is replaced")
    .argument("[id]", "default: the newest of every cluster")
    .addOption(detachOption())
    .action(async (id: string | undefined, _: unknown, self: Command) => {
      await (await verbs()).restoreDefinitions(id ?? "", self.optsWithGlobals());
    });
  verb("rm", "delete stored definitions for good")
    .argument("<id>")
    .action(lazily<[string]>(async () => (await verbs()).removeDefinitions));
}
