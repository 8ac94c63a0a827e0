/**
 * Follows docs/backups.md with the packaged unit: restic writes to a folder and to an S3 server on the machine's loopback
 * interface, and a new cluster on a new disk gets everything back. The machines have no network, so they get this one's
 * restic and SeaweedFS.
 */

import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename } from "node:path";

import { expect, test } from "vitest";

import { REPOSITORY } from "../../deploy/package/contents.ts";
import { testIf } from "../ci/test-if.ts";
import { REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { define, expectDefined, SECRET } from "../e2e/definitions.ts";
import { INSTALL, PACKAGE, Page, rackForTest, readyNodes } from "./operator.ts";
import type { Machine, Rack } from "./rack.ts";

const pathOf = (program: string): string =>
  spawnSync("sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).stdout.trim();
const WEED = pathOf("weed");
const DROP_INS = "/etc/systemd/system/godwit-api.service.d";
const PASSWORD = "the-one-thing-that-the-operator-keeps";
const KEYS = { accessKey: "godwit", secretKey: "not-for-anything-else" };

const page = new Page("backups.md");
const UNIT = /^```ini\n(.*?)^```/ms.exec(readFileSync(`${REPOSITORY}/docs/backups.md`, "utf8"))?.[1] ?? "";

async function newCluster(rack: Rack, unit = ""): Promise<Machine> {
  const machine = await rack.boot(1);
  copyFileSync(PACKAGE, `${machine.root}/root/${basename(PACKAGE)}`);
  copyFileSync(pathOf("restic"), `${machine.root}/usr/bin/restic`);
  copyFileSync(REDIS_IMAGE, `${machine.root}/root/redis.tar`);
  mkdirSync(`${machine.root}${DROP_INS}`);
  writeFileSync(`${machine.root}${DROP_INS}/test.conf`, unit);
  await machine.sh(`cd; ${INSTALL}; godwit init`);
  return machine;
}

async function restartApi(machine: Machine): Promise<void> {
  await machine.sh("systemctl daemon-reload; systemctl restart godwit-api");
  await until("the API", async () => (await readyNodes(machine)).length === 1);
}

async function useRepository(machine: Machine, backupRepository: string): Promise<void> {
  const file = `${machine.root}/etc/godwit/api.json`;
  const backupPasswordFile = "/run/credentials/godwit-api.service/backup-password";
  const settings = JSON.parse(readFileSync(file, "utf8")) as object;
  writeFileSync(file, JSON.stringify({ ...settings, backupRepository, backupPasswordFile }));
  writeFileSync(`${machine.root}${DROP_INS}/override.conf`, UNIT);
  await machine.sh(`umask 077; echo ${PASSWORD} >/etc/godwit/backup-password
    printf '%s\\n' AWS_ACCESS_KEY_ID=${KEYS.accessKey} AWS_SECRET_ACCESS_KEY=${KEYS.secretKey} >/etc/godwit/backup.env`);
  await restartApi(machine);
}

/** Fills the repository, loses the machine with all but `folder`, and restores everything on a new one. */
async function survive(
  rack: Rack,
  first: Machine,
  folder: string,
  setUp: (machine: Machine) => Promise<void>,
): Promise<Machine> {
  await first.sh("godwit backup init; godwit image import redis /root/redis.tar");
  await define((script) => first.sh(script));
  await first.sh("godwit backup create store-1");
  const [oldest] = JSON.parse(await first.sh("godwit backup ls -o json")) as { id: string }[];
  await first.sh(`godwit backup rm ${oldest?.id}; godwit backup verify`);
  expect(await first.sh("godwit status")).not.toContain("backup");

  using safe = mkdtempDisposableSync(`${tmpdir()}/godwit-backups-`);
  await first.try("systemctl stop s3");
  cpSync(`${first.root}${folder}`, safe.path, { recursive: true });
  await rack.switchOff(1, { losesDisk: true });
  const second = await newCluster(rack);
  cpSync(safe.path, `${second.root}${folder}`, { recursive: true });
  await setUp(second);
  await expectDefined(
    (script) => second.sh(script),
    await second.sh(page.line("godwit backup restore --all")),
  );
  return second;
}

test("a folder takes backups", async () => {
  const rack = rackForTest();
  const setUp = async (machine: Machine): Promise<void> => {
    await machine.sh(page.line("mkdir -p /srv/backups"));
    await machine.sh(page.line("chown -R godwit-control: /srv/backups"));
    await useRepository(machine, "/srv/backups");
  };
  // The unit of version 0.2 had no user of its own. It cannot write to the folder, and the new one takes over its files.
  const first = await newCluster(rack, "[Service]\nUser=\n");
  await setUp(first);
  expect((await first.try("godwit backup init")).stderr).toContain("permission denied");
  await first.sh(`rm ${DROP_INS}/test.conf`);
  await restartApi(first);

  const second = await survive(rack, first, "/srv/backups", setUp);
  const restic = "restic --no-lock --no-cache -r /srv/backups -p /etc/godwit/backup-password";
  const stored = await second.sh(`${restic} dump --path /definitions.json latest /definitions.json`);
  expect(stored).toContain('"sealed"');
  for (const form of ["utf8", "base64url"] as const)
    expect(stored).not.toContain(Buffer.from(SECRET).toString(form).slice(0, -2));
});

testIf(WEED !== "", "SeaweedFS's weed is not in the PATH")("an S3 server takes backups", async () => {
  const rack = rackForTest();
  const setUp = async (machine: Machine): Promise<void> => {
    copyFileSync(WEED, `${machine.root}/usr/bin/weed`);
    const identities = [{ name: "godwit", credentials: [KEYS], actions: ["Admin", "Read", "List", "Write"] }];
    writeFileSync(`${machine.root}/root/s3.json`, JSON.stringify({ identities }));
    await machine.sh(`mkdir -p /srv/s3; systemd-run --quiet --unit s3 weed server -dir=/srv/s3 -ip=127.0.0.1 -ip.bind=127.0.0.1 \\
      -master.telemetry=false -master.volumeSizeLimitMB=100 -volume.max=20 -s3 -s3.config=/root/s3.json -s3.port.iceberg=0`);
    await until(
      "the S3 server",
      async () => (await machine.try(": </dev/tcp/127.0.0.1/8333")).code === 0,
      120_000,
    );
    await useRepository(machine, "s3:http://127.0.0.1:8333/godwit");
  };
  const first = await newCluster(rack);
  await setUp(first);
  expect((await first.try("godwit backup ls")).stderr).toContain("run 'godwit backup init'");
  const second = await survive(rack, first, "/srv/s3", setUp);

  await second.sh("sed -i 's/KEY=.*/KEY=wrong/' /etc/godwit/backup.env");
  await restartApi(second);
  const { stderr } = await second.try("godwit backup ls");
  expect(stderr).toContain("signature");
  expect(stderr).not.toContain("backup init");
});
