/** Checks one layer of an archive, and compresses it for the store. */

import { createHash, type Hash } from "node:crypto";
import zstd, { type CCtx, type EndDirective } from "zstd-napi/binding.js";
import type { ImageLayer } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { MAX_TABLE_BYTES, numbersOf } from "../../../shared/tar/posix-acl.ts";
import { readTar } from "../../../shared/tar/read.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";
import type { LayerSource } from "./archive.ts";
import { TarPolicy } from "./tar-policy.ts";
import { rewriteTar, type TarChanges, pathOf } from "./tar-rewrite.ts";

/** zstd's own default. Level 3 packs system files about as well as gzip -9, at hundreds of MB/s. */
const COMPRESSION_LEVEL = 3;

const { continue: CONTINUE, end: END } = zstd.EndDirective;

/** Yields the layer's tar as hosts get it. */
export const hostedTar = (source: LayerSource): AsyncIterable<Buffer> =>
  rewriteTar(source.open(), source.where, source.changes);

/**
 * Reads the whole layer once, and checks that every entry is harmless and that the content has the digest
 * that the image promises. The result has the digest of the layer as hosts get it, which differs from the
 * promised one only if something had to be changed.
 * @param watch callbacks for the layer's members, device nodes and notices
 */
export async function inspectLayer(
  source: LayerSource,
  maxBytes: number,
  signal: AbortSignal,
  watch: Pick<TarChanges, "onDevice" | "onMember"> & { readonly onNotice?: (text: string) => void } = {},
): Promise<ImageLayer> {
  await source.verify?.();
  const policy = new TarPolicy();
  async function* counted(
    chunks: AsyncIterable<Buffer>,
    into: { hash: Hash | undefined; bytes: number },
  ): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      signal.throwIfAborted();
      into.bytes += chunk.length;
      if (into.bytes > maxBytes) {
        throw new GodwitError(
          "exhausted",
          `the image is larger than the limit of ${maxBytes} bytes, reached in ${source.where} (maxImageBytes in the API's configuration)`,
        );
      }
      into.hash?.update(chunk);
      yield chunk;
    }
  }
  const original = { hash: source.diffId === undefined ? undefined : createHash("sha256"), bytes: 0 };
  const hosted = { hash: createHash("sha256"), bytes: 0 };
  const changed = rewriteTar(counted(source.open(), original), source.where, { ...source.changes, ...watch });
  const tar = counted(changed, hosted);
  const tables = { "etc/passwd": "", "etc/group": "" };
  for await (const { body, header } of readTar(tar, { where: source.where })) {
    try {
      policy.check(header);
    } catch (cause) {
      const { code, message } = GodwitError.from(cause);
      throw new GodwitError(code, `${source.where}: ${message}`, { cause });
    }
    const path = pathOf(header.name);
    if (path === "etc/passwd" || path === "etc/group") tables[path] = await readTable(body);
  }
  if (policy.needsAccounts) {
    const numberOf = numbersOf(tables["etc/passwd"], tables["etc/group"]);
    const unknown = policy.unknownAccounts(numberOf);
    const shown = `${unknown.slice(0, 3).join(", ")}${unknown.length > 3 ? ", …" : ""}`;
    if (unknown.length > 0)
      watch.onNotice?.(
        `left out what ACLs say of ${fromByteString(shown)}: /etc/passwd and /etc/group in ${source.where} do not list them`,
      );
  }
  const found = original.hash && `sha256:${original.hash.digest("hex")}`;
  if (found !== source.diffId) {
    throw new GodwitError(
      "corrupt",
      `${source.where} does not match its digest in the image's configuration (${source.diffId}, found ${found}); the archive is damaged or was changed`,
    );
  }
  const hex = hosted.hash.digest("hex");
  return { diffId: `sha256:${hex}`, object: `layer/${hex}`, sizeBytes: hosted.bytes };
}

async function readTable(body: AsyncIterable<Buffer>): Promise<string> {
  let text = "";
  for await (const piece of body) text += piece.toString("latin1", 0, MAX_TABLE_BYTES - text.length);
  return text;
}

/** Yields the layer as it is stored: its tar as hosts get it, compressed with zstd. */
export async function* compressedLayer(source: LayerSource): AsyncGenerator<Buffer> {
  const context = new zstd.CCtx();
  context.setParameter(zstd.CParameter.compressionLevel, COMPRESSION_LEVEL);
  context.setParameter(zstd.CParameter.checksumFlag, 1);
  const output = Buffer.alloc(zstd.cStreamOutSize());
  for await (const chunk of hostedTar(source)) yield* compressed(context, output, chunk, CONTINUE);
  yield* compressed(context, output, Buffer.alloc(0), END);
}

/**
 * Compresses a piece of the layer. Outputs are copied from one shared buffer. They may have only a few bytes,
 * and the store keeps them until they fill a message, so a large buffer for each would take more memory than
 * the layer has bytes.
 */
function* compressed(
  context: CCtx,
  output: Buffer,
  input: Uint8Array,
  directive: EndDirective,
): Generator<Buffer> {
  for (let rest = input; ;) {
    const [unflushed, produced, consumed] = context.compressStream2(output, rest, directive);
    rest = rest.subarray(consumed);
    if (produced > 0) yield Buffer.from(output.subarray(0, produced));
    if (directive === END ? unflushed === 0 : rest.length === 0) return;
  }
}
