import { expect, test } from "vitest";
import { Project } from "../../proto/gen/godwit/v1/log.ts";
import { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { command } from "./command.ts";
import { operationsOf } from "../operations/all.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { contextOf } from "../testing/operations-context.ts";
import { digestOf, memoryLimit, MIB, sampleImage, sampleSpec } from "../testing/sample.ts";
import type { Outcome } from "./rejection.ts";

const team = { project: "team" };
const limit = (drive: Drive, limits: Partial<Project>): Outcome =>
  drive.try(command("projectSet", { project: Project.fromPartial({ name: "team", ...limits }) }));
const create = (drive: Drive, number: number, rest: object): Outcome =>
  drive.try(
    command("containerCreated", {
      id: idOf(number),
      spec: sampleSpec(`c${number}`, { imageDigest: digestOf("a"), ...rest }),
    }),
  );

test("a project cannot exceed its limits, which do not apply to other containers", () => {
  const drive = new Drive("n1");
  limit(drive, { memoryBytes: 300 * MIB, containers: 2 });
  expect(create(drive, 1, { ...team, ...memoryLimit(200) })).toBeUndefined();
  expect(create(drive, 2, { ...team, ...memoryLimit(200) })).toMatchObject({
    code: "exhausted",
    message: expect.stringMatching(/uses 200 MiB of at most 300 MiB of memory/),
  });
  expect(create(drive, 3, team)).toMatchObject({
    code: "refused",
    message: expect.stringMatching(/add --memory/),
  });
  expect(create(drive, 4, { ...team, ...memoryLimit(100) })).toBeUndefined();
  expect(create(drive, 5, { ...team, ...memoryLimit(10) })?.message).toMatch(/has 2 of at most 2 containers/);
  expect(create(drive, 6, memoryLimit(900))).toBeUndefined();
  drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
  // A container that is being removed still counts.
  expect(create(drive, 7, { ...team, ...memoryLimit(100) })).toBeDefined();
  drive.must(command("containerRemoved", { id: idOf(1) }));
  expect(create(drive, 7, { ...team, ...memoryLimit(100) })).toBeUndefined();
  drive.must(command("projectRemoved", { name: "team" }));
  expect(create(drive, 8, team)).toBeUndefined();
});

test("invalid limits and unknown projects are refused", () => {
  const drive = new Drive("n1");
  expect(limit(drive, { memoryBytes: -1 })).toMatchObject({ code: "invalid" });
  expect(drive.try(command("projectSet", { project: Project.fromPartial({ name: "A b" }) }))).toMatchObject({
    code: "invalid",
  });
  expect(drive.try(command("projectRemoved", { name: "none" }))).toMatchObject({ code: "not-found" });
});

test("volumes are limited in number and size, however they come into being", () => {
  const drive = new Drive("n1");
  limit(drive, { volumes: 2, volumeBytes: 300 * MIB });
  const volume = (number: number, mib: number): Outcome => {
    const fields = { ...team, id: idOf(number), name: `v${number}`, sizeBytes: mib * MIB, copies: 1 };
    return drive.try(command("volumeCreated", { volume: Volume.fromPartial(fields) }));
  };
  const resize = (mib: number): Outcome =>
    drive.try(command("volumeChanged", { name: "v1", sizeBytes: mib * MIB, imported: false }));
  const mounts = (...names: string[]) =>
    names.map((name) => VolumeMount.fromPartial({ name, path: `/${name}`, sizeBytes: 64 * MIB }));
  expect(volume(1, 100)).toBeUndefined();
  expect(volume(2, 201)?.message).toMatch(/uses 100 MiB of at most 300 MiB of volumes/);
  expect(create(drive, 3, { ...team, volumes: mounts("a", "b") })?.message).toMatch(
    /has 1 of at most 2 volumes, and needs 2 more/,
  );
  expect(create(drive, 3, { ...team, volumes: mounts("a") })).toBeUndefined();
  expect(volume(2, 64)?.message).toMatch(/has 2 of at most 2 volumes/);
  expect(resize(237)?.message).toMatch(/no room for 137 MiB more/);
  limit(drive, { volumes: 1, volumeBytes: 64 * MIB });
  expect(resize(80)).toBeUndefined();
  expect(create(drive, 4, team)).toBeUndefined();
});

test("a project's layers count once, and those of shared images not at all", () => {
  const drive = new Drive("n1");
  const add = (name: string, digit: string, layers: string, project?: string): Outcome => {
    const image = {
      ...sampleImage(name, digit),
      project,
      layers: layers.split("").map((one) => ({
        diffId: digestOf(one),
        object: `layer/${one.repeat(64)}`,
        sizeBytes: 10 * MIB,
      })),
    };
    return drive.try(command("imageAdded", { image }));
  };
  limit(drive, { images: 2, imageBytes: 25 * MIB });
  expect(add("base", "b", "1234")).toBeUndefined();
  expect(add("team/one", "c", "12345", "team")).toBeUndefined();
  expect(add("team/two", "d", "567", "team")?.message).toMatch(/uses 10 MiB of at most 25 MiB of images/);
  expect(add("team/two", "d", "56", "team")).toBeUndefined();
  expect(add("team/three", "e", "5", "team")?.message).toMatch(/has 2 of at most 2 images/);
  // A replaced image makes room, unless a container still needs it.
  expect(add("team/two", "e", "57", "team")).toBeUndefined();
  create(drive, 1, { ...team, image: "team/two", imageDigest: digestOf("e") });
  expect(add("team/two", "f", "58", "team")?.code).toBe("exhausted");
  expect(operationsOf(contextOf(drive)).placement.projects()).toMatchObject([
    { name: "team", used: { images: 2, imageBytes: 20 * MIB } },
  ]);
});
