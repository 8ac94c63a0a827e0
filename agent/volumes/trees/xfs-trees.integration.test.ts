import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";

import { expect, onTestFinished, test, vi } from "vitest";

import type { FileSystem } from "../../../proto/contract/volumes.ts";
import type { LocalVolume } from "../local-volume.ts";
import { takeSnapshot } from "../taking.ts";
import { mountedVolume } from "../testing/local-volume.ts";
import { describeTree, randomChanger } from "../testing/random-files.ts";
import type { VolumeFiles } from "../volume-files.ts";

const MIB = 2 ** 20;
/** A live file that has changed within this time is always looked at. */
const SETTLES_MS = 1_100;
const SEEDS = Array.from({ length: Number(process.env["GODWIT_FILE_RUNS"] ?? 2) }, (_, at) => at + 1);
const { signal } = new AbortController();

const newVolume = (fileSystem: FileSystem, sizeBytes = 200 * MIB): Promise<LocalVolume> =>
  mountedVolume({ fileSystem, sizeBytes });

/** Returns the length of the stream. */
async function send(from: VolumeFiles, to: VolumeFiles, name: string, parent?: string): Promise<number> {
  const stream = await buffer(from.send(name, parent, signal));
  await to.receive(name, Readable.from([stream]), signal);
  return stream.length;
}

test.for(SEEDS)("random changes reach snapshots and other volumes of both kinds (seed %i)", async (seed) => {
  const [source, xfs, btrfs, back] = [
    (await newVolume("xfs")).files,
    (await newVolume("xfs")).files,
    (await newVolume("btrfs")).files,
    (await newVolume("xfs")).files,
  ];
  const change = randomChanger(source.live, seed);
  let parent: string | undefined;
  for (let round = 0; round < 8; round += 1) {
    for (let step = 0; step < 60; step += 1) change();
    if (round % 4 === 1) await delay(SETTLES_MS);
    // The files change while the draft is made, as those of a running container do.
    const preparing = source.prepareCopy();
    for (let step = 0; step < 40; step += 1) await nextTurn().then(change);
    await using prepared = await preparing;
    for (let step = 0; step < 5; step += 1) change();
    const name = await source.take("move", "", Date.now(), prepared);
    const wanted = describeTree(source.live);
    expect(describeTree(source.pathOf(name))).toEqual(wanted);
    expect(source.topModifiedNs(name)).toBe(String(fs.statSync(source.live, { bigint: true }).mtimeNs));

    using _ = parent === undefined || round % 2 === 0 ? undefined : await xfs.prepareReceive(parent);
    await send(source, xfs, name, parent);
    await xfs.revertTo(name);
    expect(describeTree(xfs.live)).toEqual(wanted);
    await send(source, btrfs, name, parent);
    expect(describeTree(btrfs.pathOf(name))).toEqual(wanted);
    await send(btrfs, back, name, parent);
    expect(describeTree(back.pathOf(name))).toEqual(wanted);
    for (const files of [source, xfs, btrfs, back]) await files.keepOnly([name]);
    parent = name;
  }
});

test.for(SEEDS)("rounds look only at what has changed, and miss nothing (seed %i)", async (seed) => {
  const [{ files: source }, { files: target }] = [await newVolume("xfs"), await newVolume("xfs")];
  for (const name of ["busy", "idle"]) fs.mkdirSync(`${source.live}/${name}`);
  const hardLinks = seed % 2 === 0;
  const change = randomChanger(`${source.live}/busy`, seed, { hardLinks });
  for (let step = 0; step < 150; step += 1) change();
  let parent: string | undefined;
  let walks = 0;
  for (let round = 0; round < 6; round += 1) {
    const state = { isPreparing: true };
    const preparing = source.prepareCopy(source.live, parent).finally(() => (state.isPreparing = false));
    for (let step = 0; state.isPreparing && step < (hardLinks ? 5 : 100); step += 1)
      await nextTurn().then(change);
    await using prepared = await preparing;
    if (target.hasLive) await target.dropLive().then(() => target.freeRoom());
    using _ = parent === undefined ? undefined : await target.prepareReceive(parent);
    for (let step = 0; step < 5; step += 1) change();

    // Any walk of a whole tree would delete or pass on one of these files.
    const baits = [source, target].flatMap(({ live }) =>
      hardLinks || parent === undefined
        ? []
        : fs.readdirSync(`${dirname(live)}/drafts`).map((draft) => {
            const folder = fs.openSync(`${dirname(live)}/drafts/${draft}/idle`, "r");
            fs.writeFileSync(`/proc/self/fd/${folder}/${draft}`, "");
            return { folder, name: draft };
          }),
    );
    const name = await source.take("move", "", Date.now(), prepared);
    await send(source, target, name, parent);
    await target.revertTo(name);
    for (const { folder, name: bait } of baits) {
      const found = fs.readdirSync(`/proc/self/fd/${folder}`);
      if (found.join() !== bait) walks += 1;
      for (const one of found) fs.rmSync(`/proc/self/fd/${folder}/${one}`);
      fs.closeSync(folder);
    }
    for (const tree of [source.pathOf(name), target.pathOf(name), target.live])
      expect(describeTree(`${tree}/busy`)).toEqual(describeTree(`${source.live}/busy`));
    for (const files of [source, target]) await files.keepOnly([name]);
    parent = name;
  }
  expect(walks).toBe(0);
});

