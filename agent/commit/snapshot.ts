/** Copies a container's writable layer as it was at one moment, while the container keeps running. */

import { mkdirSync } from "node:fs";

import type { Logger } from "pino";

import { TreeCopy, type TreeSink } from "../migration/files/tree-copy.ts";
import type { Errand } from "../model/errand.ts";
import { whileRoom } from "../../shared/files/disk-room.ts";
import { applyDeletions, applyLayer } from "../runtime/layer/apply.ts";
import { decodePaths } from "../runtime/layer/paths.ts";
import { findWriters } from "../runtime/layer/writers.ts";

const NO_ROOM = "its host has no room for a copy of its files; free some, or move it first";

/**
 * Returns the errand that copies the layer `upper` into the new folder `folder`. As in a move, the container is
 * frozen only while the changes since a first pass are copied.
 */
export const snapshotErrand =
  (upper: string, folder: string, logger: Logger): Errand =>
  async ({ freeze, processes, signal }) => {
    mkdirSync(folder, { recursive: true });
    const sink: TreeSink = {
      write: (_kind, deleted) => applyDeletions(folder, decodePaths(deleted)),
      writePieces: async (_kind, tar) =>
        (await applyLayer(folder, whileRoom(tar, folder, NO_ROOM), { signal })).bytes,
    };
    using copy = new TreeCopy({ name: "", folder: upper, place: "" }, sink, { logger, makesBatches: true });
    await copy.sendAll(await findWriters(processes()), signal);
    await freeze();
    await copy.sendChange(await findWriters(processes()), signal);
  };
