import { statSync, truncateSync } from "node:fs";

import { pino } from "pino";
import { expect, test, vi } from "vitest";

import { FILE_SYSTEMS } from "../../proto/contract/volumes.ts";
import { smallDisk } from "../../test/support/small-disk.ts";
import { unmountBelow } from "../native/remove-tree.ts";
import { QuotaDisk } from "./quota-disk.ts";

const QUOTA = 100 * 2 ** 20;
const { signal } = new AbortController();

/** Makes a container's data folder, with one file, on a host's disk of 40 MiB. */
async function smallHost(): Promise<{
  data: string;
  disk: QuotaDisk;
  sh: (script: string) => Promise<string>;
}> {
  const { folder: data, sh } = await smallDisk();
  await sh("mkdir upper; echo kept >upper/file");
  return { data, disk: new QuotaDisk(data, pino({ enabled: false })), sh };
}

test("the files stay where they are if the host has no room for their copy", async () => {
  const { disk, sh } = await smallHost();
  await sh("head -c 25M /dev/urandom >upper/large");
  await expect(disk.prepare(QUOTA, signal)).rejects.toThrow("the host's disk is full");
  expect(await sh("ls . upper")).toBe(".:\nupper\n\nupper:\nfile\nlarge\n");
});

test.for(FILE_SYSTEMS)("a host that has no room for a new %s says so", async (fileSystem) => {
  const { disk, sh } = await smallHost();
  await sh("! cat /dev/zero >large");
  await expect(disk.prepare(QUOTA, signal, fileSystem)).rejects.toThrow("the host's disk is full");
  expect(await sh("ls")).toBe("large\nupper\n");
});

test("the files are there after a crash in the first copy, and after a reboot", async () => {
  const { data, disk, sh } = await smallHost();
  await sh("mkdir disk.new; echo half >disk.new/image");
  await disk.prepare(QUOTA, signal);
  await unmountBelow(`${data}/disk`);
  await disk.mount();
  expect(await sh("ls; cat disk/mounted/upper/file")).toBe("disk\nkept\n");
});

test("after the host's disk was full, a restart makes the files writable again", async () => {
  const { disk, sh } = await smallHost();
  await disk.prepare(QUOTA, signal);
  await sh("! cat /dev/zero >hog");
  await expect(sh("head -c 9M /dev/urandom >disk/mounted/new; sync -f disk/mounted")).rejects.toThrow(
    "exit 1",
  );
  await sh("rm hog");
  // Any new mount namespace on the machine holds the failed file system for a moment. An agent tries again, too.
  await vi.waitFor(() => disk.prepare(QUOTA, signal), { timeout: 60_000, interval: 500 });
  expect(await sh("cd disk/mounted/upper; echo more >>file; sync file; cat file")).toBe("kept\nmore\n");
});

test("a disk that keeps freed room gives it back when the host is short of it, and when it shrinks", async () => {
  const { data, sh } = await smallHost();
  await sh("mount -o remount,size=800m .");
  const options = { mountOptions: ["noatime", "nodev"] };
  const diskOf = (keepsFreedRoom: boolean): QuotaDisk =>
    new QuotaDisk(data, pino({ enabled: false }), { ...options, keepsFreedRoom });
  const mounted = async (): Promise<string> => await sh("findmnt -no OPTIONS --mountpoint disk/mounted");
  const fileMib = async (): Promise<number> => parseInt(await sh("du -m disk/image"));
  const writeAndFree = (mib: number): Promise<string> =>
    sh(`cd disk/mounted; head -c ${mib}M /dev/zero >freed; sync -f .; rm freed; sync -f .`);
  await diskOf(false).prepare(10 * QUOTA, signal);
  const before = await mounted();
  const disk = diskOf(true);
  await disk.prepare(10 * QUOTA, signal);
  expect(before).toContain(",discard,");
  expect(await mounted()).toBe(before.replace(",discard,", ","));

  await writeAndFree(30);
  await disk.trim();
  expect(await fileMib()).toBeGreaterThanOrEqual(30);
  await sh("mount -o remount,size=200m .");
  await disk.trim();
  expect(await fileMib()).toBeLessThan(4);

  await sh("mount -o remount,size=800m .");
  await writeAndFree(30);
  await disk.trimAll();
  expect(await fileMib()).toBeLessThan(4);

  // The last file lies where the smaller file system ends.
  await sh("cd disk/mounted; fallocate -l 400M first; head -c 20M /dev/zero >last; sync -f .; rm first");
  await writeAndFree(30);
  await disk.change(QUOTA);
  await disk.trimAll();
  expect(await fileMib()).toBeLessThan(30);
  expect(await mounted()).not.toContain("discard");
  expect(await sh("cat disk/mounted/upper/file")).toBe("kept\n");
});

test("what XFS allocates ahead of a growing ballast does not count as used", async () => {
  const { disk, sh } = await smallHost();
  await sh("mount -o remount,size=800m .");
  await disk.prepare(QUOTA, signal, "xfs");
  await disk.enforce(QUOTA);
  await sh("fallocate -l 90M disk/mounted/file");
  // There is too little room for the ballast, so its end is written. By then the file has made room.
  const enforcing = disk.enforce(QUOTA / 2);
  truncateSync(`${disk.mountPoint}/file`);
  await enforcing;
  await sh("sync -f disk/mounted");
  const { blocks, size } = statSync(`${disk.mountPoint}/ballast`);
  expect(512 * blocks - size).toBeGreaterThan(2 ** 20);
  expect(disk.usedBytes()).toBeLessThan(2 ** 20);
});
