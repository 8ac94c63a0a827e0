import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { mount, MountFlag } from "../../shared/linux/process.ts";
import { temporaryFolder } from "../runtime/layer/testing/tree.ts";
import { unmountAndRemove } from "./remove-tree.ts";

const bind = (from: string, to: string): void => mount(from, to, null, MountFlag.bind);

test.each<[string, (tree: string, kept: string) => void]>([
  ["a link to a folder", (tree, kept) => symlinkSync(kept, `${tree}/inner/link`)],
  ["a mount inside", (tree, kept) => bind(kept, `${tree}/inner`)],
  ["two mounts on top", (tree, kept) => [1, 2].forEach(() => bind(kept, tree))],
  ["a name that is not UTF-8", (tree) => writeFileSync(Buffer.from(`${tree}/\xff`, "latin1"), "")],
  ["a large file", (tree) => writeFileSync(`${tree}/large`, Buffer.alloc(2 ** 20))],
  ["many folders", (tree) => mkdirSync(tree + "/deep".repeat(100), { recursive: true })],
])("a tree with %s goes, and nothing outside it", async (_, fill) => {
  for (const isAbandoned of [false, true]) {
    await using top = await temporaryFolder();
    for (const path of ["tree/inner", "kept/content"]) mkdirSync(`${top.path}/${path}`, { recursive: true });
    fill(`${top.path}/tree`, `${top.path}/kept`);
    await unmountAndRemove(`${top.path}/tree`, { isAbandoned });
    expect(readdirSync(top.path, { recursive: true })).toEqual(["kept", "kept/content"]);
  }
});
