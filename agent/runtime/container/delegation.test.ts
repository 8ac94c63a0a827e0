import { mkdirSync, readdirSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { GUEST_IDS, GUEST_ROOT } from "../../model/guest.ts";
import { temporaryFolder } from "../layer/testing/tree.ts";
import { CGROUPS_FILE, restoreCgroups } from "./delegation.ts";

test.each([
  { path: "../beside" },
  { path: "/" },
  { path: "a/./b" },
  { path: "" },
  { uid: 0 },
  { gid: 2e9 },
  { pids: ["1"] },
])("another host's list of cgroups is refused as a whole for %j", async (wrong) => {
  await using folder = await temporaryFolder();
  const right = { path: "a", uid: GUEST_ROOT, gid: GUEST_ROOT, pids: [1] };
  mkdirSync(`${folder.path}/own`);
  writeFileSync(`${folder.path}/${CGROUPS_FILE}`, JSON.stringify([right, { ...right, ...wrong }]));
  await expect(
    restoreCgroups(`${folder.path}/own`, folder.path, { root: GUEST_ROOT, count: GUEST_IDS }),
  ).rejects.toThrow("list of cgroups is invalid");
  expect(new Set(readdirSync(folder.path, { recursive: true, encoding: "utf8" }))).toEqual(
    new Set(["own", CGROUPS_FILE]),
  );
});
