/** Writes an image as a tar that is both an OCI layout and a docker-archive, as `docker save` does. */

import { createHash } from "node:crypto";
import { GodwitError } from "../../../shared/error.ts";
import type { Image, ImageLayer } from "../../../proto/gen/godwit/v1/spec.ts";
import { PLAIN_FILE, TAR_END, writeMember } from "../../../shared/tar/write.ts";
import { decompress } from "./decompress.ts";
import { ociConfigOf } from "./oci-config.ts";
import type { PieceSource } from "./serve-pieces.ts";
import { withGnuSparseFiles } from "./tar-rewrite.ts";

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}
type Content = () => AsyncIterable<Buffer> | Iterable<Buffer>;

const OCI = "application/vnd.oci.image";
const blobPath = ({ digest }: Descriptor): string => `blobs/${digest.replace(":", "/")}`;

export async function* exportImage(
  image: Image,
  store: PieceSource,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const written = new Set<string>();
  // A blob's digest and size precede it in the tar. It is read twice for that, which needs no room on a disk.
  async function* blob(kind: string, content: Content): AsyncGenerator<Buffer, Descriptor> {
    const hash = createHash("sha256");
    let size = 0;
    for await (const chunk of content()) {
      signal.throwIfAborted();
      hash.update(chunk);
      size += chunk.length;
    }
    const descriptor = { mediaType: `${OCI}.${kind}`, digest: `sha256:${hash.digest("hex")}`, size };
    if (!written.has(descriptor.digest)) yield* file(blobPath(descriptor), size, content);
    written.add(descriptor.digest);
    return descriptor;
  }
  const layers: Descriptor[] = [];
  for (const layer of image.layers)
    layers.push(yield* blob("layer.v1.tar", () => withGnuSparseFiles(storedTar(layer, store))));
  const config = yield* blob("config.v1+json", () => [
    json(
      ociConfigOf(
        image,
        layers.map(({ digest }) => digest),
      ),
    ),
  ]);
  const mediaType = `${OCI}.manifest.v1+json`;
  const manifest = yield* blob("manifest.v1+json", () => [
    json({ schemaVersion: 2, mediaType, config, layers }),
  ]);
  const tag = dockerTagOf(image.name);
  const annotations = { "org.opencontainers.image.ref.name": tag, "io.containerd.image.name": tag };
  for (const [name, content] of Object.entries({
    "oci-layout": json({ imageLayoutVersion: "1.0.0" }),
    "index.json": json({ schemaVersion: 2, manifests: [{ ...manifest, annotations }] }),
    "manifest.json": json([{ Config: blobPath(config), RepoTags: [tag], Layers: layers.map(blobPath) }]),
  }))
    yield* file(name, content.length, () => [content]);
  yield TAR_END;
}

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

/** Docker loads only names that have a tag and no digest. */
function dockerTagOf(name: string): string {
  const [plain = ""] = name.split("@");
  return /:[^/]+$/.test(plain) ? plain : `${plain}:latest`;
}

const file = (name: string, bodyBytes: number, content: Content): AsyncGenerator<Buffer> =>
  writeMember({ ...PLAIN_FILE, name, bodyBytes }, content());

export const storedTar = (layer: ImageLayer, store: PieceSource): AsyncIterable<Buffer> =>
  decompress(stored(layer, store), layer.object);

async function* stored({ object }: ImageLayer, store: PieceSource): AsyncGenerator<Buffer> {
  const missing = new GodwitError("not-found", `${object} is not in the image store; import the image again`);
  const found = await store.find(object);
  if (found === undefined) throw missing;
  for (let [count, from] = [0, 0]; count < found.count; count += 1) {
    const piece = await store.piece(found.pieces, from);
    if (piece === undefined) throw missing;
    from = piece.sequence + 1;
    yield Buffer.from(piece.data);
  }
}
