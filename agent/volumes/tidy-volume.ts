/** Periodic upkeep of a volume on its node: enforces its size and deletes snapshots that are no longer needed. */

import { attemptAll } from "../../shared/attempt-all.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { isFull } from "../../shared/files/disk-room.ts";
import type { LocalVolume } from "./local-volume.ts";
import { isTight, ofKind, outdatedMarks, replacedAmong } from "./snapshot-names.ts";

const NEARLY_FULL_SHARE = 0.1;
/** If a replica lags by more than this, its marks may use up the last free space of a nearly full volume. */
const BEHIND_MS = 60_000;
/** A dropped mark's space is freed only after this long, since the next replication round may reuse its tree. */
const REUSED_WITHIN_MS = 5_000;

/**
 * Enforces the volume's size, and keeps marks from taking the room that its container needs. Call it often.
 * @param keepMs how long replaced files are kept; 0 means that no leader has said so yet
 */
export async function tidyVolume(volume: LocalVolume, keepMs: number): Promise<void> {
  if (!volume.isReady) await volume.change(() => undefined);
  await volume.room.look();
  await volume.change(async () => {
    const { files, link, order, room, transfers } = volume;
    const { copies, moveId, name, project, role, sizeBytes } = order;
    await files.prepareChange();
    if (!isFull(volume.folder)) volume.note({ sizeBytes, copies, project });
    if (transfers.isIdle) await files.freeRoom(REUSED_WITHIN_MS);
    if (role !== VolumeRole.HOME) return;
    const freeBytes = volume.freeBytes();
    const isNearlyFull = freeBytes < NEARLY_FULL_SHARE * sizeBytes;
    if (isNearlyFull && room.isSpent)
      transfers.endGreedy(
        freeBytes,
        `the volume ${name} ran short of room for what is overwritten while it is copied; resize it`,
      );
    // Keep all marks during a move: the target would delete one that is gone here, even the one it takes over.
    if (!transfers.isIdle || moveId !== "") return;
    const [snapshots, nowMs] = [files.snapshots(), Date.now()];
    const holdData = async (marks: readonly string[]): Promise<boolean> => {
      if (marks.length === 0) return false;
      const paths = [files.live, ...marks.map((mark) => files.pathOf(mark))];
      return new Set(await Promise.all(paths.map((path) => files.versionOf(path)))).size > 1;
    };
    // After a cancelled move to the replica's node, the replica's state is one of that move's marks.
    const ofLastMove = ofKind(snapshots, "move")
      .filter((mark) => mark > (link.mark ?? ""))
      .slice(-2);
    const isInTheWay =
      isNearlyFull &&
      room.isSpent &&
      link.silentMs > BEHIND_MS &&
      (await holdData([...ofKind(snapshots, "replica"), ...ofLastMove]));
    const expired = replacedAmong(snapshots)
      .filter(({ followedAtMs = Infinity }) => keepMs > 0 && nowMs - followedAtMs > keepMs)
      .map((one) => one.name);
    const isShort = isNearlyFull || isTight(sizeBytes, volume.usedBytes() ?? 0);
    const terms = { isNearlyFull: isShort, forReplica: copies > 1 && !isInTheWay, nowMs };
    const needed = terms.forReplica ? ofLastMove : [];
    const outdated = outdatedMarks(snapshots, terms).filter((mark) => !needed.includes(mark));
    await attemptAll([
      ...[...outdated, ...expired].map((snapshot) => () => files.drop(snapshot)),
      () => (terms.forReplica ? isNearlyFull && room.isSpent : isShort) && files.freeRoom(),
      () => volume.enforce(),
    ]);
  });
}
