/** Flags of the verbs for services. */

import type { Command } from "commander";
import type { OutputFormat } from "./output.ts";
import { apiOption, detachOption, outputOption } from "./shared-flags.ts";
import { parseCount, parseDurationMs } from "./quantity.ts";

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

export function addServiceVerbs(program: Command): void {
  program
    .command("convert")
    .description("print Godwit's services for a docker-compose file, and say what is left out")
    .argument("<file>", "or - for standard input")
    .action(async (file: string) => {
      await (await import("./verb/convert.ts")).convert(file);
    });
  const service = program.command("service").description("manage services: ls, inspect, scale, rollback, rm");
  service
    .command("ls")
    .description("list services")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (_: unknown, self: Command) => {
      const { list } = await import("./verb/service.ts");
      await list(self.optsWithGlobals<Common>());
    });
  service
    .command("inspect")
    .description("show a service with its containers and revisions")
    .argument("<name>")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const { inspect } = await import("./verb/service.ts");
      await inspect(name, self.optsWithGlobals<Common>());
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
      "revision to return to (default: the previous one)",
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
    .action(async (names: string[], _: unknown, self: Command) => {
      const { remove } = await import("./verb/service.ts");
      await remove(names, self.optsWithGlobals());
    });
}
