import { readFileSync } from "node:fs";
import { basename } from "node:path";

import { pino } from "pino";
import { expect, test, vi } from "vitest";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { hostDisk } from "../../test/support/small-disk.ts";
import { unmountBelow } from "../native/remove-tree.ts";
import { mountedVolume } from "../volumes/testing/local-volume.ts";
import { DISK_FORMATS } from "./disk-formats.ts";
import { QuotaDisk } from "./quota-disk.ts";
import { xfsOf } from "./superblock.ts";

const sh = (script: string, folder: string) => mustRun("sh", ["-ec", `cd "$0"; ${script}`, folder]);

async function deviceOf(disk: QuotaDisk): Promise<string> {
  const about = `/sys/block/${basename(await disk.device())}`;
  const read = (name: string): number => Number(readFileSync(`${about}/${name}`, "utf8"));
  expect(read("loop/autoclear")).toBe(1);
  const requests = read("queue/max_sectors_kb") === 4 ? "pages" : "unlimited";
  return `${read("queue/logical_block_size")} ${read("loop/dio") ? "direct" : "buffered"} ${requests}`;
}

test.for([
  ["xfs", "ext4", 512, "512 direct unlimited"],
  ["xfs", "btrfs", 512, "512 buffered pages"],
  ["xfs", "ext4", 4096, "4096 direct unlimited"],
  ["btrfs", "xfs", 4096, "4096 direct unlimited"],
] as const)("a new %s on %s with sectors of %i: %s", async ([fileSystem, host, sectorBytes, expected]) => {
  const { disk } = await mountedVolume({ fileSystem }, await hostDisk(host, sectorBytes));
  expect(await deviceOf(disk)).toBe(expected);
});

test("a volume takes small sectors for programs that need them, and keeps them after a reboot", async () => {
  const volume = await mountedVolume({ fileSystem: "xfs" }, await hostDisk("ext4", 4096));
  const { disk, files } = volume;
  const write = ["if=/dev/zero", `of=${files.live}/direct`, "bs=512", "count=1", "oflag=direct"];
  await sh("echo kept >file", files.live);
  expect((await runCommand("dd", write)).stderr).toContain("Invalid argument");
  await vi.waitFor(() => volume.useSmallSectors(), { timeout: 20_000, interval: 500 });
  await mustRun("dd", write);
  files.close();
  await unmountBelow(volume.folder);
  await disk.mount();
  expect(await deviceOf(disk)).toBe("512 buffered pages");
  expect(readFileSync(`${files.live}/file`, "utf8")).toBe("kept\n");
});

test("an XFS that an earlier version has mounted on large sectors is secured where it is, and mounts again", async () => {
  const folder = await hostDisk("ext4", 4096);
  await sh(
    `mkdir -p disk/mounted; cd disk; truncate -s 640M image; mkfs.xfs -q ${DISK_FORMATS.xfs.make.join(" ")} -s size=512 image
    mount -o loop image mounted; echo kept >mounted/file; sync -f mounted; fallocate --dig-holes image`,
    folder,
  );
  const disk = new QuotaDisk(folder, pino({ enabled: false }), { allowsLargeSectors: true });
  await disk.mount();
  expect(await deviceOf(disk)).toBe("512 buffered pages");
  expect(parseInt((await sh("du -B1 disk/image", folder)).stdout)).toBeGreaterThan(64 * 2 ** 20);
  const { offset = 0 } = xfsOf(disk.image)?.log ?? {};
  expect((await sh(`od -An -tx1 -j ${offset} -N 4 disk/image`, folder)).stdout.trim()).toBe("fe ed ba be");
  await unmountBelow(`${folder}/disk`);
  await disk.mount();
  expect(readFileSync(`${disk.mountPoint}/file`, "utf8")).toBe("kept\n");
});
