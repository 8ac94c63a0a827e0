import { execFileSync } from "node:child_process";

import { expect, test } from "vitest";

import { DURING_BACKUP } from "../../proto/contract/snapshots.ts";
import { mountedVolume } from "./testing/local-volume.ts";
import { listSnapshots, takeUserSnapshot } from "./user-snapshots.ts";

test("a backup's snapshot outlasts a new order, but not a failure of the file system", async () => {
  const volume = await mountedVolume({});
  const labels = () => volume.change(() => listSnapshots(volume).map(({ name }) => name));
  for (const label of ["mine", DURING_BACKUP]) await takeUserSnapshot(volume, label);

  volume.follow({ ...volume.order, sizeBytes: 2 * volume.order.sizeBytes });
  expect(await labels()).toEqual(["mine", DURING_BACKUP]);

  execFileSync("mount", ["-o", "remount,ro", volume.disk.mountPoint]);
  expect(await labels()).toEqual(["mine"]);
});
