/**
 * Imports images into projects, within their quotas. The log has the last word on a quota, but only when all layers
 * are stored. So an import is also checked before it begins, while it is received, and before it stores its layers,
 * each time together with the project's other imports.
 */

import type { ImageLayer } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { formatBytes, type Scheduler } from "../../../scheduler/mod.ts";
import { addImageTo, checkImageName } from "../access/images.ts";
import { referencedLayers } from "../view/image.ts";
import { importImage, type ImportSettings } from "./import.ts";

/** An archive is slightly larger than its layers, because of its manifests and padding. */
const ARCHIVE_OVERHEAD_BYTES = 2 ** 20;

interface Arrival {
  readonly project: string | undefined;
  readonly name: string;
  /** Empty until the layers are admitted. */
  layers: ImageLayer[];
  /** Size of the largest file that the import has in the spool folder. */
  spooledBytes: number;
}

export class ProjectImports {
  readonly #scheduler: Scheduler;
  readonly #settings: ImportSettings;
  readonly #arrivals = new Set<Arrival>();

  constructor(scheduler: Scheduler, settings: ImportSettings) {
    this.#scheduler = scheduler;
    this.#settings = settings;
  }

  /** @param project undefined shares the image with all projects, and no quota applies */
  async import(
    project: string | undefined,
    header: Parameters<typeof importImage>[1],
    chunks: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): ReturnType<typeof importImage> {
    const scheduler = this.#scheduler;
    checkImageName(scheduler, header.name);
    const arrival: Arrival = { project, name: header.name, layers: [], spooledBytes: 0 };
    this.#admit(arrival, []);
    this.#arrivals.add(arrival);
    const settings: ImportSettings = {
      ...this.#settings,
      spool: this.#settings.spool.limitedBy((bytes) => this.#spool(arrival, bytes)),
      admit: (layers) => this.#admit(arrival, [...layers]),
    };
    try {
      return await importImage(
        settings,
        header,
        chunks,
        (made) => addImageTo(scheduler, project, made),
        signal,
      );
    } catch (error) {
      // Layers that no image has would take room and count against no quota.
      if (arrival.layers.length > 0) await this.collect(arrival.layers.map(({ object }) => object));
      throw error;
    } finally {
      this.#arrivals.delete(arrival);
    }
  }

  /** Deletes those of these layers that no image has. */
  async collect(candidates: readonly string[]): Promise<void> {
    try {
      await this.#scheduler.confirm();
      await this.#settings.ledger.collect(candidates, () => referencedLayers(this.#scheduler.state()));
    } catch (error) {
      // The next sweep frees the space.
      this.#settings.logger.warn({ err: error }, "could not delete unused layers");
    }
  }

  #others(arrival: Arrival): Arrival[] {
    return [...this.#arrivals].filter((one) => one !== arrival && one.project === arrival.project);
  }

  #admit(arrival: Arrival, layers: ImageLayer[]): void {
    this.#scheduler.images.checkQuota(arrival.project, { name: arrival.name, layers }, this.#others(arrival));
    arrival.layers = layers;
  }

  /** Checks an archive against the whole quota, not the remaining quota, because it may repeat layers that the project has. */
  #spool(arrival: Arrival, bytes: number): void {
    const { project = "" } = arrival;
    const mostBytes = this.#scheduler.state().projects[project]?.imageBytes ?? 0;
    const othersBytes = this.#others(arrival).reduce((sum, { spooledBytes }) => sum + spooledBytes, 0);
    if (mostBytes === 0 || bytes + othersBytes <= mostBytes + ARCHIVE_OVERHEAD_BYTES) {
      arrival.spooledBytes = Math.max(arrival.spooledBytes, bytes);
      return;
    }
    // The other imports must not fail as well while this one deletes its files.
    arrival.spooledBytes = 0;
    const [subject, advice] =
      othersBytes === 0
        ? ["this one is", "raise"]
        : ["this one and the others that are being imported are", "try again after those, or raise"];
    throw new GodwitError(
      "exhausted",
      `project ${project} may have at most ${formatBytes(mostBytes)} of images, and ${subject} larger: ${advice} the limit with "godwit project set ${project}"`,
    );
  }
}
