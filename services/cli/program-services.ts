/** Flags of the verbs for services. */

import { type Command, Option } from "commander";
import { logOptions } from "./log-flags.ts";
import { addComposeFlags, type ComposeFlags, composeOptions } from "./compose-flags.ts";
import type { OutputFormat } from "./output.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";
import { parseCount, parseDurationMs } from "../../shared/text/quantity.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface Waiting extends Common {
  readonly detach: boolean;
  readonly timeout: number;
}

/**
 * Default time to wait for a roll-out. Many containers may take long, but one that never starts must not
 * block the command forever.
 */
const TIMEOUT_MS = 30 * 60_000;
export const TIMEOUT = [
  "--timeout <duration>",
  "how long to wait for the roll-out (default 30m)",
  parseDurationMs,
  TIMEOUT_MS,
] as const;

const OF_LIVE_OUTPUT = ["follow", "tail", "since", "until", "timestamps"];

export function addServiceVerbs(program: Command): void {
  addComposeFlags(program.command("convert"), { deploys: false })
    .description("print Godwit's application file for compose files, and say what is left out")
    .argument("<file...>", "a compose file and its override files, or their folder; - for standard input")
    .action(async (files: string[], flags: ComposeFlags) => {
      const { convert } = await import("./verb/convert.ts");
      await convert(files, composeOptions(flags, { deploys: false }));
    });
  const service = program
    .command("service")
    .description("manage services: ls, inspect, ps, logs, history, scale, restart, rollback, rm");
  service
    .command("ls")
    .description("list services")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/service.ts")).list));
  service
    .command("inspect")
    .description("show a service with its containers and revisions")
    .argument("<name>")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/service.ts")).inspect));
  for (const [verb, description] of [
    ["ps", "list the containers of a service, with their revisions"],
    ["history", "list the revisions of a service: what has changed in each, and why it has failed"],
  ] as const)
    service
      .command(verb)
      .description(description)
      .argument("<name>")
      .addOption(outputOption())
      .addOption(apiOption())
      .action(async (name: string, _: unknown, self: Command) => {
        await (await import("./verb/service.ts"))[verb](name, self.optsWithGlobals<Common>());
      });
  const logs = service
    .command("logs")
    .description("print the output of all containers of a service, each line with its container's name")
    .argument("<name>")
    .option("--no-prefix", "leave out the names of the containers")
    .addOption(
      new Option("--failed", "print the last lines of the revision that has failed last").conflicts(
        OF_LIVE_OUTPUT,
      ),
    )
    .addOption(
      new Option("--revision <number>", "print the last lines of this failed revision")
        .argParser((text) => parseCount(text, "revision", 1))
        .conflicts(OF_LIVE_OUTPUT),
    )
    .action(lazily<[string]>(async () => (await import("./verb/service-logs.ts")).serviceLogs));
  for (const option of [...logOptions(), apiOption()]) logs.addOption(option);
  service
    .command("restart")
    .description("replace the containers as an update does, with the present configs and secrets")
    .argument("<name>")
    .option(...TIMEOUT)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<Waiting>();
      const { restart } = await import("./verb/service.ts");
      await restart(name, { ...flags, timeoutMs: flags.timeout });
    });
  service
    .command("scale")
    .description("change the number of containers")
    .argument("<name>")
    .argument("<replicas>", "", (text: string) => parseCount(text, "number of containers"))
    .option(...TIMEOUT)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, replicas: number, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<Waiting>();
      const { scale } = await import("./verb/service.ts");
      await scale(name, replicas, { ...flags, timeoutMs: flags.timeout });
    });
  service
    .command("rollback")
    .description("return to an earlier revision")
    .argument("<name>")
    .option(
      "--to <revision>",
      "revision to return to, from 'service history' (default: the last earlier one that has not failed)",
      (text: string) => parseCount(text, "revision", 1),
      0,
    )
    .option(...TIMEOUT)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<Waiting & { to: number }>();
      const { rollBack } = await import("./verb/service.ts");
      await rollBack(name, { ...flags, timeoutMs: flags.timeout });
    });
  service
    .command("rm")
    .description("stop and remove services and their containers")
    .argument("<names...>")
    .addOption(detachOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/service.ts")).remove));
}
