/**
 * Imports an image archive: writes it to disk, reads it, checks every entry, stores the layers
 * and records the image.
 */

import type { Logger } from "pino";
import { type Image, ImageConfig, type ImageLayer } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ImportImageHeader } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";
import {
  ArchiveIndex,
  detectFormat,
  FORMATS,
  INCUS_ROOT,
  uncompressed,
  type Format,
  type ImageSource,
  type LayerSource,
  type StoredLayers,
} from "./archive.ts";
import { openDockerArchive } from "./docker-archive.ts";
import { checkImageName, imageDigest, mergeConfig } from "./identity.ts";
import { compressedLayer, inspectLayer } from "./layer.ts";
import type { LayerLedger } from "./layer-ledger.ts";
import { findLinkedFiles } from "./linked-files.ts";
import { checkDigest } from "./oci-config.ts";
import { openOciLayout } from "./oci-layout.ts";
import type { SpoolFile, SpoolFolder } from "./spool.ts";
import { pathOf } from "./tar-rewrite.ts";

export interface ImportSettings {
  readonly spool: SpoolFolder;
  readonly ledger: LayerLedger;
  readonly logger: Logger;
  /** Largest size of all layers together, uncompressed. */
  readonly maxImageBytes: number;
  readonly nowMs: () => number;
  /** Called with all layers of the image before any of them is stored. It throws to refuse the image. */
  readonly admit?: (layers: readonly ImageLayer[]) => void;
}

/**
 * Largest number of layers, which is also Docker's limit. With many more, the list of overlayfs's lower
 * folders is too long for one mount.
 */
const MAX_LAYERS = 127;
/** Largest number of files to which the hard links of one layer are followed. */
const MAX_LINK_TARGETS = 500_000;
/** The log keeps the record of a build. This many characters hold about 80 bases. */
const MAX_BUILD_LENGTH = 16_384;
/** How often the upload of a layer is tried. A lost connection to NATS comes back in seconds. */
const UPLOAD_ATTEMPTS = 3;

/**
 * Imports the archive in `chunks`. `record` makes the image known once all of its layers are stored. Until it
 * has returned, no layer of the image is deleted as unused. With a `base`, the archive is a further layer of that image.
 */
export async function importImage(
  settings: ImportSettings,
  { base, stored, ...header }: ImportImageHeader & { readonly base?: Image; readonly stored?: StoredLayers },
  chunks: AsyncIterable<Buffer>,
  record: (image: Image) => Promise<void>,
  signal: AbortSignal,
): Promise<{ readonly image: Image; readonly notices: string[] }> {
  checkImageName(header.name);
  if (header.pulledId !== undefined) checkDigest(header.pulledId);
  for (const digest of header.pulledLayers?.digests ?? []) checkDigest(digest);
  if (header.build !== undefined && JSON.stringify(header.build).length > MAX_BUILD_LENGTH)
    throw new GodwitError("invalid", "the record of the image's build is too long");
  const format = checkFormat(header.format);
  const below = base?.layers ?? [];
  using _below = settings.ledger.pin(below.map((layer) => layer.object));
  await using received = await settings.spool.write(chunks, "the archive", signal);
  await using unpacked = await uncompressed(received, settings.spool, signal);
  const archive = unpacked ?? received;
  const source = await openArchive(archive, format, header.name, stored);
  if (below.length + source.layers.length > MAX_LAYERS) {
    throw new GodwitError(
      "invalid",
      `the image has ${below.length + source.layers.length} layers; the limit is ${MAX_LAYERS}`,
    );
  }
  const config = mergeConfig(base?.config ?? source.config, header.config);

  const layers: ImageLayer[] = [];
  const devices = new LeftOutDevices();
  const notices: string[] = [];
  const onNotice = (text: string): void => void notices.push(text);
  let sizeBytes = base?.sizeBytes ?? 0;
  // Files for hard links that lead to earlier layers are kept until everything is stored.
  await using stack = new AsyncDisposableStack();
  const sources: LayerSource[] = [];
  for (const layer of source.layers) {
    const targets = new Set<string>();
    const onMember = ({ linkName, type }: TarHeader): void => {
      if (type === "link" && sources.length > 0 && targets.size < MAX_LINK_TARGETS)
        targets.add(pathOf(linkName));
    };
    const left = settings.maxImageBytes - sizeBytes;
    let inspected = await inspectLayer(layer, left, signal, { onDevice: devices.add, onMember, onNotice });
    const linked = await findLinkedFiles(layer, sources, targets, settings.spool, signal);
    if (linked === undefined) sources.push(layer);
    else {
      stack.use(linked.contents);
      const withFiles = { ...layer, changes: { ...layer.changes, copies: linked.copies } };
      inspected = await inspectLayer(withFiles, left, signal);
      sources.push(withFiles);
    }
    sizeBytes += inspected.sizeBytes;
    layers.push(inspected);
  }
  settings.admit?.([...below, ...layers]);
  using pins = settings.ledger.pin(layers.map((layer) => layer.object));
  for (const [i, layer] of layers.entries()) {
    const from = sources[i];
    if (from === undefined)
      throw new GodwitError("internal", "a layer disappeared between its check and its upload");
    await upload(settings, layer, () => compressedLayer(from), signal);
  }
  layers.unshift(...below);
  const image: Image = {
    name: header.name,
    digest: imageDigest(
      config,
      layers.map((layer) => layer.diffId),
    ),
    config,
    layers,
    sizeBytes,
    importedAtMs: settings.nowMs(),
    arch: base?.arch ?? source.arch ?? "",
    pulledId: header.pulledId,
    pulledLayers: header.pulledLayers,
    build: header.build,
  };
  signal.throwIfAborted();
  await record(image);
  settings.logger.info(
    { image: image.name, digest: image.digest, layers: layers.length, sizeBytes, pinned: pins.count },
    "image imported",
  );
  notices.push(...devices.notices());
  if (source.variant !== undefined)
    notices.push(
      `the image is for linux/amd64/${source.variant}: its programs may crash on hosts with older processors`,
    );
  return { image, notices };
}

