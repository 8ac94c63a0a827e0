/** Flags of the verbs that drain or evacuate nodes and return their containers. */

import { Option, type Command } from "commander";
import { GodwitError } from "../../shared/error.ts";
import { commandWords } from "./command-words.ts";
import type { OutputFormat } from "./output.ts";
import { parseCount, parseDurationMs } from "../../shared/text/quantity.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface MoveManyFlags extends Common {
  readonly parallel: number;
  readonly perLink: number;
  readonly dryRun: boolean;
  readonly detach: boolean;
  readonly cancel: boolean;
}
interface DrainFlags extends MoveManyFlags {
  readonly all?: boolean;
  readonly deadline: number;
  readonly waitConnections?: number;
  readonly force: boolean;
}

const count = (text: string): number => parseCount(text, "number of containers", 1);
const parallelOption = (): Option =>
  new Option("--parallel <number>", "containers to move at the same time (default 2)")
    .argParser(count)
    .default(0);
const perLinkOption = (): Option =>
  new Option("--per-link <number>", "of these, moves to or from any one other node (default 2)")
    .argParser(count)
    .default(0);
const waitConnectionsOption = (): Option =>
  new Option(
    "--wait-connections <duration>",
    "after the last move, wait this long at most for connections that go through the node (default 30s)",
  ).argParser(parseDurationMs);
const deadlineOption = (): Option =>
  new Option(
    "--deadline <duration>",
    "stop and restart elsewhere what could not be moved live within this time, such as 10m, unless its migration policy is never (default: no deadline)",
  )
    .argParser(parseDurationMs)
    .default(0);
const forceOption = (): Option =>
  new Option(
    "--force",
    "also move containers whose migration policy is never, and stop those that no other node can take",
  ).default(false);

export function addMaintenanceVerbs(program: Command, node: Command): void {
  for (const [verb, text] of [
    ["drain", "cordon a node and move all its containers away"],
    ["evacuate", "like drain, but remember the containers, so that 'node return' brings them back"],
  ] as const) {
    const command = node
      .command(verb)
      .description(text)
      .argument("<node>")
      .addOption(deadlineOption())
      .addOption(waitConnectionsOption())
      .addOption(parallelOption())
      .addOption(perLinkOption())
      .option("--dry-run", "only show where each container would go, and the expected cost", false)
      .addOption(forceOption())
      .option(
        "--cancel",
        `cancel the running ${verb === "drain" ? "drain" : "evacuation"}; moves under way are completed`,
        false,
      )
      .addOption(detachOption())
      .addOption(outputOption())
      .addOption(apiOption())
      .action(async (name: string, _: unknown, self: Command) => {
        const flags = self.optsWithGlobals<DrainFlags>();
        const { cancelMoves, drainOf, moveMany } = await import("./verb/drain.ts");
        if (flags.cancel) await cancelMoves(name, verb, flags);
        else await moveMany(name, drainOf(name, verb, { ...flags, deadlineMs: flags.deadline }), flags);
      });
    if (verb === "drain")
      command.option(
        "--all",
        "also move stopped containers and unused volumes, so that the node can be removed",
      );
  }
  node
    .command("return")
    .description("uncordon a node and move back the containers that were evacuated from it")
    .argument("<node>")
    .addOption(parallelOption())
    .addOption(perLinkOption())
    .option("--dry-run", "only show what would move back", false)
    .option("--cancel", "cancel the running return; moves under way are completed", false)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<MoveManyFlags>();
      const { cancelMoves, moveMany, returnOf } = await import("./verb/drain.ts");
      if (flags.cancel) await cancelMoves(name, "return", flags);
      else await moveMany(name, returnOf(name, flags), flags);
    });
  node
    .command("leaving")
    .description(
      "give notice that a host will be switched off: its containers move by priority, and the rest is checkpointed or saved. Without --in, show how that goes.",
    )
    .argument("[node]", "default: the host on which this runs")
    .option("--in <duration>", "the time until the host is switched off, such as 2m", parseDurationMs)
    .option("--dry-run", "only show what would make it", false)
    .option("--cancel", "cancel the notice: saved containers wake, and moved ones return", false)
    .option(
      "--agent-config <file>",
      "the configuration of this host's agent (default /etc/godwit/agent.json)",
    )
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string | undefined]>(async () => (await import("./verb/leaving.ts")).leaving));
  addMaintenanceRun(program.command("maintenance").description("maintain nodes one after the other: run"));
}

interface RunFlags extends Common {
  readonly nodes: string;
  readonly command?: string;
  readonly shell: boolean;
  readonly deadline: number;
  readonly waitConnections?: number;
  readonly parallel: number;
  readonly perLink: number;
  readonly force: boolean;
  readonly waitReady: number;
  readonly reboots: boolean;
  readonly dryRun: boolean;
}

function addMaintenanceRun(maintenance: Command): void {
  maintenance
    .command("run")
    .description(
      "for each node in turn: evacuate it, run a command on this machine, wait until the node is ready, and bring its containers back. In the command, {node} and $GODWIT_NODE are the node's name. Stops at the first failure.",
    )
    .argument("[command...]", "program and arguments, after --")
    .requiredOption("--nodes <names>", "nodes to maintain, in this order: n1,n2 or all")
    .option(
      "--command <text>",
      "the command as one text instead of after --; it is split into words, without a shell",
    )
    .option("--shell", "run --command with sh", false)
    .addOption(deadlineOption())
    .addOption(waitConnectionsOption())
    .addOption(parallelOption())
    .addOption(perLinkOption())
    .addOption(forceOption())
    .option(
      "--wait-ready <duration>",
      "how long to wait for a node after its command (default 10m)",
      parseDurationMs,
      600_000,
    )
    .option("--reboots", "the command reboots the node: wait until it has gone away and come back", false)
    .option("--dry-run", "only show what would be moved from each node", false)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (words: string[], _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<RunFlags>();
      const { runMaintenance } = await import("./verb/maintenance.ts");
      await runMaintenance({
        ...flags,
        deadlineMs: flags.deadline,
        waitReadyMs: flags.waitReady,
        argv: argvOf(words[0] === "--" ? words.slice(1) : words, flags),
      });
    });
}

function argvOf(words: readonly string[], { command, dryRun, shell }: RunFlags): readonly string[] {
  if (command === undefined) {
    if (words.length === 0 && !dryRun)
      throw new GodwitError("invalid", "no command given; put it after -- or in --command");
    if (shell) throw new GodwitError("invalid", "--shell needs --command");
    return words;
  }
  if (words.length > 0)
    throw new GodwitError("invalid", "give the command after -- or in --command, not both");
  return shell ? ["sh", "-c", command] : commandWords(command);
}
