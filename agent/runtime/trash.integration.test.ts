import { mkdirSync, readdirSync } from "node:fs";

import { expect, test, vi } from "vitest";

import { mount, MountFlag } from "../../shared/linux/process.ts";
import { temporaryFolder } from "./layer/testing/tree.ts";
import { emptyTrash, throwAway } from "./trash.ts";

test("a folder goes without what was mounted in it, and so does the trash of an earlier agent", async () => {
  await using data = await temporaryFolder();
  const [at, logger] = [(path: string): string => `${data.path}/${path}`, { warn: vi.fn<() => void>() }];
  for (const path of ["container/mount", "volume/kept", "trash/earlier/file"])
    mkdirSync(at(path), { recursive: true });
  mount(at("volume"), at("container/mount"), null, MountFlag.bind);
  await emptyTrash(data.path, logger);
  for (let times = 0; times < 2; times += 1) await throwAway(at("container"), data.path, logger);
  await expect
    .poll(() => readdirSync(data.path, { recursive: true, encoding: "utf8" }).toSorted(), { timeout: 30_000 })
    .toEqual(["trash", "volume", "volume/kept"]);
  expect(logger.warn).not.toHaveBeenCalled();
});
