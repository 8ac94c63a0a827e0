/** Flags of the `volume` verbs. */

import type { Command } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { OutputFormat } from "./output.ts";
import { parseBytes, parseCount } from "../../shared/text/quantity.ts";
import { apiOption, lazily, verb } from "./shared-flags.ts";
import { defaultSnapshotName } from "./snapshot-name.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface CreateFlags extends Common {
  readonly size: number;
  readonly copies?: number;
  readonly fs?: string;
  readonly project: string;
  readonly node: string;
  readonly from?: string;
}

const parseCopies = (text: string): number => parseCount(text, "copies", 1);
const verbs = () => import("./verb/volume.ts");

export function addVolumeVerbs(program: Command): void {
  const volume = program
    .command("volume")
    .description(
      "manage files that outlive containers and move with them: create, ls, inspect, resize, copies, convert, move, export, snapshot, rm",
    );
  verb(volume, "create", "create a volume")
    .argument("<name>")
    .requiredOption("--size <size>", "its size limit, such as 20g", parseBytes)
    .option(
      "--copies <count>",
      "2 keeps a replica on another node, which is seconds old (default 1, or what 'protect' has set)",
      parseCopies,
    )
    .option("--fs <name>", "xfs, on which a database commits faster (the default from 256m), or btrfs")
    .option("--project <name>", "the project whose containers may use it", "")
    .option("--node <name>", "where to make it (default: where its first container runs)", "")
    .option("--from <path>", "fill it from a folder, a tar (also compressed), or - for standard input")
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<CreateFlags>();
      const { copies = 0, fs: fileSystem, node, project, size: sizeBytes } = flags;
      await (await verbs()).createVolume({ name, project, sizeBytes, copies, fileSystem, node }, flags);
    });
  verb(volume, "ls", "list volumes").action(lazily(async () => (await verbs()).listVolumes));
  verb(volume, "inspect", "show a volume")
    .argument("<name>")
    .action(lazily<[string]>(async () => (await verbs()).inspectVolume));
  verb(volume, "resize", "make a volume larger or smaller, also while it is used")
    .argument("<name>")
    .argument("<size>", "such as 50g", parseBytes)
    .action(async (name: string, sizeBytes: number, _: unknown, self: Command) => {
      await (await verbs()).updateVolume({ name, sizeBytes }, self.optsWithGlobals());
    });
  verb(volume, "copies", "give a volume a replica on another node (2), or take it away (1)")
    .argument("<name>")
    .argument("<count>", "1 or 2", parseCopies)
    .action(async (name: string, copies: number, _: unknown, self: Command) => {
      await (await verbs()).updateVolume({ name, copies }, self.optsWithGlobals());
    });
  verb(
    volume,
    "convert",
    "give a volume whose container is stopped another file system, with all its snapshots",
  )
    .argument("<name>")
    .argument("<fs>", "btrfs or xfs")
    .action(async (name: string, fileSystem: string, _: unknown, self: Command) => {
      await (await verbs()).updateVolume({ name, fileSystem }, self.optsWithGlobals());
    });
  verb(
    volume,
    "move",
    "move a volume that no container uses to another node; if its files are out of reach, its replica there takes over",
  )
    .argument("<name>")
    .argument("[node]")
    .option("--cancel", "cancel its move instead")
    .action(async (name: string, node: string | undefined, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<Common & { cancel?: true }>();
      if (Boolean(node) === (flags.cancel === true))
        throw new GodwitError("invalid", "give either a node or --cancel");
      await (await verbs()).moveVolume({ name, node: node ?? "" }, flags);
    });
  volume
    .command("export")
    .description("export a snapshot of a volume as a tar")
    .argument("<name>")
    .argument("<file>", "or - for standard output")
    .option("--snapshot <name>", "export this volume snapshot (default: the present files)", "")
    .addOption(apiOption())
    .action(async (name: string, path: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<Common & { snapshot: string }>();
      const { download } = await import("./download.ts");
      await download(name, path, flags, (stub) => stub.exportVolume({ name, snapshot: flags.snapshot }));
    });
  volume
    .command("rm")
    .description("remove volumes; 'godwit kept' has their files and snapshots for some days")
    .argument("<names...>")
    .option("--now", "delete them at once and for good, with all earlier copies", false)
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await verbs()).removeVolumes));
  addSnapshotVerbs(
    volume.command("snapshot").description("manage snapshots of one volume: create, ls, restore, rm"),
  );
}

function addSnapshotVerbs(snapshot: Command): void {
  verb(snapshot, "ls", "list a volume's snapshots")
    .argument("<volume>")
    .action(lazily<[string]>(async () => (await verbs()).listVolumeSnapshots));
  for (const [word, description] of [
    ["create", "take a volume snapshot, also while the volume is used (default name: the time)"],
    ["restore", "give a volume whose container is stopped the files of a snapshot"],
    ["rm", "delete a volume snapshot"],
  ] as const)
    verb(snapshot, word, description)
      .argument("<volume>")
      .argument(word === "create" ? "[snapshot]" : "<snapshot>")
      .action(async (name: string, given: string | undefined, _: unknown, self: Command) => {
        const request = { name, snapshot: given ?? defaultSnapshotName(Date.now()) };
        await (await verbs()).changeVolumeSnapshot(word, request, self.optsWithGlobals());
      });
}
