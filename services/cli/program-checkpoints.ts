/** Flags of the `checkpoint` verbs. */

import type { Command } from "commander";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";

export function addCheckpointVerbs(program: Command): void {
  const checkpoint = program
    .command("checkpoint")
    .description(
      "save running containers to other nodes, and resume them from there: create, ls, restore, rm",
    );
  checkpoint
    .command("create")
    .description("take a checkpoint of a running container, which keeps running")
    .argument("<name>")
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/checkpoint.ts")).createCheckpoint));
  checkpoint
    .command("ls")
    .description("list checkpoints")
    .argument("[name]", "only checkpoints of this container")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string | undefined]>(async () => (await import("./verb/checkpoint.ts")).listCheckpoints));
  checkpoint
    .command("restore")
    .description(
      "resume a container that is stopped or on a lost node from a checkpoint, with its memory and files of that time; its TCP connections are closed",
    )
    .argument("<id>")
    .option("--node <name>", "resume it on this node, which must have a copy of the checkpoint", "")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/checkpoint.ts")).restoreCheckpoint));
  checkpoint
    .command("rm")
    .description("remove checkpoints")
    .argument("<ids...>")
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/checkpoint.ts")).removeCheckpoints));
}
