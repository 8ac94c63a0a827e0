/** Flags of the `snapshot` and `backup` verbs. */

import type { Command } from "commander";
import { parseSeconds } from "../../shared/text/quantity.ts";
import { addDefinitionsVerbs } from "./program-definitions.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";
import { defaultSnapshotName } from "./snapshot-name.ts";

const verb = (parent: Command, name: string, description: string): Command =>
  parent.command(name).description(description).addOption(apiOption());

export function addSnapshotVerbs(program: Command): void {
  const verbs = () => import("./verb/snapshot.ts");
  const snapshot = program
    .command("snapshot")
    .description(
      "manage container snapshots, which hold files and volumes but no memory: create, ls, restore, rm",
    );
  verb(snapshot, "create", "take a snapshot of a container's files and volumes, also while it runs")
    .argument("<container>")
    .argument("[name]", "default: the time")
    .addOption(outputOption())
    .action(async (container: string, name: string | undefined, _: unknown, self: Command) => {
      const request = { container, name: name ?? defaultSnapshotName(Date.now()) };
      await (await verbs()).createSnapshot(request, self.optsWithGlobals());
    });
  verb(snapshot, "ls", "list container snapshots")
    .argument("[container]")
    .addOption(outputOption())
    .action(async (container: string | undefined, _: unknown, self: Command) => {
      await (await verbs()).listSnapshots(container ?? "", self.optsWithGlobals());
    });
  verb(snapshot, "restore", "start a stopped container with the files and volumes of a snapshot")
    .argument("<container>")
    .argument("<name>")
    .addOption(detachOption())
    .addOption(outputOption())
    .action(async (container: string, name: string, _: unknown, self: Command) => {
      await (await verbs()).restoreSnapshot({ container, name }, self.optsWithGlobals());
    });
  verb(snapshot, "rm", "delete a container snapshot")
    .argument("<container>")
    .argument("<name>")
    .action(async (container: string, name: string, _: unknown, self: Command) => {
      await (await verbs()).removeSnapshot({ container, name }, self.optsWithGlobals());
    });
}

export function addBackupVerbs(program: Command): void {
  const verbs = () => import("./verb/backup.ts");
  const BACKUP = "its id; or a container's name, or volume/NAME, for the newest one";
  const backup = program
    .command("backup")
    .description(
      "keep containers outside the cluster: init, create, ls, verify, restore, get, rm, definitions",
    );
  verb(backup, "init", "create the repository that the API's configuration names").action(
    lazily(async () => (await verbs()).initBackups),
  );
  verb(backup, "create", "back up a container's image, files, volumes and settings, also while it runs")
    .argument("<container>")
    .addOption(outputOption())
    .action(lazily<[string]>(async () => (await verbs()).createBackup));
  verb(backup, "ls", "list backups")
    .argument("[container]")
    .addOption(outputOption())
    .action(async (container: string | undefined, _: unknown, self: Command) => {
      await (await verbs()).listBackups(container ?? "", self.optsWithGlobals());
    });
  verb(backup, "verify", "restore backups without running them, and compare the files")
    .argument("[backup]", `${BACKUP}; default: the newest of each identity`)
    .option("--all", "verify every backup", false)
    .option(
      "--every <duration>",
      "verify the newest of each identity this often from now on, such as 7d; 0 for never",
      parseSeconds,
    )
    .addOption(outputOption())
    .action(async (wanted: string | undefined, _: unknown, self: Command) => {
      await (await verbs()).verifyBackups(wanted ?? "", self.optsWithGlobals());
    });
  verb(backup, "restore", "create a container or a volume from a backup; nothing that exists is replaced")
    .argument("[backup]", BACKUP)
    .option(
      "--all",
      "restore every project, network, config, secret, service and container that the cluster lacks",
      false,
    )
    .option("--name <name>", "give the container another name", "")
    .option("--node <name>", "start it on this node", "")
    .addOption(detachOption())
    .action(lazily<[string | undefined]>(async () => (await verbs()).restoreBackups));
  verb(backup, "get", "take one file out of a backup")
    .argument("<backup>", BACKUP)
    .argument("<path>", "the file's path in the container")
    .argument("<file>", "where to write it, or - for standard output")
    .action(async (wanted: string, path: string, file: string, _: unknown, self: Command) => {
      const { download } = await import("./download.ts");
      await download(path, file, self.optsWithGlobals(), (stub) => stub.readBackup({ backup: wanted, path }));
    });
  verb(backup, "rm", "delete a backup for good")
    .argument("<id>")
    .action(lazily<[string]>(async () => (await verbs()).removeBackup));
  addDefinitionsVerbs(backup);
}
