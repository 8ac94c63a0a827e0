/** Flags of the `kept` verbs, for files of containers and volumes that were replaced or removed. */

import type { Command } from "commander";
import { parseDurationMs } from "../../shared/text/quantity.ts";
import { apiOption, lazily, outputOption } from "./shared-flags.ts";

export function addKeptVerbs(program: Command): void {
  const kept = program
    .command("kept")
    .description("files of containers and volumes that were replaced or removed: ls, restore, rm, for");
  kept
    .command("ls")
    .description("list kept files and the hosts that have them")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/kept.ts")).listKept));
  kept
    .command("restore")
    .description(
      "give kept files back to their stopped container or their volume, on the host that has them; the present files are kept in turn",
    )
    .argument("<id>")
    .option("--name <name>", "create a new container or volume of this name with the files instead", "")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/kept.ts")).restoreKept));
  kept
    .command("rm")
    .description("delete kept files; those of a volume need --now")
    .option("--now", "delete the files of a volume for good too")
    .argument("<ids...>")
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/kept.ts")).removeKept));
  kept
    .command("for")
    .description("set how long files are kept")
    .argument("<duration>", "such as 14d (default 7d)", parseDurationMs)
    .addOption(apiOption())
    .action(lazily<[number]>(async () => (await import("./verb/kept.ts")).keepFor));
}
