import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { backupNameOf, identityOf } from "../../../proto/contract/backups.ts";
import { parseGrant } from "../../../proto/contract/rights.ts";
import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { Container } from "../../../proto/gen/godwit/v1/log.ts";
import { type CreateVolumeRequest, Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { withScope } from "../access/scope.ts";
import type { Copying } from "../service/snapshots.ts";
import { BackupReader } from "./parts.ts";
import { Repository } from "./repository.ts";
import { restoreBackup } from "./restore.ts";
import { takeVolumeBackup } from "./take.ts";

test("a volume's backup is whole without an image, and restores only under a free name", async ({
  signal,
}) => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-repository-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/password`, "secret");
  const config = { repository: `${folder}/repository`, passwordFile: `${folder}/password` };
  const repository = new Repository(config, `${folder}/cache`);
  await repository.init(signal);
  const volume = Volume.create({ id: "1", name: "dumps", project: "shop", sizeBytes: 2 ** 26, copies: 2 });
  const filled: object[] = [];
  const copying = {
    scheduler: { state: () => ({ volumes: { dumps: volume } }) },
    volumes: {
      find: () => volume,
      async *export() {
        yield { data: Buffer.from("rows") };
      },
      refill: async (request: CreateVolumeRequest, tar: AsyncIterable<Buffer>) =>
        filled.push({ ...request, content: await text(tar) }),
    },
  } as unknown as Copying;
  const backup = BackupInfo.create({
    id: "b",
    container: backupNameOf("dumps"),
    project: "shop",
    takenAtMs: 1,
  });
  await takeVolumeBackup(copying, repository, "dumps", backup, signal);

  expect((await repository.list(signal)).backups).toMatchObject([
    { container: "volume/dumps", volumes: ["dumps"], damage: "" },
  ]);
  // Otherwise it would make the backups of a removed service expire.
  expect(backup.identity).not.toBe(identityOf(Container.create({ service: "web" }), [volume]));

  const scope = { name: "anna", grants: [parseGrant("admin")], expiresAtMs: 0, right: "files" } as const;
  const restore = (name: string) =>
    withScope(scope, () =>
      restoreBackup(
        copying,
        new BackupReader(repository, "b", signal),
        { backup: "b", name, node: "" },
        signal,
      ),
    );
  await expect(restore("")).rejects.toThrow("there is a volume named dumps already");
  await restore("copy");
  expect(filled).toMatchObject([
    { name: "copy", project: "shop", sizeBytes: 2 ** 26, copies: 2, content: "rows" },
  ]);
});
