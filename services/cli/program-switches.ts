/** Flags of the verbs about failover, and of those that turn a setting of the whole cluster on or off. */

import { type Command, Option } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { OutputFormat } from "./output.ts";
import { parseDurationMs, parseCount } from "../../shared/text/quantity.ts";
import { apiOption, lazily, outputOption } from "./shared-flags.ts";

const parseSwitch = (text: string): boolean => {
  if (text !== "on" && text !== "off")
    throw new GodwitError("invalid", `invalid setting ${JSON.stringify(text)}; use on or off`);
  return text === "on";
};

export function addSwitchVerbs(program: Command): void {
  program
    .command("failover")
    .description("show or set whether containers of lost nodes are restarted elsewhere")
    .argument("[on|off]", "if left out, show the present setting", parseSwitch)
    .option(
      "--lease <duration>",
      "how long a host may be silent before it is lost, from 6s to 1h",
      parseDurationMs,
    )
    .addOption(
      new Option(
        "--ack [names...]",
        "print what failovers have lost, of these containers or of all, and clear the warnings of that",
      ).conflicts("lease"),
    )
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[boolean | undefined]>(async () => (await import("./verb/failover.ts")).failover));
  program
    .command("what-if")
    .description("show which containers would come back, where and when, if these hosts died now")
    .argument("<node...>", "a node, or a label of nodes such as rack=a")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/what-if.ts")).whatIf));
  program
    .command("protect")
    .description("show or set the replicas and backups that volumes get by default")
    .argument("[project]", "if left out, the whole cluster")
    .option("--copies <count>", "2 gives volumes a replica on another node", (text) =>
      parseCount(text, "copies", 1),
    )
    .option(
      "--backup-every <duration>",
      "back up all volumes, with their containers, this often, such as 24h, or never",
      (text) => (text === "never" ? 0 : parseDurationMs(text)),
    )
    .addOption(new Option("--reset", "remove both settings").conflicts(["copies", "backupEvery"]))
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (project: string | undefined, _: unknown, self: Command) => {
      const { protect } = await import("./verb/protect.ts");
      await protect(project ?? "", self.optsWithGlobals());
    });
  program
    .command("drain-on-shutdown")
    .description("show or set whether a host that reboots or powers off first moves or saves its containers")
    .argument("[on|off]", "if left out, show the present setting", parseSwitch)
    .option(
      "--deadline <duration>",
      "how long that may hold a shutdown up, from 10s to 25m (default 5m)",
      parseDurationMs,
    )
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (enabled: boolean | undefined, _: unknown, self: Command) => {
      const { drainOnShutdown } = await import("./verb/leaving.ts");
      await drainOnShutdown(
        enabled,
        self.optsWithGlobals<{ api?: string; output: OutputFormat; deadline?: number }>(),
      );
    });
  program
    .command("verify-moves")
    .description("show or set whether live moves and checkpoints are verified, which lengthens their pause")
    .argument("[on|off]", "if left out, show the present setting", parseSwitch)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[boolean | undefined]>(async () => (await import("./verb/verify-moves.ts")).verifyMoves));
  program
    .command("direct-moves")
    .description(
      "show or set whether the hosts of a move send to each other directly instead of through NATS",
    )
    .argument("[on|off]", "if left out, show the present setting", parseSwitch)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[boolean | undefined]>(async () => (await import("./verb/direct-moves.ts")).directMoves));
}
