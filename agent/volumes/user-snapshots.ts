/** Takes, restores and deletes the snapshots that users name. */

import { GodwitError } from "../../shared/error.ts";
import { isName } from "../../proto/contract/ids.ts";
import { BEFORE_RESTORE } from "../../proto/contract/snapshots.ts";
import { MAX_SNAPSHOTS } from "../../proto/contract/volumes.ts";
import { KeptCopy, KeptVolumeKind } from "../../proto/gen/godwit/v1/kept.ts";
import type { VolumeSnapshot } from "../../proto/gen/godwit/v1/volume.ts";
import type { LocalVolume } from "./local-volume.ts";
import { describe, ofKind, replacedAmong } from "./snapshot-names.ts";
import { takeSnapshot } from "./taking.ts";

/** Limit of before-restore snapshots. Beyond it, a restore deletes the second oldest; the oldest is the original. */
const MAX_REPLACED = 16;

/** Lists the snapshots that users see, oldest first. */
function labelled({ files }: LocalVolume): { readonly name: string; readonly label: string }[] {
  const names = ofKind(files.snapshots(), "user");
  const replaced = replacedAmong(names);
  return names.map(
    (name) => replaced.find((one) => one.name === name) ?? { name, label: describe(name).label },
  );
}

export const listSnapshots = (volume: LocalVolume): VolumeSnapshot[] =>
  labelled(volume).map(({ label, name }) => ({ name: label, takenAtMs: describe(name).atMs }));

export function findSnapshot(volume: LocalVolume, label: string): string {
  const found = labelled(volume).findLast((one) => one.label === label);
  if (found === undefined)
    throw new GodwitError("not-found", `the volume ${volume.order.name} has no snapshot ${label}`);
  return found.name;
}

/** Lists the before-restore snapshots as kept copies. */
export function keptSnapshots({ files, order }: LocalVolume, keepMs: number): KeptCopy[] {
  return replacedAmong(files.snapshots()).map(({ followedAtMs, label, name }) =>
    KeptCopy.fromPartial({
      id: `${order.id}-${describe(name).number}`,
      keptAtMs: describe(name).atMs,
      stays: followedAtMs === undefined,
      leftSeconds: Math.max(0, Math.ceil(((followedAtMs ?? 0) + keepMs - Date.now()) / 1_000)),
      volume: { ...order, kind: KeptVolumeKind.BEFORE_RESTORE, snapshot: label },
    }),
  );
}

export function checkNewSnapshot(volume: LocalVolume, label: string): void {
  const { name } = volume.order;
  if (!isName(label) || label === BEFORE_RESTORE)
    throw new GodwitError(
      "invalid",
      `invalid name of a snapshot; use lower-case letters, digits and dashes, but not ${BEFORE_RESTORE}`,
    );
  if (labelled(volume).some((one) => one.label === label))
    throw new GodwitError("exists", `the volume ${name} has a snapshot ${label} already`);
  const earlier = replacedAmong(volume.files.snapshots()).slice(0, -1);
  if (listSnapshots(volume).length - earlier.length >= MAX_SNAPSHOTS)
    throw new GodwitError(
      "exhausted",
      `the volume ${name} has ${MAX_SNAPSHOTS} snapshots already; remove some first`,
    );
}

export async function takeUserSnapshot(volume: LocalVolume, label: string): Promise<void> {
  await volume.change(() => checkNewSnapshot(volume, label));
  await takeSnapshot(volume, "user", label);
}

/** Returns the labels of the old before-restore snapshots that it has deleted. */
export async function restoreSnapshot(
  volume: LocalVolume,
  label: string,
  signal: AbortSignal,
): Promise<string[]> {
  const checkUnused = (): void => {
    if (volume.isInUse())
      throw new GodwitError("refused", `the volume ${volume.order.name} is in use; stop its container first`);
  };
  using _ = await volume.beginTransfer(signal);
  const wanted = findSnapshot(volume, label);
  checkUnused();
  await takeSnapshot(volume, "user", BEFORE_RESTORE);
  return await volume.change(async () => {
    checkUnused();
    await volume.makeRoom();
    await volume.files.revertTo(wanted);
    const surplus = replacedAmong(volume.files.snapshots()).slice(1, 1 - MAX_REPLACED);
    for (const { name } of surplus) await volume.files.drop(name);
    return surplus.map((one) => one.label);
  });
}

export async function dropSnapshot(volume: LocalVolume, label: string, signal: AbortSignal): Promise<void> {
  if (!volume.isReady) await volume.change(() => undefined);
  // Resolve the label before waiting: a restore that runs first would move BEFORE_RESTORE to another snapshot.
  const name = findSnapshot(volume, label);
  // The kernel refuses to delete a snapshot that is being sent.
  using _ = await volume.beginTransfer(signal);
  await volume.change(async () => {
    if (volume.files.snapshots().includes(name)) await volume.files.drop(name);
  });
}
