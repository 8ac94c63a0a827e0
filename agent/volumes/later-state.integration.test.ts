import { readFileSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { BEFORE_RESTORE } from "../../proto/contract/snapshots.ts";
import { keepLaterState } from "./later-state.ts";
import { mountedVolume } from "./testing/local-volume.ts";
import { findSnapshot, listSnapshots } from "./user-snapshots.ts";

test.for(["btrfs", "xfs"] as const)(
  "a mark after the common moment is kept once, on %s",
  async (fileSystem) => {
    const volume = await mountedVolume({ fileSystem, sizeBytes: 200 * 2 ** 20 });
    const { files } = volume;
    const markOf = (text: string): Promise<string> => {
      writeFileSync(`${files.live}/data`, text);
      return files.take("replica");
    };
    const common = await markOf("common");
    await keepLaterState(files, common);
    expect(listSnapshots(volume)).toEqual([]);

    const later = await markOf("later still");
    await files.dropLive();
    await keepLaterState(files, common);
    await keepLaterState(files, common);
    await files.revertTo(common);
    await files.drop(later);

    expect(listSnapshots(volume).map(({ name }) => name)).toEqual([BEFORE_RESTORE]);
    const trees = [files.live, files.pathOf(findSnapshot(volume, BEFORE_RESTORE))];
    expect(trees.map((tree) => readFileSync(`${tree}/data`, "utf8"))).toEqual(["common", "later still"]);
  },
);
