import { mkdirSync, mkdtempSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterEach, beforeEach, expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { type ContainerPaths, mountSource, volumeFolder } from "../container/paths.ts";
import { checkSubpathsUnchanged, mountSubpath } from "./subpath.ts";

let paths: ContainerPaths;
let volume: string;

beforeEach(() => {
  const dir = mkdtempSync(`${tmpdir()}/godwit-subpath-`);
  paths = { dir, staging: `${dir}/staging` } as ContainerPaths;
  volume = volumeFolder(paths, 0);
  mkdirSync(`${volume}/folder`, { recursive: true });
  writeFileSync(`${volume}/folder/file`, "inside");
  writeFileSync(`${dir}/outside`, "outside");
  symlinkSync("folder", `${volume}/near`);
  symlinkSync("..", `${volume}/up`);
  symlinkSync(`${dir}/outside`, `${volume}/absolute`);
});
afterEach(() => unmountAndRemove(paths.dir));

const specOf = (subpath: string): ContainerSpec =>
  ContainerSpec.fromPartial({ volumes: [{ name: "v", path: "/v", subpath }] });
async function mount(subpath: string): Promise<string> {
  await mountSubpath(specOf(subpath), paths, 0);
  return mountSource(paths, { subpath }, 0);
}

test("a file or a folder is mounted, also through a link in the volume and over an earlier mount", async () => {
  expect(readFileSync(await mount("near/file"), "utf8")).toBe("inside");
  expect(readFileSync(`${await mount("folder")}/file`, "utf8")).toBe("inside");
  expect(readFileSync(await mount("folder/file"), "utf8")).toBe("inside");
});

test.each(["missing", "absolute", "up", "up/outside"])("the subpath %s is refused", (subpath) =>
  expect(mount(subpath)).rejects.toThrow(`has no file or folder ${subpath}`),
);

test("a live move is refused once the subpath names another file or none", async () => {
  const check = (): void => checkSubpathsUnchanged(specOf("folder/file"), paths);
  await mount("folder/file");
  expect(check).not.toThrow();
  renameSync(`${volume}/folder/file`, `${volume}/old`);
  expect(check).toThrow("replaced or removed");
  writeFileSync(`${volume}/folder/file`, "new");
  expect(check).toThrow("replaced or removed");
});
