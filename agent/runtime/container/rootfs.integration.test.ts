import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { detachMount } from "../../../shared/linux/process.ts";
import { temporaryFolder } from "../layer/testing/tree.ts";
import { prepareOverlay } from "./rootfs.ts";

test.each([1, 127])("a container's root file system is mounted from %i layers", async (count) => {
  await using folder = await temporaryFolder();
  const at = (name: string): string => join(folder.path, name);
  const lower = Array.from({ length: count }, (_, index) => at(`${"0".repeat(64)}${index}`));
  for (const [index, layer] of lower.entries()) {
    mkdirSync(layer);
    writeFileSync(join(layer, `file${index}`), "");
    writeFileSync(join(layer, "shared"), String(index));
  }
  const folders = { lower, upper: at("upper"), work: at("work"), target: at("target") };
  const mountIt = await prepareOverlay({ ...folders, allowsSetuid: true });
  mountIt();
  try {
    expect(readdirSync(at("target"))).toHaveLength(count + 1);
    expect(readFileSync(at("target/shared"), "utf8")).toBe("0");
    writeFileSync(at("target/written"), "");
    expect(readdirSync(at("upper"))).toEqual(["written"]);
  } finally {
    detachMount(at("target"));
  }
});
