/** Flags of the verbs for containers. */

import { Option, type Command } from "commander";
import { GodwitError } from "../../shared/error.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { addVariable } from "../../proto/settings/parse/assignment.ts";
import { logOptions } from "./log-flags.ts";
import type { OutputFormat } from "./output.ts";
import { addEndVerbs, addRunVerb } from "./program-run.ts";
import { parseDurationMs, parseRate } from "../../shared/text/quantity.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";
import { parseMode } from "../text/words.ts";

interface Assignments {
  readonly [name: string]: string;
}
interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}

const variable = (text: string, before: Assignments): Assignments => addVariable(text, before, process.env);
const NOTHING: Assignments = {};

const formatOption = (flags: string, example: string): Option =>
  new Option(`${flags} <template>`, `print each by a template as Docker's, such as ${example}`).conflicts(
    "output",
  );

export function addContainerVerbs(program: Command): void {
  addRunVerb(program);
  program
    .command("ps")
    .description("list containers")
    .option("--node <name>", "only containers on this node")
    .option("--project <name>", "only containers of this project")
    .option("-a, --all", "with -q or --format, also those that have ended; the table always has them", false)
    .addOption(
      new Option("-q, --quiet", "print only their ids").default(false).conflicts(["output", "format"]),
    )
    .option(
      "-f, --filter <key=value>",
      "only those with this name, id, label, status, exited, health, ancestor, volume, network, publish, node or service; can be repeated",
      (text: string, before: readonly string[]) => [...before, text],
      [],
    )
    .addOption(formatOption("--format", "'{{.Names}} {{.Status}}'"))
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/ps.ts")).ps));
  program
    .command("inspect")
    .description("show the settings and state of containers")
    .argument("<names...>")
    .addOption(formatOption("-f, --format", "'{{.State.ExitCode}}'"))
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/ps.ts")).inspect));
  program
    .command("why")
    .description("explain why a container is where it is, and where it can move")
    .argument("<name>")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/why.ts")).why));
  program
    .command("exec")
    .description("run a command in a container, and exit with its exit code")
    .passThroughOptions()
    .argument("<name>")
    .argument("<command...>", "put it after --")
    .option("-i, --interactive", "pass standard input to the command", false)
    .option("-t, --tty", "run the command in a terminal", false)
    .option("-e, --env <name=value>", "set an environment variable; can be repeated", variable, NOTHING)
    .option("-u, --user <user[:group]>", "run as this user", "")
    .option("-w, --workdir <path>", "run in this directory", "")
    .addOption(apiOption())
    .action(async (name: string, command: string[], _: unknown, self: Command) => {
      const { exec } = await import("./verb/exec.ts");
      // Options end at NAME in `exec NAME -- CMD`, so the dashes arrive as a word of the command.
      await exec(name, command[0] === "--" ? command.slice(1) : command, self.optsWithGlobals());
    });
  program
    .command("enter")
    .description("open a login shell in a container")
    .argument("<name>")
    .option("-u, --user <user[:group]>", "run it as this user instead of root", "0")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/exec.ts")).enter));
  program
    .command("console")
    .description("open the login prompt of a system container, which needs no network")
    .argument("<name>")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/exec.ts")).logIn));
  program
    .command("cp")
    .description("copy a file or a folder into a running container or out of it; needs sh and tar there")
    .argument("<source>", "a local path, or CONTAINER:PATH")
    .argument("<destination>", "a path on the other side; an existing folder receives the copy")
    .addOption(apiOption())
    .action(lazily<[string, string]>(async () => (await import("./verb/cp.ts")).copy));
  const logs = program
    .command("logs")
    .description("print the output of a container, including that from before a move")
    .argument("<name>")
    .action(lazily<[string]>(async () => (await import("./verb/stream.ts")).logs));
  for (const option of [...logOptions(), apiOption()]) logs.addOption(option);
  for (const [action, text] of [
    ["stop", "stop containers (stop signal, then SIGKILL) without removing them"],
    ["start", "start stopped containers"],
    ["restart", "stop containers and start them again"],
  ] as const) {
    const verb = program.command(action).description(text).argument("<names...>");
    if (action !== "stop")
      verb.option(
        "--anew",
        "if it waits for a lost node: give up its files there, and restart it from its image on another node",
        false,
      );
    verb
      .addOption(detachOption())
      .addOption(apiOption())
      .action(async (names: string[], _: unknown, self: Command) => {
        const flags = self.optsWithGlobals<{ api?: string; detach: boolean; anew?: boolean }>();
        if (flags.anew === true) {
          const { restartFromImage } = await import("./verb/restart-from-image.ts");
          await restartFromImage(names, flags);
          return;
        }
        const { act } = await import("./verb/lifecycle.ts");
        await act(action, names, flags);
      });
  }
  program
    .command("kill")
    .description("stop containers at once by SIGKILL, or send them another signal")
    .argument("<names...>")
    .option(
      "-s, --signal <signal>",
      "such as HUP, SIGUSR1 or 15; if that ends one, its restart policy applies",
      "KILL",
    )
    .addOption(detachOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/signal.ts")).kill));
  for (const [action, text] of [
    ["pause", "freeze the processes of containers; they do not move until they are unpaused"],
    ["unpause", "let paused containers run again"],
    ["sleep", "save containers to disk and free their memory; the next packet wakes them"],
    ["wake", "let sleeping containers run again"],
  ] as const)
    program
      .command(action)
      .description(text)
      .argument("<names...>")
      .addOption(detachOption())
      .addOption(apiOption())
      .action(async (names: string[], _: unknown, self: Command) => {
        if (action === "pause" || action === "unpause")
          await (await import("./verb/signal.ts")).setPaused(action, names, self.optsWithGlobals());
        else await (await import("./verb/sleep.ts")).sleepOrWake(action, names, self.optsWithGlobals());
      });
  addEndVerbs(program);
  program
    .command("rm")
    .description("remove containers and their files; volumes and the data below an image's VOLUME stay")
    .argument("<names...>")
    .option("-f, --force", "also remove running containers", false)
    .addOption(detachOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/lifecycle.ts")).remove));
  program
    .command("move")
    .description("move a container to another node while it runs")
    .argument("<name>")
    .argument("[node]", "target node; if left out, the scheduler chooses one", "")
    .option(
      "--mode <mode>",
      "auto (default), cold, checkpoint, precopy or postcopy",
      parseMode,
      MigrationMode.AUTO,
    )
    .option(
      "--bandwidth <rate>",
      "network bandwidth that the move may use outside its blackout, such as 20m or 100mbit; 0: the limit configured on the agents",
      parseRate,
      0,
    )
    .option(
      "--blackout-budget <duration>",
      "longest pause that this move may cause, such as 300ms; replaces the container's own budget",
      parseDurationMs,
      0,
    )
    .option(
      "--verify",
      "compare all of its memory and files on both nodes before the switch; lengthens the pause",
    )
    .option("--no-verify", "do not verify this move, whatever is set for the container or the cluster")
    .option("--stopped", "also move a stopped container: its files move, and it does not run")
    .option("--dry-run", "only show the target and the expected cost, or why it cannot move", false)
    .option("--cancel", "cancel the running move; the container stays on its source node", false)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, node: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<
        Common & {
          mode: MigrationMode;
          blackoutBudget: number;
          bandwidth: number;
          dryRun: boolean;
          verify?: boolean;
          stopped?: boolean;
          cancel: boolean;
          detach: boolean;
        }
      >();
      const { cancelMoveOf, move } = await import("./verb/move.ts");
      if (flags.cancel) {
        if (node !== "")
          throw new GodwitError("invalid", "--cancel takes no node; use 'godwit move --cancel NAME'");
        await cancelMoveOf(name, flags);
        return;
      }
      await move(name, node, {
        ...flags,
        blackoutBudgetMs: flags.blackoutBudget,
        bandwidthBytesPerSecond: flags.bandwidth,
      });
    });
}
