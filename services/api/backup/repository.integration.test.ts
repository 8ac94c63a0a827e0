import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { MANIFEST, Repository } from "./repository.ts";

async function* broken(): AsyncGenerator<Buffer> {
  yield Buffer.alloc(2 ** 20);
  throw new Error("the host is gone");
}

test("only a container's own scheduled backups expire, and a part that broke off is not stored", async ({
  signal,
}) => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-repository-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = { repository: `${folder}/repository`, passwordFile: `${folder}/password` };
  writeFileSync(config.passwordFile, "secret");
  const repository = new Repository(config, `${folder}/cache`);
  await repository.init(signal);
  const write = (
    id: string,
    part: string,
    content: AsyncIterable<Buffer> = Readable.from(Buffer.from(id)),
  ) => {
    const [container = "", kind] = id.split("-");
    return repository.write(
      BackupInfo.fromPartial({ id, container, scheduled: kind !== "hand" }),
      part,
      content,
      signal,
    );
  };
  await write("db-old", "files.tar");
  for (const id of ["db-hand", "web-old", "db-old", "db-new"]) await write(id, MANIFEST);
  await write("db-abandoned", "files.tar");
  await expect(write("db-broken", MANIFEST, broken())).rejects.toThrow("the host is gone");

  await repository.unlock(signal);
  const expired = await repository.expired("db", "1", signal);
  expect(expired).toEqual(["db-old"]);
  await repository.remove(expired, Date.now() + 3 * 86_400_000, signal);
  expect((await repository.list(signal)).map(({ id }) => id)).toEqual(["db-hand", "web-old", "db-new"]);
  expect(await text(repository.read("web-old", MANIFEST, signal))).toBe("web-old");
  const flags = ["--repo", config.repository, "--password-file", config.passwordFile, "--no-cache"];
  expect(execFileSync("restic", [...flags, "snapshots"], { timeout: 60_000 }).toString()).not.toContain(
    "files.tar",
  );
}, 180_000);
