/** The flags of all commands that read compose files. */

import type { Command } from "commander";
import { type ComposeOptions, WAIVE_ALL } from "../application/compose/options.ts";

export interface ComposeFlags {
  readonly profile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly projectName?: string;
  readonly waive?: readonly string[];
  readonly traefikLabels?: boolean;
}

const repeated = (text: string, before: readonly string[] = []): string[] => [...before, text];
const commaSeparated = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  ...text.split(",").map((word) => word.trim()),
];

/** @param deploys A command that deploys nothing has no `--waive`, because no key can stop it. */
export function addComposeFlags(command: Command, { deploys = true } = {}): Command {
  command
    .option("--profile <name>", "compose: also use the services of this profile; can be repeated", repeated)
    .option(
      "--env-file <file>",
      "compose: read variables from this file instead of .env; can be repeated",
      repeated,
    )
    .option(
      "-p, --project-name <name>",
      "compose: the application's name (default: the file's, or its folder's)",
    )
    .option("--traefik-labels", "compose: let Traefik's labels become routes, which everybody can reach");
  return deploys
    ? command.option(
        "--waive <keys>",
        `compose: go on without what Godwit cannot keep of these keys, such as privileged,devices or ${WAIVE_ALL}`,
        commaSeparated,
      )
    : command;
}

export const composeOptions = (flags: ComposeFlags, { deploys = true } = {}): ComposeOptions => ({
  profiles: flags.profile,
  envFiles: flags.envFile,
  projectName: flags.projectName,
  traefikLabels: flags.traefikLabels,
  waived: deploys ? flags.waive : [WAIVE_ALL],
});
