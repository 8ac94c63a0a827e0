/**
 * Records what the newest release finds in its recorded folders, next to them: `node
 * test/compat/stored/describe.ts`.
 */

import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { checkOut, NEWEST } from "../tree.ts";
import { storedFolder, unpack } from "./archive.ts";
import { contextsOf } from "./contexts.ts";
import { clusterOf, hostOf, migrateHost } from "./host.ts";
import { ingressOf } from "./ingress.ts";
import { backupsOf, restoreCluster, secretsOf, settingsOf, USES, usesOf } from "./outside.ts";
import { answersOf, QUESTIONS, steady, switchedOffMs } from "./questions.ts";
import { sleepersOf } from "./sleepers.ts";
import { volumesOf } from "./volumes.ts";

export async function describe(tree: string): Promise<void> {
  await using scratch = await mkdtempDisposable(join(tmpdir(), "godwit-compat-"));
  const folder = (name: string): string => join(scratch.path, name);
  // Values are converted to JSON and back, because the tests do the same with their own results.
  const write = (name: string, value: unknown): Promise<void> =>
    writeFile(
      join(storedFolder(NEWEST), name),
      stringify(JSON.parse(JSON.stringify(value)), { lineWidth: 0, aliasDuplicateObjects: false }),
    );
  for (const name of ["host", "replicas", "outside", "log", "snapshots"])
    await unpack(NEWEST, name, folder(name));
  await migrateHost(tree, folder("host"));
  const outside = folder("outside");
  const cluster = await clusterOf(tree, folder("log"));
  const { state } = cluster;
  await write("sleepers.yaml", await sleepersOf(tree, folder("host"), cluster));
  await write("contexts.yaml", await contextsOf(tree, outside));
  await write("host.yaml", await hostOf(tree, folder("host"), state));
  await write("volumes.yaml", {
    volumes: await volumesOf(tree, folder("host/data/volumes"), "n1", state),
    replicas: await volumesOf(tree, folder("replicas"), "n2", state),
  });
  await unpack(NEWEST, "replicas", folder("proxy"));
  await write("ingress.yaml", await ingressOf(tree, outside, folder("proxy"), cluster));
  await write("outside.yaml", {
    secrets: await secretsOf(tree, outside, state),
    backups: await backupsOf(tree, outside),
    manifest: await restoreCluster(tree, outside, folder("restored")),
  });
  const interview = {
    questions: QUESTIONS,
    clockMs: switchedOffMs(state),
    settings: await settingsOf(outside),
    more: (address: string) => usesOf(tree, outside, address, USES),
  };
  const answers = await answersOf(tree, folder("log"), interview);
  await write("answers.yaml", steady(answers, await answersOf(tree, folder("snapshots"), interview)));
}

if (process.argv[1] === import.meta.filename) {
  await using tree = await checkOut(NEWEST);
  await describe(tree.folder);
}
