/** Copies a container's writable layer as it was at one moment, while the container keeps running. */

import { mkdirSync, statfsSync } from "node:fs";

import { GodwitError } from "../../proto/contract/error.ts";
import { TreeCopy, type TreeSink } from "../migration/files/tree-copy.ts";
import type { Errand } from "../model/errand.ts";
import { applyDeletions, applyLayer } from "../runtime/layer/apply.ts";
import { decodePaths } from "../runtime/layer/paths.ts";

/** A snapshot leaves this much of the disk to the host's containers. */
const RESERVE_BYTES = 256 * 2 ** 20;

/**
 * Returns the errand that copies the layer `upper` into the new folder `folder`. As in a move, the container is
 * frozen only while the changes since a first pass are copied.
 */
export const snapshotErrand =
  (upper: string, folder: string): Errand =>
  async ({ freeze, processes, signal }) => {
    mkdirSync(folder, { recursive: true });
    const sink: TreeSink = {
      write: (_kind, deleted) => applyDeletions(folder, decodePaths(deleted)),
      writePieces: async (_kind, tar) => (await applyLayer(folder, whileRoom(tar, folder), { signal })).bytes,
    };
    const copy = new TreeCopy({ name: "", folder: upper, place: "" }, sink);
    await copy.sendAll(processes, signal);
    await freeze();
    await copy.sendChange(processes(), signal);
  };

async function* whileRoom(
  tar: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  folder: string,
): AsyncGenerator<Uint8Array> {
  for await (const piece of tar) {
    const { bavail, bsize } = statfsSync(folder);
    if (bavail * bsize < RESERVE_BYTES)
      throw new GodwitError(
        "exhausted",
        "its host has no room for a copy of its files; free some, or move it first",
      );
    yield piece;
  }
}