test("a folder with the name and the inode number of a deleted file causes no walk of the whole tree", async () => {
  const { files } = await newVolume("xfs");
  const [idle, replaced] = [`${files.live}/idle`, `${files.live}/replaced`];
  fs.mkdirSync(idle);
  fs.writeFileSync(replaced, "");
  await using prepared = await files.prepareCopy();

  const { ino } = fs.statSync(replaced);
  fs.unlinkSync(replaced);
  // XFS frees an inode in the background, and spreads new folders over its allocation groups.
  await vi.waitUntil(
    () => {
      const folder = fs.mkdtempSync(`${files.live}/try-`);
      if (fs.statSync(folder).ino === ino) fs.renameSync(folder, replaced);
      return fs.existsSync(replaced);
    },
    { interval: 5, timeout: 10_000 },
  );
  fs.writeFileSync(`${replaced}/new`, "text");

  // A walk would delete this file from the draft.
  const [draft] = fs.readdirSync(`${files.live}/../drafts`);
  fs.writeFileSync(`${files.live}/../drafts/${draft}/idle/bait`, "");
  const snapshot = files.pathOf(await files.take("move", "", Date.now(), prepared));
  expect(describeTree(`${snapshot}/replaced`)).toEqual(describeTree(replaced));
  expect(fs.readdirSync(`${snapshot}/idle`)).toEqual(["bait"]);
});

test("only new blocks are sent, also of renamed files and of copies", async () => {
  const [{ files: source }, target] = [await newVolume("xfs"), await newVolume("xfs")];
  const inLive = (name: string): string => `${source.live}/${name}`;
  fs.mkdirSync(inLive("folder"));
  fs.writeFileSync(inLive("folder/large"), randomBytes(20 * MIB));
  fs.copyFileSync(inLive("folder/large"), inLive("copy"), fs.constants.COPYFILE_FICLONE_FORCE);
  const first = await source.take("move");
  expect(await send(source, target.files, first)).toBeLessThan(21 * MIB);

  fs.renameSync(inLive("folder"), inLive("renamed"));
  fs.writeFileSync(inLive("copy"), "changed", { flag: "r+" });
  const second = await source.take("move");
  expect(await send(source, target.files, second, first)).toBeLessThan(MIB / 4);
  expect(describeTree(target.files.pathOf(second))).toEqual(describeTree(source.live));
  expect(target.usedBytes()).toBeLessThan(22 * MIB);
});

test("a write through a mapping that was open all along is in the snapshot, and changes the version", async () => {
  const { files } = await newVolume("xfs");
  const script = `import mmap, sys
file = open("mapped", "w+b"); file.truncate(8192); memory = mmap.mmap(file.fileno(), 0)
for line in sys.stdin: memory[5000] = int(line); print(flush=True)`;
  const writer = spawn("python3", ["-c", script], { cwd: files.live });
  onTestFinished(() => void writer.kill("SIGKILL"));
  const write = (byte: number): Promise<unknown> => (
    writer.stdin.write(`${byte}\n`),
    once(writer.stdout, "data")
  );
  await write(1);
  await delay(SETTLES_MS);
  const idle = files.pathOf(await files.take("replica"));
  expect(await files.versionOf(idle)).toBe(await files.versionOf(files.live));

  await using prepared = await files.prepareCopy();
  await write(2);
  expect(await files.versionOf(idle)).not.toBe(await files.versionOf(files.live));
  const written = files.pathOf(await files.take("replica", "", Date.now(), prepared));
  expect([idle, written].map((path) => fs.readFileSync(`${path}/mapped`)[5000])).toEqual([1, 2]);
});

