import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterEach, beforeEach, expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import { boundFilesOf, makeMountPoint } from "./bound-files.ts";
import { type ContainerPaths, containerPaths, volumeFolder } from "./paths.ts";

let folder = "";
let paths: ContainerPaths;

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/bound-files-`);
  paths = containerPaths({ stateDir: folder, dataDir: folder } as AgentConfig, "c1");
  for (const made of [`${paths.rootfs}/usr/lib`, volumeFolder(paths, 0), `${folder}/outside`])
    mkdirSync(made, { recursive: true });
  const links = {
    lib: "usr/lib",
    up: "../../../usr",
    loop: "/loop",
    kernel: "/proc/sys",
    odd: "/usr/a]:b",
    "usr/link": "/nowhere",
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, `${paths.rootfs}/${name}`);
  symlinkSync(`${folder}/outside`, `${volumeFolder(paths, 0)}/out`);
});
afterEach(() => rmSync(folder, { recursive: true }));

function place(path: string): string[] {
  const spec = ContainerSpec.create({
    volumes: [{ name: "data", path: "/data" }],
    secrets: [{ name: "a", config: true, path, bound: true }],
  });
  const files = boundFilesOf(spec, paths);
  for (const file of files) makeMountPoint(spec, paths, file);
  return files.map(({ destination }) => destination);
}

test.each([
  ["app.conf", "/app.conf"],
  ["/new/folder/a", "/new/folder/a"],
  ["/lib/a", "/usr/lib/a"],
  ["/up/a", "/usr/a"],
  ["/usr/link", "/usr/link"],
])("%s is mounted on a file at %s", (path, destination) => {
  expect(place(path)).toEqual([destination]);
  expect(lstatSync(paths.rootfs + destination).isFile()).toBe(true);
});

test("a path in a volume gets its mount point there, and one in /run/secrets needs none", () => {
  expect(place("/data/sub/a")).toEqual(["/data/sub/a"]);
  expect(lstatSync(`${volumeFolder(paths, 0)}/sub/a`).isFile()).toBe(true);
  expect(place("/run/secrets/a")).toEqual([]);
});

test.each([
  ["/usr/lib", /it is a folder/],
  ["/loop/a", /loop/],
  ["/kernel/a", /lead to \/proc\/sys\/a/],
  ["/odd/a", /more than letters/],
  ["/data/out/a", /out is a file or a link/],
])("%s is refused", (path, why) => {
  expect(() => place(path)).toThrow(why);
  expect(readdirSync(`${folder}/outside`)).toEqual([]);
});
