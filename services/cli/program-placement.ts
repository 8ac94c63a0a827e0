/** Flags of the verbs for projects and for the cluster's placement strategy. */

import type { Command } from "commander";
import { type CallLimits, DEFAULT_CALL_LIMITS } from "../../proto/contract/call-limits.ts";
import { USUAL_CONTAINER_LIMITS } from "../../proto/contract/isolation.ts";
import type { SetProjectRequest } from "../../proto/gen/godwit/v1/api.ts";
import type { OutputFormat } from "./output.ts";
import { parseBytes, parseCount, parseCpuMillis } from "../../shared/text/quantity.ts";
import { sizeText } from "../../proto/settings/plain.ts";
import { apiOption, lazily, outputOption } from "./shared-flags.ts";
import { DOMAINS } from "../../proto/settings/declared/routes.ts";
import { RATE_LIMITS } from "../../proto/settings/declared/limits.ts";
import { fromFlags, optionsOf } from "../../proto/settings/table.ts";
import { parseStrategy } from "../../proto/settings/words.ts";
import { commandOption } from "../settings/options.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface ProjectFlags extends Common, Partial<CallLimits> {
  readonly memory?: number;
  readonly cpus?: number;
  readonly disk?: number;
  readonly containers?: number;
  readonly images?: number;
  readonly imageSize?: number;
  readonly volumes?: number;
  readonly volumeSize?: number;
  readonly outbound?: boolean;
  readonly isolated?: boolean;
  readonly containerMemory?: number;
  readonly containerPids?: number;
  readonly containerDisk?: number;
}

export function addPlacementVerbs(program: Command): void {
  addProjectVerbs(program.command("project").description("quotas for groups of containers: ls, set, rm"));
  program
    .command("placement")
    .description("show or set the cluster's default for placing containers")
    .argument(
      "[strategy]",
      "spread (on the emptiest node) or pack (on the fullest that has room); if left out, show the default",
      parseStrategy,
    )
    .addOption(outputOption())
    .addOption(apiOption())
    .action(
      lazily<[ReturnType<typeof parseStrategy> | undefined]>(
        async () => (await import("./verb/placement.ts")).placementDefault,
      ),
    );
}

function addProjectVerbs(project: Command): void {
  project
    .command("ls")
    .description("list projects with their use and limits")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/placement.ts")).projects));
  const set = project
    .command("set")
    .description(
      "limit the total of a project's containers, images and volumes; limits not given stay as they are, 0 removes one",
    )
    .argument("<project>")
    .option("--memory <size>", "total of their memory limits, such as 10g", parseBytes)
    .option("--cpus <number>", "total of their CPU limits, such as 8", parseCpuMillis)
    .option("--disk <size>", "total of their disk limits and volumes, such as 100g", parseBytes)
    .option("--containers <number>", "number of containers", (text: string) =>
      parseCount(text, "number of containers"),
    )
    .option("--images <number>", "number of its images and snapshots", (text: string) =>
      parseCount(text, "number of images"),
    )
    .option("--image-size <size>", "total size of its images and snapshots, such as 20g", parseBytes)
    .option("--volumes <number>", "number of its volumes", (text: string) =>
      parseCount(text, "number of volumes"),
    )
    .option("--volume-size <size>", "total size of its volumes, such as 100g", parseBytes)
    .option("--outbound", "let its containers open connections to the outside (default)")
    .option("--no-outbound", "let none of them do that")
    .option(
      "--isolated",
      "isolate each new container and give it limits; recommended if other people have roles in it",
    )
    .option("--no-isolated", "lift that rule; its containers stay as they are")
    .option(
      "--container-memory <size>",
      `if isolated: default memory limit of a container (at first ${sizeText(USUAL_CONTAINER_LIMITS.containerMemoryBytes)})`,
      parseBytes,
    )
    .option(
      "--container-pids <number>",
      `if isolated: default limit of processes, and the highest that members may set (at first ${USUAL_CONTAINER_LIMITS.containerPids})`,
      (text: string) => parseCount(text, "number of processes"),
    )
    .option(
      "--container-disk <size>",
      `if isolated: default disk quota of a container (at first ${sizeText(USUAL_CONTAINER_LIMITS.containerDiskBytes)})`,
      parseBytes,
    );
  for (const option of [...DOMAINS.options, ...optionsOf(RATE_LIMITS)]) set.addOption(commandOption(option));
  for (const [flag, what, byDefault] of [
    ["--call-rate", "calls of the API each second", DEFAULT_CALL_LIMITS.callRate],
    ["--open-calls", "calls in progress at once", DEFAULT_CALL_LIMITS.openCalls],
    ["--open-streams", "streams open at once, such as logs and exec", DEFAULT_CALL_LIMITS.openStreams],
  ] as const)
    set.option(`${flag} <number>`, `its members' ${what} (at first ${byDefault})`, (text: string) =>
      parseCount(text, flag),
    );
  set
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<ProjectFlags>();
      const { setProject } = await import("./verb/placement.ts");
      const request: SetProjectRequest = {
        name,
        ...fromFlags(RATE_LIMITS, self.opts()),
        callRate: flags.callRate,
        openCalls: flags.openCalls,
        openStreams: flags.openStreams,
        ...(flags.memory === undefined ? {} : { memoryBytes: flags.memory }),
        ...(flags.cpus === undefined ? {} : { cpuMillis: flags.cpus }),
        ...(flags.disk === undefined ? {} : { diskBytes: flags.disk }),
        ...(flags.containers === undefined ? {} : { containers: flags.containers }),
        images: flags.images,
        imageBytes: flags.imageSize,
        volumes: flags.volumes,
        volumeBytes: flags.volumeSize,
        isolated: flags.isolated,
        domains: DOMAINS.value(self.opts()),
        containerMemoryBytes: flags.containerMemory,
        containerPids: flags.containerPids,
        containerDiskBytes: flags.containerDisk,
        ...(flags.outbound === undefined ? {} : { noOutbound: !flags.outbound }),
      };
      await setProject(request, flags);
    });
  project
    .command("rm")
    .description("remove a project's limits and rules; its containers keep running")
    .argument("<project>")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/placement.ts")).removeProject));
}
