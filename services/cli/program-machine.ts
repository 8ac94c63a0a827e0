/** Flags of the verbs that work on machines, and not through the API alone. */

import { type Command, Option } from "commander";
import { EXIT, ExitWith } from "./failure.ts";
import type { OutputFormat } from "./output.ts";
import { parseDurationMs } from "../../shared/text/quantity.ts";
import { roleOption } from "./program-access.ts";
import { apiOption, outputOption } from "./shared-flags.ts";

const verbs = () => import("./verb/machine.ts");
const clusterVerbs = () => import("../machine/cluster-verbs.ts");
const collect = (text: string, before: readonly string[] | undefined): string[] => [...(before ?? []), text];

const settingUp = (command: Command): Command =>
  command
    .option("--name <name>", "the node's name (default: this machine's host name)")
    .option(
      "--address <address>",
      "the IPv4 address at which the other hosts reach this one (default: found by its routes)",
    )
    .option("--config <file>", "YAML or JSON with further settings under the keys 'agent' and 'api'")
    .option("--no-checks", "go on even if 'godwit doctor' finds that this machine cannot be a host");

function addControlVerbs(program: Command): void {
  const plane = program
    .command("control-plane")
    .description("change the control machines: add, remove, replace, finish");
  const change = async (add: string[], remove: string[]) =>
    await (await clusterVerbs()).changeControl({ add, remove });
  plane
    .command("add")
    .description("make two or four more hosts control machines")
    .argument("<nodes...>")
    .action((nodes: string[]) => change(nodes, []));
  plane
    .command("remove")
    .description("make two or four control machines ordinary hosts")
    .argument("<nodes...>")
    .action((nodes: string[]) => change([], nodes));
  plane
    .command("replace")
    .description("replace a control machine with another host; the former one may be gone")
    .argument("<former>")
    .argument("<node>")
    .action((former: string, node: string) => change([node], [former]));
  plane
    .command("finish")
    .description("end a change that was interrupted; a unit does this by itself")
    .option("--take-over", "the machine that began the change is gone for good", false)
    .action(async (_: unknown, self: Command) => await (await clusterVerbs()).finishControl(self.opts()));
  program
    .command("upgrade")
    .description("install another version on all machines, one after the other; containers keep running")
    .option("--to <file>", "a Debian package of Godwit (default: the newest in this machine's apt sources)")
    .option("--evacuate", "move the containers away from each host first, and back afterwards", false)
    .addOption(
      new Option("--timeout <duration>", "how long to wait for each machine (default 5m)")
        .argParser(parseDurationMs)
        .default(300_000, "5m"),
    )
    .action(async (_: unknown, self: Command) => await (await clusterVerbs()).upgradeAll(self.opts()));
  const cluster = program
    .command("cluster")
    .description("back up or restore the control plane: backup, restore");
  cluster
    .command("backup")
    .description("write the control state, keys and images to an encrypted file, on a control machine")
    .argument("<file>")
    .requiredOption("--key <file>", "the key that opens it; it is made if there is none")
    .action(
      async (file: string, _: unknown, self: Command) =>
        await (await clusterVerbs()).backUp(file, self.opts()),
    );
  settingUp(cluster.command("restore"))
    .description(
      "make this machine the control machine of a cluster that has lost its own, and adopt what runs",
    )
    .argument("<file>")
    .requiredOption("--key <file>", "the key of the backup")
    .option("--gone <node>", "a node that is off for good; can be repeated", collect)
    .action(
      async (file: string, _: unknown, self: Command) => await (await verbs()).restore(file, self.opts()),
    );
}

export function addMachineVerbs(program: Command): void {
  program
    .command("dev")
    .description("run a whole cluster on this machine: dev up | start | down | status | exec NODE -- CMD…")
    .allowUnknownOption()
    .argument("[args...]");
  settingUp(program.command("init"))
    .description("make a new cluster, with this machine as its control machine and first host")
    .option(
      "--api-name <name>",
      "a further name or address at which operators reach the API; can be repeated",
      collect,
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
    .description("check whether a machine can be a host, and say what helps")
    .argument("[node]", "another host, from a control machine (default: this machine; with --try, all hosts)")
    .option(
      "--try",
      "move, checkpoint, sleep and wake a built-in program on the cluster's hosts, and print the pauses",
      false,
    )
    .addOption(apiOption())
    .addOption(outputOption())
    .action(async (node: string | undefined, own: { api?: string }, self: Command) => {
      const options = self.optsWithGlobals<{
        api?: string;
        context?: string;
        output: OutputFormat;
        try: boolean;
      }>();
      if (options.try) return await (await import("./trial/verb.ts")).tryHosts(node, options);
      if ((own.api ?? options.context) !== undefined)
        throw new ExitWith(EXIT.usage, "'doctor' takes --api and --context only with --try");
      await (await verbs()).doctor(node, options.output);
    });
  program
    .command("report")
    .description("write what a bug report needs into one text file, without secrets")
    .argument("[file]", "a new file (default: godwit-report-TIME.txt)")
    .addOption(apiOption())
    .action(async (file: string | undefined, _: unknown, self: Command) => {
      const { report } = await import("./report/verb.ts");
      await report(file, self.optsWithGlobals());
    });
  const certificate = program
    .command("certificate")
    .description("manage certificates: create, renew, replace-authority");
  certificate
    .command("create")
    .description("make an operator's certificate, on a control machine; a new name needs --role")
    .argument("<name>")
    .addOption(roleOption().makeOptionMandatory(false))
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
  certificate
    .command("replace-authority")
    .description("give all machines a new authority, after the key of the old one was stolen")
    .action(async () => await (await clusterVerbs()).newAuthority());
  addControlVerbs(program);
}
