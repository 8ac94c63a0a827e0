/** Restores a backup without running it, and compares the result with the backup. */

import { createHash } from "node:crypto";
import { volumeInBackupName } from "../../../proto/contract/backups.ts";
import { fileSystemOf, isVolume } from "../../../proto/contract/volumes.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { TarScanner } from "../../../shared/tar/read.ts";
import type { Copying } from "../service/snapshots.ts";
import { volumePart } from "./catalog.ts";
import type { BackupReader } from "./parts.ts";
import { Damage } from "./repository.ts";
import { withImageOf } from "./restore.ts";

/** The volume stays an unfinished import, so nobody can use or read it. */
const SCRATCH = /^verify-[0-9a-f]{12}$/;

/** Describes a tar member without the fields that vary between runs of tar, such as the internal name of a sparse file. */
function described({ block: _block, pax, ...fields }: TarHeader): string {
  const attributes = Object.entries(pax).filter(([key]) => /^(SCHILY\.|mtime$)/.test(key));
  return JSON.stringify([fields, attributes.map(String).sort()]);
}

/** Hashes the names, attributes and contents of the files in a tar. */
export class FilesSum {
  readonly #hash = createHash("sha256");
  readonly #scanner = new TarScanner("the backup", Infinity);

  add(chunk: Buffer): void {
    for (const { header, kind, raw } of this.#scanner.push(chunk))
      if (header !== undefined) this.#hash.update(described(header));
      else if (kind === "body" || raw.some((byte) => byte !== 0)) this.#hash.update(raw);
  }

  end(): string {
    this.#scanner.end();
    return this.#hash.digest("hex");
  }
}

/** Removes the volumes of verifications, also those of a leader that died. No verification may be running. */
export async function removeScratch({ scheduler, volumes }: Copying): Promise<void> {
  for (const { importing, name } of Object.values(scheduler.state().volumes))
    if (importing && SCRATCH.test(name)) await volumes.remove({ name, now: true });
}

/** Throws unless the backup is intact. `reader.damage` then says whether the backup is at fault. */
export async function verifyBackup(
  copying: Copying,
  reader: BackupReader,
  signal: AbortSignal,
): Promise<void> {
  const spec = await reader.spec();
  if (volumeInBackupName(spec.name) === undefined)
    await withImageOf(copying, reader, `restored/${spec.name}`, () => Promise.resolve(), signal);
  await removeScratch(copying);
  for (const mount of spec.volumes.filter(isVolume)) {
    const [stored, restored] = [new FilesSum(), new FilesSum()];
    async function* tar(): AsyncGenerator<Buffer> {
      for await (const bytes of reader.part(volumePart(mount))) {
        stored.add(bytes);
        yield bytes;
      }
    }
    const request = {
      name: `verify-${reader.id}`,
      sizeBytes: mount.sizeBytes,
      copies: 1,
      fileSystem: fileSystemOf(mount),
      node: "",
      project: "",
    };
    try {
      for await (const { data } of copying.volumes.roundTrip(request, tar(), signal)) {
        signal.throwIfAborted();
        restored.add(data);
      }
    } finally {
      await removeScratch(copying).catch(() => undefined); // the leader removes leftovers later
    }
    if (stored.end() !== restored.end())
      throw (reader.damage = new Damage(
        reader.id,
        `the restored files of ${mount.name} differ from the backup's`,
      ));
  }
}
