/** Flags of the verbs for applications. */

import type { Command } from "commander";
import type { ReadOptions } from "../application/input.ts";
import { addComposeFlags, type ComposeFlags, composeOptions } from "./compose-flags.ts";
import { EXIT, ExitWith } from "./failure.ts";
import type { OutputFormat } from "./output.ts";
import { TIMEOUT } from "./program-services.ts";
import { apiOption, detachOption, outputOption } from "./shared-flags.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface Files extends Common, ComposeFlags {
  readonly file?: readonly string[];
  readonly project?: string;
}
interface Changing extends Files {
  readonly dryRun: boolean;
  readonly detach: boolean;
  readonly timeout: number;
}
interface Planning {
  readonly prune: boolean;
  readonly adopt: boolean;
  readonly overwrite: boolean;
}

const FILES = "files and folders with an application, a compose file or services; - for standard input";

function withFiles(command: Command, { deploys }: { readonly deploys: boolean }): Command {
  command
    .option(
      "-f, --file <path>",
      "a file or folder, like the arguments; can be repeated",
      (path, before = []) => [...(before as string[]), path],
    )
    .option(
      "--project <name>",
      "the application's project (default: the file's, your only one, or its name)",
    );
  if (deploys)
    command
      .option("--prune", "remove what has left the files, except volumes", false)
      .option(
        "--overwrite",
        "let a mounted file of this machine replace what a container has made of it",
        false,
      )
      .option("--build", "build every image that has a build, also if nothing has changed")
      .option("--no-build", "build no image")
      .option("--no-cache", "like --build, but run every step again, and fetch bases from registries again")
      .option("--adopt", "take over what exists in the project and belongs to no application", false);
  return addComposeFlags(command, { deploys }).addOption(outputOption()).addOption(apiOption());
}

function pathsOf(given: readonly string[], { file = [] }: Files): string[] {
  const paths = [...file, ...given];
  if (paths.length > 0) return paths;
  throw new ExitWith(EXIT.usage, "missing required argument 'file'; see 'godwit --help'");
}

const readingOf = (flags: Files, deploys = true): ReadOptions => ({
  name: flags.projectName,
  project: flags.project,
  compose: composeOptions(flags, { deploys }),
});

export function addApplicationVerbs(program: Command): void {
  const apply = program
    .command("apply")
    .description("create or update an application or services from files, and wait for the roll-out")
    .argument("[file...]", FILES)
    .option("--dry-run", "only show what would change", false)
    .option(...TIMEOUT)
    .addOption(detachOption());
  withFiles(apply, { deploys: true }).action(async (given: string[], _: unknown, self: Command) => {
    const flags = self.optsWithGlobals<Changing & Planning>();
    const options = { ...flags, timeoutMs: flags.timeout, reading: readingOf(flags) };
    await (await import("./verb/apply.ts")).apply(pathsOf(given, flags), options);
  });
  const diff = program
    .command("diff")
    .description("show what 'apply' would change, field by field; exit code 0: nothing, 4: something")
    .argument("[file...]", FILES);
  withFiles(diff, { deploys: true }).action(async (given: string[], _: unknown, self: Command) => {
    const flags = self.optsWithGlobals<Files & Planning>();
    await (
      await import("./verb/apply.ts")
    ).diff(pathsOf(given, flags), { ...flags, reading: readingOf(flags) });
  });
  const down = program
    .command("down")
    .description("remove all of an application but its volumes")
    .argument("[file...]", "its files and folders, or its name")
    .option("-v, --volumes", "also remove its volumes, except those of mounted files and folders", false)
    .option("--dry-run", "only show what would be removed", false)
    .option(TIMEOUT[0], "how long to wait for its containers to stop (default 30m)", TIMEOUT[2], TIMEOUT[3])
    .addOption(detachOption());
  withFiles(down, { deploys: false }).action(async (given: string[], _: unknown, self: Command) => {
    const flags = self.optsWithGlobals<Changing & { volumes: boolean }>();
    const options = { ...flags, timeoutMs: flags.timeout, reading: readingOf(flags, false) };
    await (await import("./verb/application.ts")).down(pathsOf(given, flags), options);
  });
  program
    .command("schema")
    .description("print the JSON schema of application files and service files, for editors")
    .action(async () => {
      const { jsonSchema } = await import("../application/native/schema.ts");
      (await import("./output.ts")).printJson(jsonSchema());
    });
  const app = program.command("app").description("look at applications: ls, inspect");
  app
    .command("ls")
    .description("list applications")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (_: unknown, self: Command) => {
      await (await import("./verb/application.ts")).list(self.optsWithGlobals<Common>());
    });
  app
    .command("inspect")
    .description("show an application with all that it owns")
    .argument("<name>")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      await (await import("./verb/application.ts")).inspect(name, self.optsWithGlobals<Common>());
    });
}