/**
 * Collects the names of device nodes that are left out, for a notice. Images contain dozens of them, so only
 * the first few are named.
 */
class LeftOutDevices {
  readonly #shown: string[] = [];
  #count = 0;

  readonly add = (name: string): void => {
    this.#count += 1;
    if (this.#shown.length < 3) this.#shown.push(fromByteString(name.slice(0, 200)));
  };

  notices(): string[] {
    if (this.#count === 0) return [];
    const others = this.#count > this.#shown.length ? ", …" : "";
    const nodes = this.#count === 1 ? "1 device node" : `${this.#count} device nodes`;
    return [`left out ${nodes} (${this.#shown.join(", ")}${others}): each container gets its own /dev`];
  }
}

async function upload(
  settings: ImportSettings,
  layer: ImageLayer,
  open: () => AsyncIterable<Buffer>,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await settings.ledger.store(layer.object, open, signal);
      return;
    } catch (error) {
      if (
        !(error instanceof GodwitError) ||
        !error.retryable ||
        attempt === UPLOAD_ATTEMPTS ||
        signal.aborted
      )
        throw error;
      settings.logger.warn(
        { object: layer.object, attempt, reason: error.message },
        "uploading a layer failed; retrying",
      );
    }
  }
}

function checkFormat(text: string): Format {
  if (text === "") return "auto";
  const format = FORMATS.find((known) => known === text);
  if (format === undefined)
    throw new GodwitError(
      "invalid",
      `unknown image format ${JSON.stringify(text)}; use ${FORMATS.join(", ")}`,
    );
  return format;
}

async function openArchive(
  archive: SpoolFile,
  format: Format,
  name: string,
  stored?: StoredLayers,
): Promise<ImageSource> {
  const index = await ArchiveIndex.read(archive);
  const found = format === "auto" ? detectFormat(index) : format;
  switch (found) {
    case "oci":
      return openOciLayout(index, name, stored);
    case "docker-archive":
      return openDockerArchive(index, name, stored);
    case "incus":
    case "tar": {
      const config = ImageConfig.create();
      const changes = found === "incus" ? { root: INCUS_ROOT } : {};
      return { config, layers: [{ where: "the archive", open: () => archive.read(), changes }] };
    }
  }
}
