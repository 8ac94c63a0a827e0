import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { mustRun } from "../../../shared/programs/command.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { applyLayer } from "./apply.ts";
import { packLayer } from "./pack.ts";
import { UnsyncedFiles } from "./unsynced.ts";

test.each([3, 600])("a layer of %i files outlasts a power cut once it is synced", async (files) => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-power-cut-`);
  onTestFinished(() => unmountAndRemove(folder));
  const sh = async (script: string): Promise<string> =>
    (await mustRun("sh", ["-ec", `cd "$0"; ${script}`, folder])).stdout;
  await sh(`mkdir -p source/a target after; ln -s a source/link
    for n in $(seq ${files}); do echo $n >source/a/$n; done
    head -c 40M /dev/urandom >source/a/large
    mkfs.ext4 -q disk 64m; mount -o loop,commit=600 disk target; mkdir target/upper`);
  const { signal } = new AbortController();
  using unsynced = new UnsyncedFiles(`${folder}/target/upper`);
  const tar = packLayer(`${folder}/source`, "all", { signal, tolerateVanished: false });
  await applyLayer(`${folder}/target/upper`, tar, { signal, unsynced });

  await unsynced.sync();

  // A copy of the mounted disk lacks whatever is only in memory.
  expect(await sh("cp disk cut; mount -o loop cut after; diff -rq source after/upper 2>&1 || true")).toBe("");
});
