import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";

import { expect, test } from "vitest";

import { FILE_SYSTEMS } from "../../proto/contract/volumes.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { LocalVolume } from "./local-volume.ts";
import { takeSnapshot } from "./taking.ts";
import { mountedVolume } from "./testing/local-volume.ts";
import { tidyVolume } from "./tidy-volume.ts";

const MIB = 2 ** 20;
const sizeBytes = 64 * MIB;
const write = (mib: number): string => `dd if=/dev/zero of=file bs=1M count=${mib} conv=notrunc status=none`;

function sh({ files }: LocalVolume, script: string): void {
  execFileSync("sh", ["-ec", `${script}; sync -f .`], { cwd: files.live, stdio: "pipe" });
}

/** Returns how many MiB the file has when no more fit. */
async function fill(volume: LocalVolume): Promise<number> {
  await volume.room.look();
  await volume.room.look(true);
  await tidyVolume(volume, 0);
  sh(volume, "! dd if=/dev/zero bs=64k >>file");
  return statSync(`${volume.files.live}/file`).size / MIB;
}

test.for(FILE_SYSTEMS)(
  "a full volume of %s is rewritten while it is copied",
  async (fileSystem, { signal }) => {
    const volume = await mountedVolume({ fileSystem, sizeBytes, copies: 2 });
    const replica = await mountedVolume({ fileSystem, sizeBytes, role: VolumeRole.REPLICA });
    await tidyVolume(volume, 0);
    sh(volume, write(60));
    using transfer = await volume.beginTransfer(signal, { lane: "replica" });
    let parent: string | undefined;
    for (const change of [write(60), `rm file; ${write(60)}`]) {
      const mark = await takeSnapshot(volume, "replica");
      sh(volume, change);
      await replica.files.receive(
        mark,
        replica.room.receiving(volume.files.send(mark, parent, signal)),
        signal,
      );
      await tidyVolume(volume, 0);
      parent = mark;
    }
    expect(transfer.signal.aborted).toBe(false);
    // Files that have outgrown the size can still be copied, and do not keep that room.
    sh(volume, write(90));
    // XFS has allocated blocks beyond the file's end, also from the advance.
    const grownBytes = (await fill(volume)) * MIB;
    expect(grownBytes).toBeLessThan(fileSystem === "xfs" ? 2 * sizeBytes : 94 * MIB);
    await volume.files.keepOnly([await takeSnapshot(volume, "replica")]);
    await volume.files.freeRoom();
    await expect
      .poll(() => volume.files.sync().then(() => volume.disk.usedBytes()), { timeout: 60_000 })
      .toBeLessThan(grownBytes + 10 * MIB);
    sh(volume, "rm file");
    expect(await fill(volume)).toBeCloseTo(64, -0.9);
  },
);

test.for(FILE_SYSTEMS)(
  "on %s a user's snapshot counts against the size, and a mark does not",
  async (fileSystem) => {
    const volume = await mountedVolume({ fileSystem, sizeBytes });
    for (const [mib, kind, label] of [
      [10, "user", "mine"],
      [20, "move", ""],
    ] as const) {
      sh(volume, write(mib));
      await takeSnapshot(volume, kind, label);
      sh(volume, "rm file");
    }
    expect(await fill(volume)).toBeCloseTo(54, -0.9);
    expect(volume.files.snapshots()).toHaveLength(2);
  },
);

test.for(FILE_SYSTEMS)(
  "a tight volume of %s gives up the mark of its move, and has all its room",
  async (fileSystem) => {
    const volume = await mountedVolume({ fileSystem, sizeBytes });
    sh(volume, write(50));
    await volume.files.take("move");
    await tidyVolume(volume, 0);
    expect(volume.files.snapshots()).toEqual([]);
    sh(volume, `${write(50)}; rm file`);
    await expect.poll(() => volume.disk.usedBytes()).toBeLessThan(4 * MIB);
    expect(await fill(volume)).toBeCloseTo(64, -0.9);
  },
);
