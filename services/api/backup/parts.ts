/** Writes the manifest of a backup, and reads the parts that it describes. */

import { createHash } from "node:crypto";
import { text } from "node:stream/consumers";
import { GodwitError } from "../../../shared/error.ts";
import { BackupManifest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { MANIFEST } from "./catalog.ts";
import { Damage, type Repository } from "./repository.ts";

const FORMAT_VERSION = 1;

export async function* manifestOf(spec: ContainerSpec, sums: BackupManifest["sums"]): AsyncGenerator<Buffer> {
  yield Buffer.from(
    JSON.stringify(BackupManifest.toJSON({ formatVersion: FORMAT_VERSION, spec, sums }), undefined, 2),
  );
}

/** Reads one backup, and checks each part against the sum that it had when it was written. */
export class BackupReader {
  /** Counts what has been read. */
  bytes = 0;
  /** The first damage that was found. It is kept here because the consumers of the data wrap errors in their own. */
  damage: Damage | undefined;
  readonly id: string;
  readonly #read: (part: string) => AsyncIterable<Buffer>;
  #sums: BackupManifest["sums"] = {};

  constructor(repository: Repository, id: string, signal: AbortSignal, isCached = true) {
    this.id = id;
    this.#read = (part) => repository.read(id, part, signal, isCached);
  }

  /** Reads the manifest, which must come first. */
  async spec(): Promise<ContainerSpec> {
    const { formatVersion, spec, sums } = BackupManifest.fromJSON(
      JSON.parse(await text(this.part(MANIFEST))),
    );
    if (formatVersion !== FORMAT_VERSION || spec === undefined)
      throw new GodwitError(
        "refused",
        `the backup ${this.id} has format ${formatVersion}, which needs a later Godwit`,
      );
    this.#sums = sums;
    return spec;
  }

  async *part(name: string): AsyncGenerator<Buffer> {
    const hash = createHash("sha256");
    try {
      for await (const bytes of this.#read(name)) {
        this.bytes += bytes.length;
        hash.update(bytes);
        yield bytes;
      }
      const sum = this.#sums[name];
      if (sum !== undefined && sum !== hash.digest("hex"))
        throw new Damage(this.id, `its ${name} differs from what was written`);
    } catch (error) {
      if (error instanceof Damage) this.damage ??= error;
      throw error;
    }
  }
}