test("a stream that is damaged or cut off leaves no snapshot", async () => {
  const [{ files: source }, { files: target }] = [await newVolume("xfs"), await newVolume("xfs")];
  fs.writeFileSync(`${source.live}/file`, randomBytes(MIB));
  const name = await source.take("move");
  const whole = await buffer(source.send(name, undefined, signal));
  const streams = [
    whole.subarray(0, 20),
    whole.subarray(0, -10),
    Buffer.from(whole).fill(0, 9_000, 9_001).fill(1, 9_001, 9_009),
  ];
  for (const stream of [...streams, Buffer.concat([whole, whole])])
    await expect(target.receive(name, Readable.from([stream]), signal)).rejects.toThrow(/the stream/);
  expect(target.snapshots()).toEqual([]);
  expect(fs.readdirSync(`${target.live}/../drafts`)).toEqual([]);
});

test("a conversion keeps all snapshots and the way to other copies, or changes nothing", async () => {
  const [volume, { files: replica }] = [await newVolume("btrfs"), await newVolume("btrfs")];
  const { files } = volume;
  const change = randomChanger(files.live, 7);
  const portrait = (): unknown => [
    ...files.snapshots().map((name) => [name, describeTree(files.pathOf(name))]),
    [fs.statSync(files.live, { bigint: true }).mtimeNs, describeTree(files.live)],
  ];
  let parent: string | undefined;
  for (const fileSystem of ["xfs", "btrfs"] as const) {
    for (let step = 0; step < 100; step += 1) change();
    const name = await takeSnapshot(volume, "user", fileSystem);
    await send(files, replica, name, parent);
    expect(describeTree(replica.pathOf(name))).toEqual(describeTree(files.live));
    parent = name;
    for (let step = 0; step < 20; step += 1) change();
    const before = portrait();
    await volume.convert(fileSystem, signal);
    expect(await volume.change(() => [volume.fileSystem, portrait()])).toEqual([fileSystem, before]);
  }
  await send(files, replica, await takeSnapshot(volume, "replica"), parent);

  fs.symlinkSync("x".repeat(2_000), `${files.live}/long`);
  const before = portrait();
  await expect(volume.convert("xfs", signal)).rejects.toThrow(/not converted.*no symbolic link of more/);
  expect(await volume.change(() => [volume.fileSystem, portrait()])).toEqual(["btrfs", before]);
  expect(fs.readdirSync(volume.folder).toSorted()).toEqual(["disk", "notes.json"]);
});

test("its size is a limit that can rise and fall, and a full volume has a snapshot taken", async () => {
  const volume = await newVolume("xfs", 64 * MIB);
  const fill = (): number => {
    execFileSync("sh", [
      "-c",
      "touch $0; while fallocate -o $(stat -c %s $0) -l 4M $0; do :; done 2>&-",
      `${volume.files.live}/full`,
    ]);
    return fs.statSync(`${volume.files.live}/full`).size / MIB;
  };
  for (const mib of [64, 900, 100]) {
    fs.rmSync(`${volume.files.live}/full`, { force: true });
    await expect.poll(() => volume.usedBytes()).toBeLessThan(2 * MIB);
    volume.follow({ ...volume.order, sizeBytes: mib * MIB });
    await volume.change(() => volume.enforce());
    expect(volume.usedBytes()).toBeLessThan(2 * MIB);
    expect(Math.abs(fill() - mib)).toBeLessThan(6);
  }
  expect(() => fs.writeFileSync(`${volume.files.live}/more`, Buffer.alloc(30 * MIB))).toThrow(/ENOSPC/);
  expect(volume.files.snapshots()).toEqual([]);
  const name = await takeSnapshot(volume, "user", "full");
  expect(describeTree(volume.files.pathOf(name))).toEqual(describeTree(volume.files.live));
});

test("after the file system has shut itself down, it is mounted again with all that was synced", async () => {
  const volume = await newVolume("xfs");
  const { files } = volume;
  fs.writeFileSync(`${files.live}/file`, "synced", { flush: true });
  const name = await files.take("user", "kept");
  await using _ = await files.prepareCopy();
  execFileSync("xfs_io", ["-x", "-c", "shutdown", files.live]);
  expect([volume.isReadOnly, volume.usedBytes()]).toEqual([true, undefined]);
  await volume.change(() => undefined);
  expect(files.snapshots()).toEqual([name]);
  for (const tree of [files.live, files.pathOf(name)])
    expect(fs.readFileSync(`${tree}/file`, "utf8")).toBe("synced");
  expect(fs.readdirSync(`${files.live}/../drafts`)).toEqual([]);
});
