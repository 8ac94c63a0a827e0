/** Keeps the images of this host unpacked, so that containers can use them as their root file systems. */

import { randomBytes } from "node:crypto";
import { renameSync } from "node:fs";
import { chmod, mkdir, readFile, readdir, rename, stat, unlink, writeFile } from "node:fs/promises";
import { join } from "node:path";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { orUndefined } from "../../../shared/or-undefined.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Image, ImageLayer } from "../../../proto/gen/godwit/v1/spec.ts";
import { ignoreMissing } from "../../../shared/files/missing.ts";
import { downloadObject } from "./download.ts";
import { SingleFlight } from "./single-flight.ts";
import { unpackInBackground } from "./unpacker.ts";
import { syncFolder } from "../../../shared/files/replace-file.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { removeLeftovers } from "../trash.ts";

/** An image on this host, ready to be a container's root file system. */
interface ImageRoot {
  /** Folders of the layers, top first, as overlayfs expects them in `lowerdir=`. */
  readonly lowerDirs: string[];
}

export interface ImageStore {
  /** Compressed bytes of all layers downloaded since this agent started. */
  readonly bytesRead: number;
  /** Returns whether the image with this digest ("sha256:…") is unpacked here. */
  has(digest: string): Promise<boolean>;
  /** Returns the digests of all images that are unpacked here. */
  list(): Promise<string[]>;
  /**
   * Downloads and unpacks the layers that are missing. Waits while NATS does not answer.
   * @throws GodwitError `not-found` when the store lacks a layer, `unavailable` when the connection to NATS
   * is closed, `corrupt`, `invalid` or `exhausted`
   */
  ensure(image: Image, signal: AbortSignal): Promise<ImageRoot>;
  /**
   * Removes every image that is not in `keep`, and the layers that no other image has.
   * @param inUse returns the images of all containers here. It is asked before each removal, because containers
   * start meanwhile, and a mounted layer must not be removed.
   */
  prune(keep: ReadonlySet<string>, inUse: () => readonly Image[]): Promise<void>;
}

const DIGEST = /^sha256:([0-9a-f]{64})$/;
const HEX = /^[0-9a-f]{64}$/;
const HALF_MADE = ".tmp-";
const halfMade = (dir: string, hex: string): string =>
  join(dir, `${HALF_MADE}${hex}-${randomBytes(4).toString("hex")}`);

function hexOf(digest: string): string {
  const hex = DIGEST.exec(digest)?.[1];
  if (hex === undefined) throw new GodwitError("invalid", `'${digest}' is not a SHA-256 digest`);
  return hex;
}

/**
 * Opens the store in `dir` and removes what a crash left incomplete.
 *
 * Layers are unpacked in `layers/<hex of the diff id>/fs`. This name appears only when the layer is complete
 * and on the disk. `images/<hex of the digest>.json` lists an image's layers, bottom first.
 */
export async function openImageStore(options: {
  readonly dir: string;
  readonly connection: NatsConnection;
  readonly node: string;
  readonly logger: Logger;
}): Promise<ImageStore> {
  const store = new DiskImageStore(options);
  await store.open();
  return store;
}

class DiskImageStore implements ImageStore {
  bytesRead = 0;
  readonly #layersDir: string;
  readonly #imagesDir: string;
  readonly #connection: NatsConnection;
  readonly #node: string;
  readonly #logger: Logger;
  readonly #flights = new SingleFlight<void>();
  /** Layers that running calls of `ensure` rely on, with the number of these calls. They are not pruned. */
  readonly #pinned = new Map<string, number>();

  constructor({ connection, dir, logger, node }: Parameters<typeof openImageStore>[0]) {
    this.#layersDir = join(dir, "layers");
    this.#imagesDir = join(dir, "images");
    this.#connection = connection;
    this.#node = node;
    this.#logger = logger;
  }

