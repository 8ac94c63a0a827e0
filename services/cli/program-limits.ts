/** Flags of the `limits` verbs, for the default limits of containers. */

import type { Command } from "commander";
import { GodwitError } from "../../shared/error.ts";
import {
  parseMemoryDefault,
  parseOpenFiles,
  parseProcesses,
  type MemoryDefault,
} from "../../proto/settings/parse/limits.ts";
import type { OutputFormat } from "./output.ts";
import { parseBytes } from "../../shared/text/quantity.ts";
import { apiOption, lazily, outputOption } from "./shared-flags.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface SetFlags extends Common {
  readonly recommended: boolean;
  readonly memory?: MemoryDefault;
  readonly pids?: number;
  readonly files?: number;
  readonly logSize?: number;
}

export function addLimitVerbs(program: Command): void {
  const limits = program.command("limits").description("default limits of new containers: ls, set");
  limits
    .command("ls")
    .description("show the default limits")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/limits.ts")).showLimits));
  limits
    .command("set")
    .description("change the defaults for containers created from now on; limits not given stay as they are")
    .option("--recommended", "start from the defaults of a new cluster", false)
    .option(
      "--memory <size>",
      "memory of a container, such as 8g, 50% (of the host), or none",
      parseMemoryDefault,
    )
    .option("--pids <number>", "processes and threads of a container, or none", parseProcesses)
    .option("--files <number>", "open files in each process, or none", parseOpenFiles)
    .option("--log-size <size>", "how much of a container's output to keep, such as 16m", parseBytes)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (_: unknown, self: Command) => {
      const { files, logSize, memory, pids, recommended, ...common } = self.optsWithGlobals<SetFlags>();
      const request = {
        recommended,
        ...memory,
        ...(pids === undefined ? {} : { pids }),
        ...(files === undefined ? {} : { openFiles: files }),
        ...(logSize === undefined ? {} : { logBytes: logSize }),
      };
      if (!recommended && Object.keys(request).length === 1)
        throw new GodwitError(
          "invalid",
          "nothing to set; give an option such as --memory 50% or --recommended",
        );
      const { setLimits } = await import("./verb/limits.ts");
      await setLimits(request, common);
    });
}
