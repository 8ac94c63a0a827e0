import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { until } from "../../../test/support/until.ts";
import { FILES, IMAGE, MANIFEST, type ResticSnapshot } from "./catalog.ts";
import { Damage, Repository } from "./repository.ts";

async function* broken(): AsyncGenerator<Buffer> {
  yield Buffer.alloc(2 ** 20);
  throw new Error("the host is gone");
}

test("a damaged file costs only its own backup, and nothing is deleted because of it", async ({ signal }) => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-repository-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = { repository: `${folder}/repository`, passwordFile: `${folder}/password` };
  writeFileSync(config.passwordFile, "secret");
  const withoutCache = (): Repository => new Repository(config, mkdtempSync(`${folder}/cache-`));
  let repository = withoutCache();
  await expect(repository.list(signal)).rejects.toThrow("godwit backup init");
  await repository.init(signal);
  const write = (
    id: string,
    part: string,
    content: AsyncIterable<Buffer> = Readable.from(Buffer.from(id + part)),
  ) => repository.write(BackupInfo.fromPartial({ id, container: id, takenAtMs: 1 }), part, content, signal);
  const flags = ["--repo", config.repository, "--password-file", config.passwordFile, "--no-cache"];
  const snapshots = () =>
    JSON.parse(
      execFileSync("restic", [...flags, "snapshots", "--json"], {
        timeout: 60_000,
        stdio: "pipe",
      }).toString(),
    ) as ResticSnapshot[];
  await Promise.all(["db", "web"].flatMap((id) => [FILES, IMAGE, MANIFEST].map((part) => write(id, part))));
  await expect(write("broken", MANIFEST, broken())).rejects.toThrow("the host is gone");

  const { id } =
    snapshots().find(({ hostname, paths }) => hostname === "db" && paths[0] === `/${MANIFEST}`) ?? {};
  truncateSync(`${config.repository}/snapshots/${id}`, 100);
  truncateSync(`${config.repository}/index/${readdirSync(`${config.repository}/index`)[0]}`, 50);
  repository = withoutCache();
  const later = Date.now() + 3 * 86_400_000;
  expect(await repository.remove(() => [], later, signal)).toMatchObject({
    backups: [
      { id: "web", damage: "" },
      { id: "db", damage: "its manifest.json is missing or unreadable" },
    ],
    unreadable: [`snapshots/${id}`],
  });
  expect(await text(repository.read("web", FILES, signal))).toBe(`web${FILES}`);
  expect(await text(repository.read("db", FILES, signal))).toBe(`db${FILES}`);

  const interrupted = text(repository.read("web", FILES, signal)).catch(String);
  await until(
    "restic to be killed",
    () => spawnSync("pkill", ["-KILL", "-P", `${process.pid}`, "-x", "restic"]).status === 0,
  );
  expect(await interrupted).toContain("was interrupted");

  // Without the damaged file, the rest of its backup is what an interrupted one leaves.
  rmSync(`${config.repository}/snapshots/${id}`);
  await repository.unlock(signal);
  await repository.remove(() => [], later, signal);
  expect(snapshots().map(({ hostname }) => hostname)).toEqual(["web", "web", "web"]);

  for (const pack of readdirSync(`${config.repository}/data`, { recursive: true, encoding: "utf8" })) {
    const path = `${config.repository}/data/${pack}`;
    if (statSync(path).isFile()) writeFileSync(path, Buffer.alloc(statSync(path).size));
  }
  await expect(text(repository.read("web", FILES, signal, false))).rejects.toThrow(Damage);
  writeFileSync(config.passwordFile, "wrong");
  const refusal: unknown = await text(repository.read("web", FILES, signal)).catch((error: unknown) => error);
  expect(refusal).not.toBeInstanceOf(Damage);
  expect(refusal).toMatchObject({ message: "restic: wrong password or no key found" });
}, 180_000);
