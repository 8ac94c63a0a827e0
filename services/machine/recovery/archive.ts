/** Writes and reads the file of `godwit cluster backup`: a tar that is encrypted with age. */

import { existsSync, renameSync, rmSync } from "node:fs";

import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import { GodwitError } from "../../../shared/error.ts";
import { VERSION } from "../../../shared/daemon/version.ts";
import { remark } from "../../local/say.ts";
import type { ControlPlane } from "../control/plane.ts";
import { needRole } from "../control/role.ts";
import { connectToPlane, saveStreams } from "../control/streams.ts";
import { pairOf, readJson, readText, store } from "../files.ts";
import { workFolder } from "../work.ts";

const FORMAT = 1;
const MANIFEST = "cluster.json";
const SLOW = { timeoutMs: 24 * 3_600_000 };

/** The tar holds this manifest and the files of `saveStreams`. */
export interface Manifest {
  readonly format: number;
  readonly version: string;
  readonly takenAtMs: number;
  readonly authority: string;
  readonly authorityKey: string;
  readonly plane: Omit<ControlPlane, "secrets">;
}

const piped = (script: string, ...words: string[]) =>
  runCommand("bash", ["-o", "pipefail", "-c", script, "-", ...words], SLOW);
const firstLine = (text: string): string => text.trim().split("\n", 1)[0] ?? "";

/** The caller must hold the machine's lock. An earlier backup of that name stays until the new one is on disk. */
export async function writeBackup(file: string, keyFile: string): Promise<void> {
  const { plane } = needRole();
  if (!existsSync(keyFile)) {
    await mustRun("age-keygen", ["-o", keyFile]);
    remark(`made the key ${keyFile}; keep a copy away from the cluster, because no backup opens without it`);
  }
  using folder = workFolder("backup");
  const takenAtMs = Date.now();
  {
    await using connection = await connectToPlane(plane);
    await saveStreams(connection, folder.path);
  }
  const { secrets: _, ...rest } = plane;
  const { certFile, keyFile: authorityKeyFile } = pairOf("ca");
  const manifest: Manifest = {
    format: FORMAT,
    version: VERSION,
    takenAtMs,
    authority: readText(certFile),
    authorityKey: readText(authorityKeyFile),
    plane: rest,
  };
  store(`${folder.path}/${MANIFEST}`, manifest);
  const draft = `${file}.new`;
  try {
    const script = 'umask 077; tar -c -C "$1" . | age --encrypt -i "$2" >"$3" && sync "$3"';
    const { code, stderr } = await piped(script, folder.path, keyFile, draft);
    if (code !== 0) throw new GodwitError("internal", `cannot write ${file}: ${firstLine(stderr)}`);
    renameSync(draft, file);
    await mustRun("sync", ["--file-system", file], SLOW);
  } finally {
    rmSync(draft, { force: true });
  }
}

export async function openBackup(file: string, keyFile: string, folder: string): Promise<Manifest> {
  const { code, stderr } = await piped('age --decrypt -i "$2" "$3" | tar -x -C "$1"', folder, keyFile, file);
  if (code !== 0)
    throw new GodwitError("corrupt", `cannot open ${file} with the key ${keyFile}: ${firstLine(stderr)}`);
  const manifest = readJson(`${folder}/${MANIFEST}`) as Manifest | undefined;
  if (manifest === undefined) throw new GodwitError("invalid", `${file} is not a backup of a cluster`);
  if (manifest.format !== FORMAT)
    throw new GodwitError(
      "refused",
      `Godwit ${VERSION} cannot read a backup of ${manifest.version}: install that version first`,
    );
  return manifest;
}
