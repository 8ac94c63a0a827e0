/** Rebuilds the state from the newest snapshot, after checking that the log continues from it. */

import { GodwitError } from "../../shared/error.ts";
import type { LogStore } from "./log-store.ts";
import { Replica, sha256, type ReplicaStart } from "./replica.ts";
import type { SnapshotStore } from "./snapshots.ts";

/**
 * Returns the newest intact snapshot, after checking that the log continues from it. Returns undefined when
 * there is none; the log must then be complete from its first entry.
 * @public for the simulation, which opens logs of its own
 */
export const newestStart = async (
  log: LogStore,
  snapshots: Pick<SnapshotStore, "newest">,
): Promise<ReplicaStart | undefined> => {
  const { named, start } = await snapshots.newest();
  const { first, last } = await log.bounds();
  const sequence = start?.sequence ?? 0;
  if (last < named)
    throw new GodwitError(
      "corrupt",
      `the log ends with entry ${last}, before the snapshot of entry ${named}: it lost entries or was replaced by an older copy`,
    );
  if (last > sequence && first > sequence + 1) {
    await unlessNewer(snapshots, sequence);
    throw new GodwitError(
      "corrupt",
      `the log begins with entry ${first}, and ${start === undefined ? "there is no intact snapshot" : `the newest intact snapshot ends with entry ${sequence}`}: the entries in between are lost`,
    );
  }
  if (start !== undefined && first <= sequence) {
    const covered = await log.readOne(sequence);
    if (covered === undefined) await unlessNewer(snapshots, sequence);
    if (covered === undefined || !sha256(covered.bytes).equals(start.chainHash))
      throw new GodwitError("corrupt", `the snapshot of entry ${sequence} was not made from this log`);
  }
  return start;
};

/**
 * Throws `unavailable` if there is a newer snapshot by now, so that the caller tries again. The leader goes
 * on while the log is read, and may have trimmed the missing entries after taking that snapshot.
 */
const unlessNewer = async (snapshots: Pick<SnapshotStore, "newest">, sequence: number): Promise<void> => {
  const { start } = await snapshots.newest();
  if ((start?.sequence ?? 0) > sequence)
    throw new GodwitError(
      "unavailable",
      `a snapshot newer than that of entry ${sequence} was taken meanwhile`,
    );
};

/** Returns a replica as of the newest intact snapshot; the log's later entries have still to be applied. */
export const restoreReplica = async (
  log: LogStore,
  snapshots: Pick<SnapshotStore, "newest">,
): Promise<Replica> => new Replica(await newestStart(log, snapshots));
