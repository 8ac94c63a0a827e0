/** Flags of the verbs that change an existing container's settings. */

import type { Command } from "commander";
import { shortName } from "../../proto/contract/full-names.ts";
import { apiOption } from "./shared-flags.ts";
import type { GivenFlags } from "../../proto/settings/flag.ts";
import { changedSpec, changeOptions } from "../settings/options.ts";

export function addChangeVerbs(program: Command): void {
  const verb = program
    .command("update")
    .description("change the limits, ports, labels and other settings of a container")
    .argument("<name>")
    .option(
      "--restart",
      "restart it, with its files; needed for variables, user, workdir, health checks, --files and --log-size",
      false,
    )
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<GivenFlags & { api?: string; restart: boolean }>();
      const { update } = await import("./verb/update.ts");
      await update(name, (spec) => changedSpec(spec, flags), flags);
    });
  for (const option of [...changeOptions, apiOption()]) verb.addOption(option);
  program
    .command("rename")
    .description("give a container another name while it runs; its host name stays")
    .argument("<name>")
    .argument("<new-name>")
    .addOption(apiOption())
    .action(async (former: string, name: string, _: unknown, self: Command) => {
      const { update } = await import("./verb/update.ts");
      await update(
        former,
        (spec) => ({ ...spec, name, hostname: spec.hostname || shortName(spec.name) }),
        self.optsWithGlobals(),
      );
    });
}
