/** Flags of the verbs that make and manage images. */

import { resolve } from "node:path";
import { type Command, Option } from "commander";
import type { ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";
import type { Build, BuildSecret } from "../application/model.ts";
import { addAssignment, addVariable } from "../../proto/settings/parse/assignment.ts";
import type { OutputFormat } from "./output.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface ConfigFlags extends Common {
  readonly stopSignal: string;
  readonly entrypoint: string[];
  readonly cmd: string[];
  readonly env: { readonly [name: string]: string };
  readonly workdir: string;
  readonly user: string;
}
const more = (word: string, before: readonly string[]): string[] => [...before, word];
const NO_WORDS: string[] = [];

const withConfigFlags = (verb: Command): Command =>
  verb
    .option("--entrypoint <word>", "replace the image's entrypoint; repeat it for each word", more, NO_WORDS)
    .option("--cmd <word>", "replace the image's command; repeat it for each word", more, NO_WORDS)
    .option(
      "-e, --env <name=value>",
      "add an environment variable; can be repeated",
      (text: string, before: { [name: string]: string }) => addAssignment(text, before, "variable"),
      {},
    )
    .option("-w, --workdir <path>", "replace the image's working directory", "")
    .option("-u, --user <user[:group]>", "replace the image's user", "")
    .option("--stop-signal <signal>", "replace the image's stop signal, such as SIGINT", "");

const configOf = ({ cmd, entrypoint, env, stopSignal, user, workdir }: ConfigFlags): ImageConfig => ({
  entrypoint,
  cmd,
  user,
  stopSignal,
  workingDir: workdir,
  env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
  volumes: [],
  exposedPorts: [],
  health: undefined,
});

export function addImageVerbs(program: Command): void {
  addCommitVerbs(program);
  const image = program
    .command("image")
    .description("manage images: import, pull, build, export, ls, rm, prune");
  withConfigFlags(image.command("import"))
    .description(
      "import a root file system (a folder, a tar or a squashfs), a docker-archive, an OCI layout or an Incus image",
    )
    .argument("<name>")
    .argument("<path>", "a file (also .gz, .zst, .xz or .bz2), a folder, or - for standard input")
    .option("--format <format>", "auto, tar, docker-archive, oci or incus (default auto)", "auto")
    .option("--project <name>", "only this project may use it (default: all, or your only one)")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, path: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<ConfigFlags & { format: string }>();
      const { importImage } = await import("./verb/image.ts");
      await importImage(name, path, { ...flags, config: configOf(flags) });
    });
  image
    .command("pull")
    .description("import an image from a registry")
    .argument("<reference>", "such as redis:7 or registry.example.org/team/app:1.2")
    .option("--name <name>", "its name in the cluster (default: the reference)")
    .option("--insecure", "accept a registry without TLS or with an unknown certificate", false)
    .option("--force", "download it even if it has not changed")
    .option("--project <name>", "the project that gets it (default: the one that has it, or else yours)")
    .addOption(new Option("--shared", "let all projects use it").conflicts("project"))
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await import("./verb/image.ts")).pull));
  addBuildVerb(image);
  image
    .command("ls")
    .description("list images")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/inspect.ts")).images));
  image
    .command("rm")
    .description("remove images that no container uses")
    .argument("<names...>")
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await import("./verb/image.ts")).removeImages));
  image
    .command("export")
    .description("write an image as a tar, for 'image import', 'docker load' or 'podman load'")
    .argument("<name>")
    .argument("<path>", "a file, or - for standard output")
    .addOption(apiOption())
    .action(async (name: string, path: string, _: unknown, self: Command) => {
      const { download } = await import("./download.ts");
      await download(name, path, self.optsWithGlobals(), (stub) => stub.exportImage({ name }));
    });
  image
    .command("prune")
    .description("list the images that no container, service or kept files need")
    .option("-y, --yes", "remove them", false)
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/image-prune.ts")).pruneImages));
}

interface BuildFlags extends Common {
  readonly file?: string;
  readonly buildArg?: Build["args"];
  readonly target?: string;
  readonly secret?: readonly BuildSecret[];
  readonly cache: boolean;
}

function addSecret(text: string, before: readonly BuildSecret[] = []): BuildSecret[] {
  const [, id, file, env = id] = /^id=([^,]+)(?:,(?:src|source)=(.+)|,env=([^,]+))?$/.exec(text) ?? [];
  if (id === undefined)
    throw new GodwitError("invalid", "invalid secret; use id=ID,src=FILE or id=ID,env=VARIABLE");
  return [...before, { id, file, env }];
}

function addBuildVerb(image: Command): void {
  image
    .command("build")
    .description("build an image from a Dockerfile with this machine's Docker or buildah, and import it")
    .argument("<name>")
    .argument("[folder]", "the context (default: the working directory)")
    .option("-f, --file <path>", "the Dockerfile (default: the one in the context)")
    .option(
      "--build-arg <name=value>",
      "set an ARG; can be repeated",
      (text: string, before?: Build["args"]) => addVariable(text, before ?? {}, process.env),
    )
    .option("--target <stage>", "build this stage instead of the last")
    .option(
      "--secret <secret>",
      "id=ID,src=FILE or id=ID,env=VARIABLE, for RUN --mount=type=secret; can be repeated",
      addSecret,
    )
    .option("--no-cache", "run every step again, and fetch bases from registries again")
    .option("--project <name>", "only this project may use it (default: all, or your only one)")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, folder: string | undefined, _: unknown, self: Command) => {
      const {
        buildArg: args = {},
        file,
        secret: secrets = [],
        target,
        ...flags
      } = self.optsWithGlobals<BuildFlags>();
      const { buildImage } = await import("./verb/image.ts");
      await buildImage(
        name,
        { context: folder ?? ".", dockerfile: file && resolve(file), args, target, secrets },
        flags,
      );
    });
}

function addCommitVerbs(program: Command): void {
  withConfigFlags(program.command("commit"))
    .description("make an image of a container's files, while it runs")
    .argument("<container>")
    .argument("<image>", "name of the new image")
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (nameOrId: string, image: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<ConfigFlags>();
      const { commit } = await import("./verb/commit.ts");
      await commit({ nameOrId, image, config: configOf(flags) }, flags);
    });
  program
    .command("clone")
    .description("start a new container with the files, volumes and settings of another")
    .argument("<container>")
    .argument("<new-name>")
    .option("--from <snapshot>", "take the files and volumes of this container snapshot", "")
    .option("--node <name>", "start it on this node", "")
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(lazily<[string, string]>(async () => (await import("./verb/commit.ts")).clone));
}
