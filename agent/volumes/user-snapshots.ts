/** Takes, restores and deletes the snapshots that users name. */

import { GodwitError } from "../../proto/contract/error.ts";
import { isName } from "../../proto/contract/ids.ts";
import { BEFORE_RESTORE } from "../../proto/contract/snapshots.ts";
import { MOST_SNAPSHOTS } from "../../proto/contract/volumes.ts";
import type { VolumeSnapshot } from "../../proto/gen/godwit/v1/volume.ts";
import type { LocalVolume } from "./local-volume.ts";
import { describe } from "./snapshot-names.ts";

const withLabel = ({ files }: LocalVolume, label: string): string[] =>
  files.snapshots().filter((name) => describe(name).label === label);

export const listSnapshots = ({ files }: LocalVolume): VolumeSnapshot[] =>
  files
    .snapshots()
    .map(describe)
    .flatMap(({ atMs, kind, label }) => (kind === "user" ? { name: label, takenAtMs: atMs } : []));

export function findSnapshot(volume: LocalVolume, label: string): string {
  const name = label === "" ? undefined : withLabel(volume, label).at(-1);
  if (name === undefined)
    throw new GodwitError("not-found", `the volume ${volume.order.name} has no snapshot ${label}`);
  return name;
}

export function checkNewSnapshot(volume: LocalVolume, label: string): void {
  const { name } = volume.order;
  if (!isName(label) || label === BEFORE_RESTORE)
    throw new GodwitError(
      "invalid",
      `invalid name of a snapshot; use lower-case letters, digits and dashes, but not ${BEFORE_RESTORE}`,
    );
  if (withLabel(volume, label).length > 0)
    throw new GodwitError("exists", `the volume ${name} has a snapshot ${label} already`);
  if (listSnapshots(volume).length >= MOST_SNAPSHOTS)
    throw new GodwitError(
      "exhausted",
      `the volume ${name} has ${MOST_SNAPSHOTS} snapshots already; remove some first`,
    );
}

export async function takeSnapshot(volume: LocalVolume, label: string): Promise<void> {
  await volume.change(() => checkNewSnapshot(volume, label));
  await volume.takeSnapshot("user", label);
}

export async function restoreSnapshot(
  volume: LocalVolume,
  label: string,
  signal: AbortSignal,
): Promise<void> {
  const checkUnused = (): void => {
    if (volume.isInUse())
      throw new GodwitError("refused", `the volume ${volume.order.name} is in use; stop its container first`);
  };
  using _ = await volume.beginTransfer(signal);
  const [wanted, older] = [findSnapshot(volume, label), withLabel(volume, BEFORE_RESTORE)];
  checkUnused();
  await volume.takeSnapshot("user", BEFORE_RESTORE);
  await volume.change(async () => {
    checkUnused();
    await volume.makeRoom();
    await volume.files.revertTo(wanted);
    for (const name of older) await volume.files.drop(name);
  });
}

export async function dropSnapshot(volume: LocalVolume, label: string, signal: AbortSignal): Promise<void> {
  // The kernel refuses to delete a snapshot that is being sent.
  using _ = await volume.beginTransfer(signal);
  await volume.change(() => volume.files.drop(findSnapshot(volume, label)));
}
