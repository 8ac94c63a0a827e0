/** Copies a container's writable layer as it was at one moment, while the container keeps running. */

import { mkdirSync } from "node:fs";

import { TreeCopy, type TreeSink } from "../migration/files/tree-copy.ts";
import type { Errand } from "../model/errand.ts";
import { whileRoom } from "../native/disk-room.ts";
import { applyDeletions, applyLayer } from "../runtime/layer/apply.ts";
import { decodePaths } from "../runtime/layer/paths.ts";
import { findSharedWritableFiles } from "../runtime/layer/mappings.ts";

const NO_ROOM = "its host has no room for a copy of its files; free some, or move it first";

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
      writePieces: async (_kind, tar) =>
        (await applyLayer(folder, whileRoom(tar, folder, NO_ROOM), { signal })).bytes,
    };
    const copy = new TreeCopy({ name: "", folder: upper, place: "" }, sink);
    await copy.sendAll(processes, signal);
    await freeze();
    await copy.sendChange(await findSharedWritableFiles(processes()), signal);
  };