  async open(): Promise<void> {
    for (const dir of [this.#layersDir, this.#imagesDir]) {
      await mkdir(dir, { recursive: true });
      // Images contain setuid programs, so only root may reach them.
      await chmod(dir, 0o700);
      void removeLeftovers(dir, HALF_MADE, this.#logger);
    }
  }

  async has(digest: string): Promise<boolean> {
    const layers = await this.#readImage(hexOf(digest));
    return layers !== undefined && (await this.#allThere(layers));
  }

  async list(): Promise<string[]> {
    const digests: string[] = [];
    for (const hex of await this.#imageNames())
      if (await this.has(`sha256:${hex}`)) digests.push(`sha256:${hex}`);
    return digests;
  }

  async ensure(image: Image, signal: AbortSignal): Promise<ImageRoot> {
    const imageHex = hexOf(image.digest);
    if (image.layers.length === 0) throw new GodwitError("invalid", `the image ${image.name} has no layers`);
    const layers = image.layers.map((layer) => ({ layer, hex: hexOf(layer.diffId) }));
    for (const { hex } of layers) this.#pinned.set(hex, (this.#pinned.get(hex) ?? 0) + 1);
    try {
      for (const { layer, hex } of layers) {
        if (await this.#isThere(hex)) continue;
        await this.#flights.run(hex, signal, (shared) => this.#unpack(layer, hex, shared));
      }
      const names = layers.map(({ hex }) => hex);
      if ((await this.#readImage(imageHex))?.join() !== names.join()) await this.#writeImage(imageHex, names);
      // Overlayfs refuses a layer that is listed twice. Only the topmost one has an effect, so leave out the
      // others.
      const topFirst = [...new Set(names.toReversed())];
      return { lowerDirs: topFirst.map((hex) => this.#layerFolder(hex)) };
    } finally {
      for (const { hex } of layers) {
        const count = (this.#pinned.get(hex) ?? 1) - 1;
        if (count === 0) this.#pinned.delete(hex);
        else this.#pinned.set(hex, count);
      }
    }
  }

  async prune(keep: ReadonlySet<string>, inUse: () => readonly Image[]): Promise<void> {
    const used = new Set<string>();
    for (const hex of await this.#imageNames()) {
      const isKept = keep.has(`sha256:${hex}`) || inUse().some(({ digest }) => digest === `sha256:${hex}`);
      if (isKept) for (const layer of (await this.#readImage(hex)) ?? []) used.add(layer);
      else {
        await unlink(join(this.#imagesDir, `${hex}.json`));
        this.#logger.info({ image: `sha256:${hex}` }, "removed an unused image");
      }
    }
    for (const hex of await readdir(this.#layersDir)) {
      if (!HEX.test(hex) || used.has(hex) || this.#pinned.has(hex)) continue;
      if (inUse().some(({ layers }) => layers.some(({ diffId }) => diffId === `sha256:${hex}`))) continue;
      // Rename the folder before it is deleted. Otherwise a half-deleted layer would count as complete after
      // a crash.
      const doomed = halfMade(this.#layersDir, hex);
      renameSync(join(this.#layersDir, hex), doomed);
      await unmountAndRemove(doomed, { isUrgent: false });
      this.#logger.info({ layer: hex }, "removed an unused image layer");
    }
  }

  #layerFolder(hex: string): string {
    return join(this.#layersDir, hex, "fs");
  }

  async #isThere(hex: string): Promise<boolean> {
    return (await stat(this.#layerFolder(hex)).catch(ignoreMissing)) !== undefined;
  }

  async #allThere(layers: readonly string[]): Promise<boolean> {
    for (const hex of layers) if (!(await this.#isThere(hex))) return false;
    return true;
  }

  async *#counted(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const piece of pieces) {
      this.bytesRead += piece.byteLength;
      yield piece;
    }
  }

  async #unpack(layer: ImageLayer, hex: string, signal: AbortSignal): Promise<void> {
    const startedMs = performance.now();
    const made = halfMade(this.#layersDir, hex);
    const folder = join(made, "fs");
    await mkdir(made, { mode: 0o700 });
    await mkdir(folder);
    // A layer without an entry for its root folder gets the usual permissions, whatever the umask is.
    await chmod(folder, 0o755);
    try {
      const compressed = downloadObject({
        connection: this.#connection,
        node: this.#node,
        object: layer.object,
        logger: this.#logger,
        signal,
      });
      const { entries, bytes } = await unpackInBackground(
        folder,
        this.#counted(compressed),
        layer.diffId,
        signal,
      );
      await syncFolder(made);
      await rename(made, join(this.#layersDir, hex));
      await syncFolder(this.#layersDir);
      const tookMs = Math.round(performance.now() - startedMs);
      this.#logger.info({ layer: hex, entries, bytes, tookMs }, "unpacked an image layer");
    } catch (error) {
      await unmountAndRemove(made, { isUrgent: false });
      throw GodwitError.from(error);
    }
  }

  async #imageNames(): Promise<string[]> {
    const names = await readdir(this.#imagesDir);
    return names
      .filter((name) => name.endsWith(".json") && HEX.test(name.slice(0, -5)))
      .map((name) => name.slice(0, -5));
  }

  /**
   * Returns the image's layers, bottom first. Undefined means that the image is not here or its file is not
   * valid.
   */
  async #readImage(hex: string): Promise<string[] | undefined> {
    const text = await readFile(join(this.#imagesDir, `${hex}.json`), "utf8").catch(ignoreMissing);
    if (text === undefined) return undefined;
    // `ensure` writes a damaged file again.
    const layers = orUndefined(() => JSON.parse(text) as { layers?: unknown } | null)?.layers;
    const valid =
      Array.isArray(layers) && layers.every((layer) => typeof layer === "string" && HEX.test(layer));
    return valid ? (layers as string[]) : undefined;
  }

  async #writeImage(hex: string, layers: readonly string[]): Promise<void> {
    const made = halfMade(this.#imagesDir, hex);
    await writeFile(made, JSON.stringify({ layers }), { flag: "wx", mode: 0o600, flush: true });
    await rename(made, join(this.#imagesDir, `${hex}.json`));
    await syncFolder(this.#imagesDir);
  }
}
