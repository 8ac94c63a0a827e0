/**
 * An image archive on disk. Its format is recognised by its content, and its entries are read by name. Whatever
 * the format, the result is a configuration and layers that can be read any number of times.
 */

import type { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { readTar } from "../../../shared/tar/read.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";
import { compressionOf, decompress, MAGIC_BYTES } from "./decompress.ts";
import type { SpoolFile, SpoolFolder } from "./spool.ts";
import type { TarChanges } from "./tar-rewrite.ts";

export const FORMATS = ["auto", "tar", "docker-archive", "oci", "incus"] as const;
export type Format = (typeof FORMATS)[number];

export interface LayerSource {
  /** Names the layer in errors and progress: "layer 2 of 5 (blobs/sha256/ab…)". */
  readonly where: string;
  /** "sha256:<hex>" of the uncompressed tar as the image's configuration promises it; undefined for a plain tar. */
  readonly diffId?: string;
  /** Throws `corrupt` unless the stored bytes have the digest in their name. */
  readonly verify?: () => Promise<void>;
  /** Reads the uncompressed tar, from its start at each call. */
  readonly open: () => AsyncIterable<Buffer>;
  /** Changes to the layer's tar before hosts get it, in addition to those that every layer needs. */
  readonly changes?: TarChanges;
}
export interface ImageSource {
  readonly config: ImageConfig;
  readonly layers: readonly LayerSource[];
  /** Architecture as OCI names it; undefined when the archive does not say. */
  readonly arch?: string;
  /** Level of the processors that the image needs, such as "v3"; undefined when it runs on all. */
  readonly variant?: string;
}

interface IndexedFile {
  readonly offset: number;
  readonly sizeBytes: number;
  /** Target of a symbolic or hard link, as it is written in the archive. */
  readonly linkTo?: { readonly path: string; readonly symbolic: boolean };
}

/** Images of Incus and LXD describe themselves in this file, and have their root file system in this folder. */
const INCUS_METADATA = "metadata.yaml";
export const INCUS_ROOT = "rootfs";

/**
 * Largest number of files in the index. docker-archives and OCI layouts contain a few files for each layer,
 * so an archive with more files than this is neither.
 */
const MAX_INDEXED = 20_000;
/** Largest size of a manifest or configuration. Real ones are smaller. */
const MAX_JSON_BYTES = 4 * 2 ** 20;

/** Finds files of an archive by name, without reading the archive again. */
export class ArchiveIndex {
  readonly #spool: SpoolFile;
  readonly #files = new Map<string, IndexedFile>();

  private constructor(spool: SpoolFile) {
    this.#spool = spool;
  }

  /** Reads all headers. Throws when the archive is not a tar or not a complete one. */
  static async read(spool: SpoolFile): Promise<ArchiveIndex> {
    await checkTarStart(spool);
    const index = new ArchiveIndex(spool);
    const wanted = new Set(["manifest.json", "oci-layout", "index.json", INCUS_METADATA]);
    for await (const { byteOffset, header } of readTar(spool.read(), { where: "the archive" })) {
      const path = normalised(fromByteString(header.name));
      if (index.#files.size >= MAX_INDEXED && !wanted.has(path)) continue;
      if (header.type === "link" || header.type === "symlink") {
        const linkTo = { path: fromByteString(header.linkName), symbolic: header.type === "symlink" };
        index.#files.set(path, { offset: 0, sizeBytes: 0, linkTo });
      } else if (header.type === "file" && header.sparse === undefined) {
        index.#files.set(path, { offset: byteOffset, sizeBytes: header.bodyBytes });
      }
    }
    await checkTarEnd(spool);
    return index;
  }

  /** Returns whether a file or link lies below this folder. */
  hasFolder(path: string): boolean {
    return this.#files.keys().some((name) => name.startsWith(`${path}/`));
  }

  /** Returns whether a file or link lies outside these entries of the archive's root. */
  hasBeside(names: readonly string[]): boolean {
    return this.#files.keys().some((path) => !names.includes(path.split("/", 1)[0] ?? ""));
  }

  has(path: string): boolean {
    return this.#find(path) !== undefined;
  }

  open(path: string): AsyncIterable<Buffer> {
    const file = this.#get(path);
    return this.#spool.read(file.offset, file.sizeBytes);
  }

  /** Returns the contents of a small file. */
  async bytes(path: string): Promise<Buffer> {
    const file = this.#get(path);
    if (file.sizeBytes > MAX_JSON_BYTES) {
      throw new GodwitError(
        "invalid",
        `${path} in the archive has ${file.sizeBytes} bytes; the limit for such a file is ${MAX_JSON_BYTES}`,
      );
    }
    return this.#spool.slice(file.offset, file.sizeBytes);
  }

  #get(path: string): IndexedFile {
    const file = this.#find(path);
    if (file === undefined)
      throw new GodwitError(
        "corrupt",
        `the archive refers to the file ${JSON.stringify(path)} but does not contain it`,
      );
    return file;
  }

  /** Follows links: older versions of `docker save` write a layer that two images share once, and link to it. */
  #find(path: string): IndexedFile | undefined {
    let at = normalised(path);
    for (let hops = 0; hops < 8; hops += 1) {
      const file = this.#files.get(at);
      if (file?.linkTo === undefined) return file;
      const folder = file.linkTo.symbolic ? at.split("/").slice(0, -1) : [];
      at = resolved([...folder, ...file.linkTo.path.split("/")]);
    }
    return undefined;
  }
}

