/** Looks after a volume on its node: its size, and the snapshots that nobody needs any more. */

import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { isFull } from "../native/disk-room.ts";
import type { LocalVolume } from "./local-volume.ts";
import { ofKind, outdatedMarks, replacedAmong } from "./snapshot-names.ts";

const NEARLY_FULL_SHARE = 0.1;
/** A replica that is further behind than this may cost a nearly full volume its last room. */
const BEHIND_MS = 60_000;
/** The next round of the replication may reuse a mark that was dropped. */
const REUSED_WITHIN_MS = 5_000;

/**
 * Enforces the volume's size, and keeps marks from taking the room that its container needs. Call it often.
 * @param keepMs how long replaced files are kept; 0 means that no leader has said so yet
 */
export async function tidyVolume(volume: LocalVolume, keepMs: number): Promise<void> {
  await volume.change(async () => {
    const { files, link, order, transfers } = volume;
    const { copies, moveId, name, project, role, sizeBytes } = order;
    await files.prepareChange();
    if (!isFull(volume.folder)) volume.note({ sizeBytes, copies, project });
    if (transfers.isIdle) await files.freeRoom(REUSED_WITHIN_MS);
    if (role !== VolumeRole.HOME) return;
    const freeBytes = volume.freeBytes();
    const isNearlyFull = freeBytes < NEARLY_FULL_SHARE * sizeBytes;
    if (isNearlyFull)
      transfers.endGreedy(
        freeBytes,
        `the volume ${name} ran short of room for what is overwritten while it is copied; resize it`,
      );
    // The target of a move would delete a mark that is gone here, although that is what it takes over.
    if (!transfers.isIdle || moveId !== "") return;
    const [snapshots, nowMs] = [files.snapshots(), Date.now()];
    const holdData = async (marks: readonly string[]): Promise<boolean> => {
      if (marks.length === 0) return false;
      const paths = [files.live, ...marks.map((mark) => files.pathOf(mark))];
      return new Set(await Promise.all(paths.map((path) => files.versionOf(path)))).size > 1;
    };
    // A move to the replica's node that was called off has left the replica at one of its marks.
    const ofLastMove = ofKind(snapshots, "move")
      .filter((mark) => mark > (link.mark ?? ""))
      .slice(-2);
    const isInTheWay =
      isNearlyFull &&
      link.silentMs > BEHIND_MS &&
      (await holdData([...ofKind(snapshots, "replica"), ...ofLastMove]));
    const expired = replacedAmong(snapshots)
      .filter(({ followedAtMs = Infinity }) => keepMs > 0 && nowMs - followedAtMs > keepMs)
      .map((one) => one.name);
    const terms = { isNearlyFull, forReplica: copies > 1 && !isInTheWay, nowMs };
    const needed = terms.forReplica ? ofLastMove : [];
    const outdated = outdatedMarks(snapshots, terms).filter((mark) => !needed.includes(mark));
    for (const snapshot of [...outdated, ...expired]) await files.drop(snapshot);
    if (isNearlyFull) await files.freeRoom();
    await volume.enforce();
  });
}
