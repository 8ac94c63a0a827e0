/** Flags of the verbs that set up this machine itself. */

import type { Command } from "commander";
import type { OutputFormat } from "./output.ts";
import { outputOption } from "./shared-flags.ts";

const verbs = () => import("../machine/verbs.ts");

const settingUp = (command: Command): Command =>
  command
    .option("--name <name>", "the node's name (default: this machine's host name)")
    .option(
      "--address <address>",
      "the IPv4 address at which the other hosts reach this one (default: found by its routes)",
    )
    .option("--config <file>", "YAML or JSON with further settings under the keys 'agent' and 'api'")
    .option("--no-checks", "go on even if 'godwit doctor' finds that this machine cannot be a host");

export function addMachineVerbs(program: Command): void {
  settingUp(program.command("init"))
    .description("make a new cluster, with this machine as its control machine and first host")
    .option(
      "--api-name <name>",
      "a further name or address at which operators reach the API; can be repeated",
      (text: string, before: readonly string[] | undefined) => [...(before ?? []), text],
    )
    .action(async (_: unknown, self: Command) => await (await verbs()).init(self.opts()));
  settingUp(program.command("join"))
    .description("make this machine a host of a cluster")
    .argument("<token>", "as 'godwit init' and 'godwit node invite' print it; - reads it from standard input")
    .action(
      async (token: string, _: unknown, self: Command) => await (await verbs()).join(token, self.opts()),
    );
  program
    .command("leave")
    .description("take this machine out of its cluster, once it is drained")
    .option("--force", "do not ask the cluster, because it is gone", false)
    .action(async (_: unknown, self: Command) => await (await verbs()).leave(self.opts()));
  program
    .command("doctor")
    .description("check whether this machine can be a host, and say what helps")
    .addOption(outputOption())
    .action(
      async (_: unknown, self: Command) =>
        await (await verbs()).doctor(self.opts<{ output: OutputFormat }>().output),
    );
  const certificate = program.command("certificate").description("manage certificates: create, renew");
  certificate
    .command("create")
    .description("make an operator's certificate, on the control machine")
    .argument("<name>")
    .option("--out <folder>", "where the files go (default: the current folder)", ".")
    .action(
      async (name: string, _: unknown, self: Command) =>
        await (await verbs()).createCertificate(name, self.opts()),
    );
  certificate
    .command("renew")
    .description(
      "renew this machine's certificates that are past half of their life; a timer does this daily",
    )
    .option("--force", "renew all of them", false)
    .action(async (_: unknown, self: Command) => await (await verbs()).renewCertificates(self.opts()));
}
