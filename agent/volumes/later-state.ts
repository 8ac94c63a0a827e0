/** Keeps what a replica has received beyond the last moment that all volumes of its group have. */

import { BEFORE_RESTORE } from "../../proto/contract/snapshots.ts";
import { describe } from "./snapshot-names.ts";
import type { VolumeFiles } from "./volume-files.ts";

/** Copies the newest mark after `state` to a snapshot that users see, because the next replication drops marks. Idempotent. */
export async function keepLaterState(files: VolumeFiles, state: string): Promise<void> {
  const later = files.snapshots().filter((name) => name > state);
  const mark = later.findLast((name) => describe(name).kind !== "user");
  if (mark === undefined || later.some((name) => name > mark && describe(name).label === BEFORE_RESTORE))
    return;
  await files.prepareChange();
  await using copy = await files.prepareCopy(files.pathOf(mark));
  await files.take("user", BEFORE_RESTORE, describe(mark).atMs, copy);
}
