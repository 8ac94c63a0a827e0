/** Handles the API's calls about images, and deletes unused layers. */

import type { Logger } from "pino";
import { ownImageName } from "../access/own-names.ts";
import type {
  ImageInfo,
  ImportImageRequest,
  ListImagesResponse,
  RemoveImageRequest,
  RemoveImageResponse,
} from "../../../proto/gen/godwit/v1/api.ts";
import type { ExportImageRequest, ExportImageResponse } from "../../../proto/gen/godwit/v1/commit.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { shortestImageName } from "../../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { seesImage } from "../access/images.ts";
import { demand, may, projectFor } from "../access/scope.ts";
import { findImage } from "../find.ts";
import { exportImage, storedTar } from "../image/export.ts";
import type { ImageRemoval } from "../image/image-removal.ts";
import type { PieceSource } from "../image/serve-pieces.ts";
import type { ImportSettings } from "../image/import.ts";
import type { ProjectImports } from "../image/project-imports.ts";
import { imageInfo, listingObject, referencedLayers } from "../view/image.ts";
import { splitUpload } from "../upload.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export class ImageService {
  readonly #scheduler: Scheduler;
  readonly #settings: ImportSettings;
  readonly #store: PieceSource;
  readonly #logger: Logger;
  readonly #removal: ImageRemoval;
  readonly #imports: ProjectImports;

  constructor(
    scheduler: Scheduler,
    settings: ImportSettings,
    store: PieceSource,
    removal: ImageRemoval,
    imports: ProjectImports,
  ) {
    this.#imports = imports;
    this.#removal = removal;
    this.#store = store;
    this.#scheduler = scheduler;
    this.#settings = settings;
    this.#logger = settings.logger;
  }

  async import(requests: AsyncIterable<ImportImageRequest>, signal: AbortSignal): Promise<ImageInfo> {
    const { data, header: given } = await splitUpload(requests);
    const project =
      !given.project && may("run") ? undefined : projectFor(given.project ?? "") || DEFAULT_PROJECT;
    if (project !== undefined && !isName(project)) throw new GodwitError("invalid", "invalid project name");
    const { casedName = given.name } = given;
    const header = {
      ...given,
      name: ownImageName(casedName, project),
      // Knowing a digest must not give anybody the files of another project.
      stored: (diffId: string) => {
        const layer = Object.values(this.#scheduler.state().images)
          .flatMap((image) => ([undefined, project].includes(image.project) ? image.layers : []))
          .find((one) => one.diffId === diffId);
        return layer && (() => storedTar(layer, this.#store));
      },
    };
    const before = this.#layersOf(header.name);
    const { image, notices } = await this.#imports.import(project, header, data, signal);
    // If the name stood for another image before, that image's layers may be unused now.
    if (before.length > 0) await this.#removal.sweep().catch(() => undefined); // the next sweep tries again
    await this.#imports.collect(before);
    if (image.config?.forBuilds && !this.#scheduler.state().images[image.name]?.config?.forBuilds)
      notices.push("left out its SHELL: import it again when all schedulers are upgraded");
    const twins = Object.values(this.#scheduler.state().images).filter(
      (one) =>
        one.project === project &&
        one.digest !== image.digest &&
        shortestImageName(one.name) === shortestImageName(image.name),
    );
    for (const { name } of twins)
      notices.push(`the image ${name} stays as it is, and those who give exactly that name still get it`);
    return { ...this.#info(image), notices };
  }

  async *export(
    { exact, name }: ExportImageRequest,
    signal: AbortSignal,
  ): AsyncGenerator<ExportImageResponse> {
    const image = structuredClone(findImage(this.#scheduler.state(), name, exact)) as Image;
    for await (const data of exportImage(image, this.#store, signal)) if (data.length > 0) yield { data };
  }

  async list(): Promise<ListImagesResponse> {
    const state = this.#scheduler.state();
    const images = Object.values(state.images)
      .filter(seesImage)
      .map((image) => imageInfo(state, image));
    return { images: images.sort((a, b) => (a.name < b.name ? -1 : 1)) };
  }

  async remove(request: RemoveImageRequest): Promise<RemoveImageResponse> {
    const { name, project } = findImage(this.#scheduler.state(), request.name);
    demand(project);
    const layers = this.#layersOf(name);
    const notice = await this.#removal.remove(name);
    await this.#imports.collect(layers);
    return { notice };
  }

  /**
   * Deletes layers that nothing needs any more, until the signal aborts. The first sweep finds what a crash
   * between two steps left behind. Later ones find layers of replaced images whose last container is gone.
   */
  async collectUnused(signal: AbortSignal): Promise<void> {
    const referenced = (): Set<string> => referencedLayers(this.#scheduler.state());
    const changes = this.#scheduler.changes(signal);
    let before = referenced();
    let swept = false;
    const sweep = async (): Promise<void> => {
      // Only the leader sweeps: another scheduler may not know yet what was just imported at the leader.
      if (swept || !this.#scheduler.leads) return;
      swept = true;
      try {
        await this.#scheduler.confirm();
        const listings = new Set(
          Object.values(this.#scheduler.state().volumes).map(({ id }) => listingObject(id)),
        );
        await this.#settings.ledger.sweep(() => referenced().union(listings), this.#settings.nowMs());
      } catch (error) {
        this.#logger.warn(
          { err: error },
          "could not delete unused layers from the image store; the next start tries again",
        );
      }
    };
    await sweep();
    for await (const _ of changes) {
      await sweep();
      const now = referenced();
      const released = [...before].filter((object) => !now.has(object));
      before = now;
      if (released.length > 0 && this.#scheduler.leads) await this.#imports.collect(released);
    }
  }

  #layersOf(name: string): string[] {
    const { images } = this.#scheduler.state();
    const image = Object.hasOwn(images, name) ? images[name] : undefined;
    return image?.layers.map((layer) => layer.object) ?? [];
  }

  #info(image: Image): ImageInfo {
    const state = this.#scheduler.state();
    const recorded = Object.hasOwn(state.images, image.name) ? state.images[image.name] : undefined;
    return imageInfo(state, recorded ?? image);
  }
}

export const imageHandlers = (calls: Calls, images: ImageService) =>
  ({
    importImage: [
      inProject("run"),
      calls.clientStream((requests, signal) => images.import(requests, signal)),
    ],
    exportImage: [inProject("files"), calls.bulkStream((request, signal) => images.export(request, signal))],
    listImages: [inProject("view"), calls.unary(() => images.list())],
    removeImage: [inProject("run"), calls.change((request) => images.remove(request))],
  }) satisfies Handlers;
