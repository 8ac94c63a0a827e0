import { expect, test } from "vitest";
import { parseGrant } from "../../../proto/contract/rights.ts";
import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { withScope } from "../access/scope.ts";
import { catalogOf, MANIFEST, tagsOf } from "./catalog.ts";
import type { Repository } from "./repository.ts";
import { BackupService } from "./handlers.ts";
import type { Copying } from "../service/snapshots.ts";

/** Old backups have no project. */
const snapshots = [
  { container: "web.shop", project: "shop" },
  { container: "db", project: "shop" },
  { container: "web", project: "blog" },
  { container: "old.shop" },
  { container: "older" },
].map((given, at) => ({
  id: `${at}`,
  time: "",
  hostname: given.container,
  paths: [`/${MANIFEST}`],
  tags: tagsOf(BackupInfo.fromPartial({ ...given, id: `${at}` }), MANIFEST),
}));
const repository: Pick<Repository, "list"> = { list: async () => catalogOf({ snapshots, unreadable: [] }) };

test.each([
  ["files:shop", "", ["web.shop", "db", "old.shop"]],
  ["files:shop", "web", ["web.shop"]],
  ["files:blog", "web.shop", []],
  ["viewer", "", ["web.shop", "db", "web", "old.shop", "older"]],
])("%s lists the backups of its projects for the name '%s'", async (role, container, wanted) => {
  const service = new BackupService({} as Copying, repository as Repository);
  const scope = { name: "anna", grants: [parseGrant(role)], expiresAtMs: 0, right: "view" } as const;
  const { backups } = await withScope(scope, () =>
    service.list({ container, withVolumes: false }, new AbortController().signal),
  );
  expect(backups.map((backup) => backup.container)).toEqual(wanted);
});
