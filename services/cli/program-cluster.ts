/** Flags of the verbs for the cluster, its nodes and migrations. */

import type { Command } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { OutputFormat } from "./output.ts";
import { addMaintenanceVerbs } from "./program-maintenance.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";
import { parseCount, parseDurationMs, parseKey, parseSinceMs } from "../../shared/text/quantity.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}

interface EventFlags extends Common {
  readonly follow: boolean;
  readonly since: number;
  readonly project?: string;
  readonly kind?: string[];
  readonly subject?: string;
}

export function addClusterVerbs(program: Command): void {
  program
    .command("status")
    .description("show the leader, log position, versions and warnings")
    .option("--check", "exit with 5 if there is a warning, a lost node or a silent scheduler", false)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/inspect.ts")).status));
  program
    .command("migrations")
    .description("list running and past migrations, with phases and times")
    .argument("[id]", "show this one in detail")
    .option("--container <name>", "only migrations of this container")
    .option(
      "--limit <number>",
      "show at most this many, newest first (default 100)",
      (text: string) => parseCount(text, "limit", 1),
      100,
    )
    .option("--trace", "show each step of the move and of its blackout; into a file or a pipe, as HTML")
    .option("--whole", "with --trace -o json: list the steps of the whole move instead of the blackout's")
    .option("--cancel <id>", "cancel a running migration; the container stays on its source node")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (id: string | undefined, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<
        Common & { container?: string; limit: number; cancel?: string; trace?: boolean; whole?: boolean }
      >();
      if (flags.trace === true && id === undefined)
        throw new GodwitError("invalid", "--trace needs the id of a migration");
      if (flags.cancel === undefined) {
        const { migrations } = await import("./verb/inspect.ts");
        await migrations(id, flags);
      } else {
        if (id !== undefined) throw new GodwitError("invalid", "give only one id, after --cancel");
        const { cancel } = await import("./verb/move.ts");
        await cancel(flags.cancel, flags);
      }
    });
  const node = program
    .command("node")
    .description(
      "manage nodes: ls, invite, label, zone, cordon, uncordon, drain, evacuate, return, wake, exempt, trust, rm",
    );
  addNodeVerbs(node);
  addMaintenanceVerbs(program, node);
  program
    .command("events")
    .description("show what happened in the cluster")
    .option("-f, --follow", "keep printing new events", false)
    .option(
      "--since <time>",
      "only events since this time, or since this long ago, such as 10m",
      (text: string) => parseSinceMs(text, Date.now()),
      0,
    )
    .option("--project <name>", "only events of this project")
    .option(
      "--kind <kind>",
      "only events of this kind, such as container.exited or 'node.*'; can be repeated",
      (kind: string, earlier: string[] | undefined) => [...(earlier ?? []), kind],
    )
    .option("--subject <name>", "only events of this container, service, node or the like")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (_: unknown, self: Command) => {
      const {
        kind: kinds = [],
        project = "",
        since,
        subject = "",
        ...flags
      } = self.optsWithGlobals<EventFlags>();
      const { events } = await import("./verb/events.ts");
      await events({ ...flags, sinceMs: since, filter: { kinds, project, subject } });
    });
}

function addNodeVerbs(node: Command): void {
  node
    .command("ls")
    .description("list nodes")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/inspect.ts")).nodes));
  node
    .command("invite")
    .description("print the command with which a new host joins")
    .option(
      "--valid <duration>",
      "how long the invitation is valid, at most 24h (default 1h)",
      parseDurationMs,
    )
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/node.ts")).invite));
  for (const [verb, text] of [
    ["cordon", "stop placing containers on nodes"],
    ["uncordon", "allow containers on nodes again"],
  ] as const) {
    node
      .command(verb)
      .description(text)
      .argument("<nodes...>")
      .addOption(apiOption())
      .action(async (names: string[], _: unknown, self: Command) => {
        const { setSchedulable } = await import("./verb/node.ts");
        await setSchedulable(names, verb === "uncordon", self.optsWithGlobals());
      });
  }
  node
    .command("label")
    .description("set labels of a node (zone=a) or remove them (zone-)")
    .argument("<node>")
    .argument("<labels...>")
    .addOption(apiOption())
    .action(lazily<[string, string[]]>(async () => (await import("./verb/placement.ts")).labelNode));
  node
    .command("zone")
    .description("put a node into a trust zone; its containers never leave the zone")
    .argument("<node>")
    .argument("<zone>", "name of the zone, such as dmz; none takes the node out of its zone")
    .addOption(apiOption())
    .action(async (name: string, zone: string, _: unknown, self: Command) => {
      const { setZone } = await import("./verb/node.ts");
      await setZone(name, zone === "none" ? "" : zone, self.optsWithGlobals());
    });
  node
    .command("wake")
    .description("switch on hosts that are off to save power, and wait until they are ready")
    .argument("<nodes...>")
    .addOption(detachOption())
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/power.ts")).wakeNodes));
  node
    .command("exempt")
    .description("never switch these hosts off to save power")
    .argument("<nodes...>")
    .option("--cancel", "allow it again", false)
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/power.ts")).exemptNodes));
  node
    .command("trust")
    .description("accept a node's new stream key, for example after it lost its data folder")
    .argument("<node>")
    .argument("<key>", "the new key, as the node's agent logs it", parseKey)
    // One key in 64 begins with a dash.
    .allowUnknownOption()
    .addOption(apiOption())
    .action(lazily<[string, Buffer]>(async () => (await import("./verb/node.ts")).trustKey));
  node
    .command("rm")
    .description("remove a node that is gone for good; its containers resume or restart on other nodes")
    .argument("<node>")
    .option(
      "--is-off",
      "you have checked that the machine is off, so that nothing runs there any more",
      false,
    )
    .option(
      "--stolen",
      "mark the host as stolen: the cluster refuses it for good, even if it still reports",
      false,
    )
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/node.ts")).removeNode));
}
