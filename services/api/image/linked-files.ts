/**
 * Finds files of earlier layers to which a layer has hard links. Hosts unpack each layer by itself, so such a link
 * becomes a copy of the file.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { readTar } from "../../../shared/tar/read.ts";
import { quotedName } from "../../../shared/text/byte-string.ts";
import type { LayerSource } from "./archive.ts";
import { hostedTar } from "./layer.ts";
import type { SpoolFile, SpoolFolder } from "./spool.ts";
import { pathOf, type FileCopy } from "./tar-rewrite.ts";

/** Largest number of links to links that are followed within a layer. */
const MAX_HOPS = 8;

/** Files by the path that links give, and the file on disk that holds their contents. */
export interface LinkedFiles {
  readonly copies: ReadonlyMap<string, FileCopy>;
  readonly contents: SpoolFile;
}

/**
 * Looks for the targets of a layer's hard links. Returns undefined when the layer contains all of them.
 * @param earlier the layers below, the lowest first
 * @throws GodwitError `invalid` when a target is in no layer
 */
export async function findLinkedFiles(
  layer: LayerSource,
  earlier: readonly LayerSource[],
  targets: ReadonlySet<string>,
  spool: SpoolFolder,
  signal: AbortSignal,
): Promise<LinkedFiles | undefined> {
  const missing = new Set(targets);
  if (missing.size > 0)
    for await (const { header } of readTar(hostedTar(layer))) missing.delete(pathOf(header.name));
  if (missing.size === 0) return undefined;
  const places = new Map<string, { member: TarHeader; offset: number }>();
  const contents = await spool.write(
    collect(earlier.toReversed(), missing, places),
    "the files that hard links need",
    signal,
  );
  const [lost] = missing;
  if (lost !== undefined) {
    await contents[Symbol.asyncDispose]();
    throw new GodwitError(
      "invalid",
      `${layer.where}: no layer contains ${quotedName(lost)}, to which it has a hard link`,
    );
  }
  const copies = new Map(
    [...places].map(([path, { member, offset }]) => [
      path,
      { member, open: () => contents.read(offset, member.bodyBytes) },
    ]),
  );
  return { copies, contents };
}

/** Yields the contents of the files, removes these from `missing`, and notes their places. */
async function* collect(
  layers: readonly LayerSource[],
  missing: Set<string>,
  places: Map<string, { member: TarHeader; offset: number }>,
): AsyncGenerator<Buffer, void, undefined> {
  let written = 0;
  for (const layer of layers) {
    // Paths to look for, with the targets that they stand for.
    let wanted = new Map([...missing].map((path) => [path, [path]]));
    for (let hop = 0; hop < MAX_HOPS && wanted.size > 0; hop += 1) {
      const further = new Map<string, string[]>();
      for await (const { body, header: member } of readTar(hostedTar(layer))) {
        const found = wanted.get(pathOf(member.name));
        if (found === undefined || member.type === "directory") continue;
        if (member.type === "link") {
          const next = pathOf(member.linkName);
          further.set(next, [...(further.get(next) ?? []), ...found]);
          continue;
        }
        // The header is copied, because it would keep its whole chunk in memory.
        const kept = { ...member, block: Buffer.from(member.block) };
        for (const path of found) {
          places.set(path, { member: kept, offset: written });
          missing.delete(path);
        }
        yield* body;
        written += member.bodyBytes;
      }
      wanted = further;
    }
  }
}