const normalised = (path: string): string => resolved(path.split("/"));
function resolved(components: readonly string[]): string {
  const out: string[] = [];
  for (const component of components) {
    if (component === "..") out.pop();
    else if (component !== "" && component !== ".") out.push(component);
  }
  return out.join("/");
}

/**
 * Writes an uncompressed copy of the archive, because entries are read by their offset. Returns undefined when
 * the archive is not compressed.
 */
export async function uncompressed(
  spool: SpoolFile,
  folder: SpoolFolder,
  signal: AbortSignal,
): Promise<SpoolFile | undefined> {
  if (compressionOf(await spool.slice(0, MAGIC_BYTES)) === "none") return undefined;
  return folder.write(decompress(spool.read(), "the archive"), "the uncompressed archive", signal);
}

/** Throws `invalid` unless `spool` begins like a tar archive. */
async function checkTarStart(spool: SpoolFile): Promise<void> {
  if (spool.sizeBytes === 0) throw new GodwitError("invalid", "the archive is empty");
  const magic = (await spool.slice(257, 5)).toString("latin1");
  if (magic === "ustar") return;
  if ((await spool.slice(0, 4)).toString("latin1") === "hsqs")
    throw new GodwitError(
      "invalid",
      "the file is a squashfs file system; give 'godwit image import' its path, not standard input",
    );
  throw new GodwitError(
    "invalid",
    "the file is not a tar archive, plain or compressed with gzip, zstd, xz or bzip2; use a root file system tar, a docker-archive or an OCI layout",
  );
}

/**
 * Two blocks of zeros end a tar. Without this check, an archive that was cut exactly between two
 * entries would pass as complete.
 */
async function checkTarEnd(spool: SpoolFile): Promise<void> {
  const tail = await spool.slice(Math.max(0, spool.sizeBytes - 512), 512);
  if (tail.length === 512 && tail.every((byte) => byte === 0)) return;
  throw new GodwitError(
    "corrupt",
    `the archive is truncated: the zeros at the end of a tar are missing (${spool.sizeBytes} bytes were received)`,
  );
}

export function detectFormat(index: ArchiveIndex): Exclude<Format, "auto"> {
  if (index.has("oci-layout") && index.has("index.json")) return "oci";
  if (index.has("manifest.json")) return "docker-archive";
  if (index.has(INCUS_METADATA) && index.hasFolder(INCUS_ROOT)) return "incus";
  if (index.has(INCUS_METADATA) && !index.hasBeside([INCUS_METADATA, "templates"]))
    throw new GodwitError(
      "invalid",
      "the archive has only the metadata of an Incus image; import its other file, such as rootfs.squashfs",
    );
  return "tar";
}

/** Returns a reader of the uncompressed layer, if the cluster has it and the import may use it. */
export type StoredLayers = (diffId: string) => LayerSource["open"] | undefined;
