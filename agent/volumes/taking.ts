/** Takes snapshots of a volume, also of a full one. Where the file system needs that, it freezes the container for a moment. */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import type { LocalVolume } from "./local-volume.ts";
import type { SnapshotKind } from "./snapshot-names.ts";

/** Timeout for retrying the freeze: a container that is being started or rehearsed cannot be frozen for a snapshot. */
const FREEZES_WITHIN_MS = 60_000;
const AGAIN_MS = 200;

/** A snapshot for which all work that needs no freeze has been done. */
export interface PreparedSnapshot extends AsyncDisposable {
  /**
   * Call this while the container is frozen or stopped. Returns the snapshot's name. If room has to be made for it, the
   * container can use that until the next `enforce`.
   */
  take(kind: SnapshotKind, label?: string, atMs?: number): Promise<string>;
}

/** @param parent the snapshot from which this one will be sent as differences during the freeze */
export async function prepareSnapshot(volume: LocalVolume, parent?: string): Promise<PreparedSnapshot> {
  const { files, order } = volume;
  await volume.change(() => files.prepareChange());
  await volume.room.prepareMark();
  // This may take long, so it runs outside `change`: a freeze for another snapshot would have to wait for it.
  const copy = await files.prepareCopy(files.live, parent);
  return {
    take: (kind, label, atMs) =>
      volume.change(async () => {
        await files.prepareChange();
        try {
          return await files.take(kind, label, atMs, copy);
        } catch (error) {
          if (GodwitError.from(error).code !== "exhausted") throw error;
        }
        await volume.makeRoom();
        return await files.take(kind, label, atMs, copy).catch((error: unknown) => {
          if (GodwitError.from(error).code !== "exhausted") throw error;
          throw new GodwitError("exhausted", `the volume ${order.name} is full; resize it or delete files`);
        });
      }),
    [Symbol.asyncDispose]: () => copy[Symbol.asyncDispose](),
  };
}

/** Runs `work` on a consistent view of the live files. If the view was inconsistent, `undo` gets the result. */
async function atOneMoment<T>(
  volume: LocalVolume,
  work: () => Promise<T>,
  undo: (result: T) => PromiseLike<void>,
): Promise<T> {
  if (volume.files.isAtomic) return await work();
  for (let waitedMs = 0; ; waitedMs += AGAIN_MS) {
    const results: T[] = [];
    try {
      await volume.whileStill(async () => void results.push(await work()));
      return results[0] as T;
    } catch (error) {
      for (const result of results) await undo(result);
      if (GodwitError.from(error).code !== "unavailable" || waitedMs >= FREEZES_WITHIN_MS) throw error;
    }
    await delay(AGAIN_MS);
  }
}

/** Returns the name of a new snapshot of a volume whose container may be running. */
export async function takeSnapshot(volume: LocalVolume, kind: SnapshotKind, label?: string): Promise<string> {
  await using prepared = await prepareSnapshot(volume);
  return await atOneMoment(
    volume,
    () => prepared.take(kind, label),
    (name) => volume.change(() => volume.files.drop(name)),
  );
}

/**
 * Returns a temporary copy of the live files or of a snapshot, unaffected by later changes to the original.
 * @param snapshot returns the snapshot's name; without it, the live files are copied
 */
export async function lendCopy(
  volume: LocalVolume,
  snapshot?: () => string,
): Promise<{ readonly path: string } & AsyncDisposable> {
  const { files } = volume;
  await volume.change(() => volume.makeRoom());
  if (snapshot !== undefined)
    return await volume.change(async () => {
      await using copy = await files.prepareCopy(files.pathOf(snapshot()));
      return await files.lend(copy);
    });
  await using copy = await files.prepareCopy();
  return await atOneMoment(
    volume,
    () => volume.change(() => volume.makeRoom().then(() => files.lend(copy))),
    (lent) => lent[Symbol.asyncDispose](),
  );
}
