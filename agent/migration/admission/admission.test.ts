import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";

import { afterEach, beforeEach, expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { ARCHIVE } from "../../criu/dump-files/archive.ts";
import { imageEntries, words } from "../../criu/dump-files/image-entries.ts";
import { EXTERNAL_NETNS } from "../../criu/criu.ts";
import type { AgentConfig } from "../../config.ts";
import { boundFolder } from "../../runtime/container/memory-mounts.ts";
import { containerPaths, type ContainerPaths } from "../../runtime/container/paths.ts";
import { Admission } from "./admission.ts";
import { MountEntry } from "./criu-messages.ts";
import { readMessage } from "./strict-message.ts";
import { editedFile } from "./testing/edited-image.ts";
import { usualConfig } from "./testing/usual-config.ts";

const description = CheckpointDescription.fromPartial({ stdoutPipe: "pipe:[1]", stderrPipe: "pipe:[2]" });
let folder = "";
let paths: ContainerPaths;

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/admission-`);
  paths = containerPaths({ stateDir: folder, dataDir: folder } as AgentConfig, "c1");
  for (const place of [paths.bundle, paths.rootfs, paths.dev, paths.shm])
    mkdirSync(place, { recursive: true });
  writeFileSync(`${paths.bundle}/config.json`, JSON.stringify(usualConfig(paths)));
  cpSync(`${import.meta.dirname}/fixture/redis`, paths.images, { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true }));

const prepare = (criuVersion = "4.2.1"): Admission =>
  Admission.prepare(paths, process.pid, criuVersion, ContainerSpec.create());
test("the file of a secret must not have arrived as a link", async () => {
  mkdirSync(boundFolder(paths), { recursive: true });
  const spec = ContainerSpec.create({ secrets: [{ name: "key", path: "/key", bound: true }] });
  const admit = () => Admission.prepare(paths, process.pid, "4.2.1", spec).admit(description, EXTERNAL_NETNS);
  symlinkSync(`${paths.bundle}/config.json`, `${boundFolder(paths)}/0`);
  await expect(admit()).rejects.toThrow("the source of '/key' is not a regular file");
  rmSync(`${boundFolder(paths)}/0`);
  writeFileSync(`${boundFolder(paths)}/0`, "value");
  await expect(admit()).resolves.toEqual({ droppedProfiles: [] });
});

const edit = (file: string, field: readonly number[], value: number | string): void =>
  writeFileSync(
    `${paths.images}/${file}`,
    editedFile(readFileSync(`${paths.images}/${file}`), { file, field, value }),
  );

test("a dump is accepted, and its mounts over /proc are adapted to this host's kernel", async () => {
  await prepare().admit(description, EXTERNAL_NETNS);
  const mounts = Array.from(
    imageEntries(readFileSync(`${paths.images}/mountpoints-13.img`), 0x5556_3928),
    (message) => readMessage(MountEntry, message).path ?? "",
  );
  const { linux } = usualConfig(paths);
  const covered = [...linux.maskedPaths, ...linux.readonlyPaths].filter((path) => existsSync(path));
  expect(mounts.filter((path) => path.startsWith("/proc/")).toSorted()).toEqual(covered.toSorted());
});

test("a dump with additional privileges is refused by the target, and by the source beforehand", async () => {
  edit("core-1.img", [5, 10, 18], 0);
  await expect(prepare().admit(description, EXTERNAL_NETNS)).rejects.toThrow(
    /^this host rejects the dump: thread 1 could get new privileges/,
  );
  await expect(prepare().foresee(readdirSync(paths.images), EXTERNAL_NETNS)).rejects.toThrow(
    /^other hosts would reject its dump: thread 1 could get new privileges/,
  );
});

test("a part of the archive is checked like a file, and cannot stand beside one", async () => {
  const [path, honest] = [`${paths.images}/core-1.img`, readFileSync(`${paths.images}/core-1.img`)];
  const archive = (core: Buffer): void =>
    writeFileSync(`${paths.images}/${ARCHIVE}`, Buffer.concat([words(1, 1, core.length, 0), core]));
  edit("core-1.img", [5, 10, 18], 0);
  archive(honest);
  await expect(prepare().admit(description, EXTERNAL_NETNS)).rejects.toThrow("both a file and a part");
  archive(readFileSync(path));
  rmSync(path);
  await expect(prepare().admit(description, EXTERNAL_NETNS)).rejects.toThrow("could get new privileges");
  archive(honest);
  await prepare().admit(description, EXTERNAL_NETNS);
});

test.each(["a file", "the archive"])(
  "a profile of AppArmor that is not loaded is dropped from %s",
  async (place) => {
    edit("core-1.img", [5, 10, 15], "not-loaded//&nor-this");
    if (place === "the archive") {
      const core = readFileSync(`${paths.images}/core-1.img`);
      rmSync(`${paths.images}/core-1.img`);
      writeFileSync(
        `${paths.images}/${ARCHIVE}`,
        Buffer.concat([words(1, 1, core.length, 0), core, words(2, 7, 4, 0, 99)]),
      );
    }
    for (const droppedProfiles of [["not-loaded", "nor-this"], []])
      expect(await prepare().admit(description, EXTERNAL_NETNS)).toEqual({ droppedProfiles });
  },
);

test("a dump with an unexpected kind of file is refused by the source beforehand", async () => {
  const names = readdirSync(paths.images);
  await prepare().foresee([...names, "cgroup.img"], EXTERNAL_NETNS);
  await expect(prepare().foresee([...names, "bpfmap-data.img"], EXTERNAL_NETNS)).rejects.toThrow(
    "unexpected file 'bpfmap-data.img'",
  );
});

test("a dump with unknown fields is refused, unless CRIU is newer than the versions that Godwit knows", async () => {
  edit("core-1.img", [5, 900], 1);
  const admit = (criuVersion: string): Promise<unknown> =>
    prepare(criuVersion).admit(description, EXTERNAL_NETNS);
  await expect(admit("4.3")).rejects.toThrow(/the field 900, which this version of Godwit does not know/);
  await admit("4.4");
  edit("mountpoints-13.img", [900], 1);
  await admit("4.4");
  edit("core-1.img", [5, 10, 18], 0);
  await expect(admit("4.4")).rejects.toThrow(/rejects the dump/);
});
