import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";

import { expect, test } from "vitest";

import { FILE_SYSTEMS } from "../../../proto/contract/volumes.ts";
import { takeSnapshot } from "../../volumes/taking.ts";
import { mountedVolume } from "../../volumes/testing/local-volume.ts";
import { tidyVolume } from "../../volumes/tidy-volume.ts";
import { fileDifference } from "./differences.ts";
import { digestFiles } from "./file-digests.ts";

test.for(FILE_SYSTEMS)(
  "a full volume of %s equals its snapshot after a refused write, and differs after a touch",
  async (fileSystem, { signal }) => {
    const volume = await mountedVolume({ fileSystem, sizeBytes: 64 * 2 ** 20 });
    await tidyVolume(volume, 0);
    const sh = (script: string) =>
      execFileSync("sh", ["-ec", script], { cwd: volume.files.live, stdio: "pipe" });
    const digestsOf = (folder: string) => digestFiles([{ folder, place: "/data", hasOwnDisk: true }], signal);
    sh("echo >file; echo >old; touch -d '1960-01-01 00:00:00.5' old; ln file twin");
    for (let round = 0; round < 3; round++) sh("sync -f .; sleep 0.05; ! dd if=/dev/zero bs=64k >>file");

    using _room = await volume.beginTransfer(signal, { lane: "replica" });
    const snapshot = volume.files.pathOf(await takeSnapshot(volume, "replica"));
    const copied = await digestsOf(snapshot);
    expect(fileDifference(await digestsOf(volume.files.live), copied)).toBeUndefined();
    for (const { facts, path } of copied) {
      const { mtimeNs } = statSync(path.toString().replace("/data", snapshot), { bigint: true });
      expect(facts["modification time"]).toBe(String(mtimeNs));
    }

    sh("touch old");
    expect(fileDifference(await digestsOf(volume.files.live), copied)).toBe(
      "/data/old differs in its modification time",
    );
  },
);
