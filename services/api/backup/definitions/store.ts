/**
 * Keeps definitions in the backup repository: a restic snapshot for each version of them, and one for each image of a
 * service, which the versions of one cluster share. None has the tag "godwit", so none is taken for a
 * container's backup.
 */

import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { GodwitError } from "../../../../shared/error.ts";
import { Definitions, type DefinitionsInfo } from "../../../../proto/gen/godwit/v1/definitions.ts";
import { IMAGE, partOf, type ResticSnapshot, valueOf, valuesOf } from "../catalog.ts";
import type { Repository } from "../repository.ts";
import { countsOf, FORMAT_VERSION } from "./content.ts";

/** It is both restic's tag and its host name. */
const LABEL = "godwit-definitions";
const DEFINITIONS = "definitions.json";

export interface StoredDefinitions extends DefinitionsInfo {
  readonly fingerprint: string;
  readonly snapshot: ResticSnapshot;
}
export interface Shelf {
  /** The oldest comes first. */
  readonly stored: readonly StoredDefinitions[];
  readonly images: readonly ResticSnapshot[];
  /** Every snapshot of the repository could be read. */
  readonly isWhole: boolean;
}

export const digestsIn = ({ jobs, services }: Definitions): Set<string> =>
  new Set([...services, ...jobs].map(({ spec }) => spec?.template?.imageDigest ?? ""));

export const imageIn = ({ images }: Shelf, series: string, digest: string): ResticSnapshot | undefined =>
  images.findLast((one) => valueOf(one, "series") === series && valueOf(one, "image") === digest);

function storedOf(snapshot: ResticSnapshot, ownSeries: string | undefined): StoredDefinitions {
  const count = (key: string): number => Number(valueOf(snapshot, key)) || 0;
  const series = valueOf(snapshot, "series");
  return {
    ...{ id: valueOf(snapshot, "id"), series, own: series === ownSeries, takenAtMs: count("at") },
    ...{ projects: count("projects"), networks: count("networks"), services: count("services") },
    ...{ configs: count("configs"), secrets: count("secrets"), jobs: count("jobs") },
    ...{ fingerprint: valueOf(snapshot, "fingerprint"), snapshot },
  };
}

export class DefinitionStore {
  readonly #repository: Repository;

  constructor(repository: Repository) {
    this.#repository = repository;
  }

  async list(ownSeries: string | undefined, signal: AbortSignal): Promise<Shelf> {
    const { snapshots, unreadable } = await this.#repository.listing(signal);
    const own = snapshots.filter(({ tags }) => tags?.includes(LABEL));
    return {
      stored: own
        .filter((one) => partOf(one) === DEFINITIONS)
        .map((one) => storedOf(one, ownSeries))
        .sort((a, b) => a.takenAtMs - b.takenAtMs),
      images: own.filter((one) => partOf(one) === IMAGE),
      isWhole: unreadable.length === 0,
    };
  }

  async write(
    {
      fingerprint,
      id,
      series,
      takenAtMs,
    }: Pick<StoredDefinitions, "id" | "series" | "takenAtMs" | "fingerprint">,
    definitions: Definitions,
    signal: AbortSignal,
  ): Promise<void> {
    const facts = Object.entries({ id, series, fingerprint, at: takenAtMs, ...countsOf(definitions) });
    const images = [...digestsIn(definitions)].map((digest) => ["image", digest]);
    const tags = [LABEL, ...[...facts, ...images].map((pair) => pair.join("="))];
    const content = Buffer.from(JSON.stringify(Definitions.toJSON(definitions), undefined, 2));
    await this.#repository.store(LABEL, tags, DEFINITIONS, Readable.from([content]), signal);
  }

  writeImage(series: string, digest: string, tar: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    return this.#repository.store(LABEL, [LABEL, `series=${series}`, `image=${digest}`], IMAGE, tar, signal);
  }

  async read({ id, snapshot }: StoredDefinitions, signal: AbortSignal): Promise<Definitions> {
    const definitions = Definitions.fromJSON(
      JSON.parse(await text(this.#repository.dump(id, snapshot, signal))),
    );
    if (definitions.formatVersion === FORMAT_VERSION) return definitions;
    throw new GodwitError(
      "refused",
      `they have format ${definitions.formatVersion}, which needs a later Godwit`,
    );
  }

  readImage(
    shelf: Shelf,
    { id, series }: StoredDefinitions,
    digest: string,
    signal: AbortSignal,
  ): AsyncIterable<Buffer> {
    const snapshot = imageIn(shelf, series, digest);
    if (snapshot !== undefined) return this.#repository.dump(id, snapshot, signal);
    throw new GodwitError(
      "not-found",
      `its image is missing in the definitions ${id}: import it, and try again`,
    );
  }

  /**
   * Deletes definitions of one cluster, and the images that no longer have a user. If a snapshot is unreadable, all images stay.
   * @param freesRoom false leaves pruning to the next deletion of a backup
   */
  async remove(
    shelf: Shelf,
    doomed: readonly StoredDefinitions[],
    freesRoom: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const series = doomed[0]?.series;
    const staying = shelf.stored.filter((one) => one.series === series && !doomed.includes(one));
    const needed = new Set(staying.flatMap(({ snapshot }) => valuesOf(snapshot, "image")));
    const images = shelf.images.filter(
      (one) => shelf.isWhole && valueOf(one, "series") === series && !needed.has(valueOf(one, "image")),
    );
    const snapshots = doomed.map(({ snapshot }) => snapshot);
    // The images go last, so that an interruption leaves no definitions without their images.
    if (images.length > 0) await this.#repository.forget(snapshots, false, signal);
    await this.#repository.forget(images.length > 0 ? images : snapshots, freesRoom && shelf.isWhole, signal);
  }
}
