/** Checks that snapshots and backups give back exactly the files that they were taken of. */

import { execFileSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { mainPathOf } from "../ci/main-path.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster, until } from "./cluster.ts";
import { FS } from "./volume-kind.ts";

interface Named {
  readonly name: string;
}
interface BackupRow {
  readonly id: string;
  readonly scheduled: boolean;
}

const RUN = `run --stop-signal KILL --node n1 --volume data:/data:size=100m${FS} db redis -- sleep 9999`;
const FILL = `dd if=/dev/urandom of=/data/big bs=1M count=3; dd if=/data/big of=/data/sparse bs=1k seek=900 count=2
  ln /data/big /data/link; echo own > /data/owned; chown 7:8 /data/owned; echo one > /own; rm /etc/group`;
const SUMS = "md5sum /data/* /own; stat -c '%n %u %g %a %h' /data/*; ls /etc";

function commandsOf(cluster: TestCluster) {
  return {
    godwit: (line: string): Promise<string> => cluster.must(...line.split(" ")),
    refusal: async (line: string): Promise<string> => (await cluster.cli(line.split(" "))).stderr,
    names: async (line: string): Promise<string[]> =>
      (await cluster.json<Named[]>(...line.split(" "))).map(({ name }) => name),
  };
}

test(
  "a snapshot has the files and volumes of one moment, for a clone and for going back",
  mainPathOf("data"),
  async () => {
    await using cluster = await TestCluster.borrow();
    const { godwit, names, refusal } = commandsOf(cluster);
    await godwit(RUN);
    await cluster.sh("db", FILL);
    const sums = await cluster.sh("db", SUMS);
    await godwit("snapshot create db good");
    expect(await refusal("volume snapshot create data backup-in-progress")).toContain("invalid name");
    expect(await refusal("snapshot create db good")).toContain("has a snapshot good already");

    await cluster.sh("db", "rm /data/big /own; touch /etc/later");
    await godwit("move db n2");
    await godwit("clone db old --from good");
    expect(await cluster.sh("old", SUMS)).toBe(sums);

    // The volume's number is written first, so it is never behind and at most one ahead.
    const count = "i=0; while :; do i=$((i+1)); echo $i >> /data/count; echo $i >> /count; done";
    await cluster.sh("db", `timeout 60 sh -c '${count}' > /dev/null 2>&1 &`);
    await godwit("clone db now");
    expect(await cluster.sh("now", "echo $(($(tail -n 1 /data/count) - $(tail -n 1 /count)))")).toMatch(
      /^[01]\n/,
    );

    const { address } = await cluster.container("db");
    expect(await refusal("snapshot restore db good")).toContain("is not stopped");
    await godwit("stop db");
    await godwit("image prune --yes");
    await godwit("snapshot restore db good");
    expect(await cluster.sh("db", SUMS)).toBe(sums);
    expect(await cluster.container("db")).toMatchObject({ address });
    await godwit("snapshot rm db good");
    expect(await names("snapshot ls")).toEqual([]);
    expect(await names("volume snapshot ls data")).toEqual(["before-restore"]);
    await godwit("move db n1");
    expect(await cluster.sh("db", SUMS)).toBe(sums);

    const copies = (): Promise<{ id: string; container: string; volume: string | null }[]> =>
      cluster.json("kept", "ls");
    const kept = await until("the replaced files to be kept", async () =>
      (await copies()).find(({ container }) => container === "db"),
    );
    await expect.poll(async () => (await copies()).flatMap(({ volume }) => volume ?? [])).toEqual(["data"]);
    await godwit("move db n2");
    await godwit("stop db");
    await godwit("snapshot create db stopped");
    await godwit("volume snapshot restore data before-restore");
    await godwit(`kept restore ${kept.id}`);
    expect(await until("it to run", () => cluster.sh("db", "ls /etc/later /data/count"))).toContain("later");
  },
);

longTest("a backup outlives its cluster, and one that fails says so and leaves nothing", async () => {
  const safe = mkdtempSync(`${tmpdir()}/godwit-backups-`);
  onTestFinished(() => rmSync(safe, { recursive: true }));
  const copyRepository = (from: string, to: string): void => {
    for (const name of ["backups", "backup-password"])
      cpSync(`${from}/${name}`, `${to}/${name}`, { recursive: true });
  };
  let sums: string;
  {
    await using cluster = await TestCluster.start(1, { rehearsals: false });
    const { godwit, names, refusal } = commandsOf(cluster);
    const repository = `${cluster.dev.dataDir}/backups`;
    await godwit(RUN);
    await cluster.sh("db", FILL);
    sums = await cluster.sh("db", SUMS);
    await godwit("update db --backup-every 1h --keep 1");
    await until("the warning", async () =>
      /last backup of db failed.*backup init/.test(await godwit("status")),
    );

    // The repository's disk has room for restic's own files, but not for the volume.
    mkdirSync(repository);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=2m", "backups", repository]);
    try {
      await godwit("backup init");
      expect(await refusal("backup create db")).toMatch(/no space left on device/i);
      expect(await cluster.json("backup", "ls")).toEqual([]);
      expect(await names("volume snapshot ls data")).toEqual([]);
      cpSync(repository, `${repository}.larger`, { recursive: true });
    } finally {
      execFileSync("umount", [repository]);
    }
    renameSync(`${repository}.larger`, repository);
    await godwit("backup create db");
    expect(await godwit("status")).not.toContain("backup");
    expect(await refusal("backup restore db")).toContain("there is a container named db already");
    copyRepository(cluster.dev.dataDir, safe);
  }

  await using cluster = await TestCluster.start(2, { rehearsals: false });
  const { godwit, names, refusal } = commandsOf(cluster);
  await godwit("image rm redis");
  copyRepository(safe, cluster.dev.dataDir);
  for (const file of ["/data/sparse", "/data/link", "/own"]) {
    await godwit(`backup get db ${file} ${safe}/file`);
    expect(sums).toContain(
      `${execFileSync("md5sum", [`${safe}/file`])
        .toString()
        .slice(0, 32)}  ${file}`,
    );
  }
  expect(await refusal("backup get db /data/missing -")).toContain("has no /data/missing");
  await godwit("backup restore --all");
  expect(await cluster.sh("db", SUMS)).toBe(sums);

  // The container has kept its schedule.
  const backups = (): Promise<BackupRow[]> => cluster.json("backup", "ls", "db");
  const [byHand] = await until("a scheduled backup", async () => {
    const all = await backups();
    return all.some(({ scheduled }) => scheduled) && all;
  });
  await godwit(`backup rm ${byHand?.id}`);
  expect(await backups()).toMatchObject([{ scheduled: true }]);
  expect(await godwit("backup verify")).toContain("intact");

  const packs = `${cluster.dev.dataDir}/backups/data`;
  for (const pack of readdirSync(packs, { recursive: true, withFileTypes: true }))
    if (pack.isFile() && statSync(`${pack.parentPath}/${pack.name}`).size > 2 * 2 ** 20)
      writeFileSync(`${pack.parentPath}/${pack.name}`, "damaged");
  expect(await refusal("backup restore db --name other")).toContain("restic");
  expect(await godwit("status")).toMatch(/backups are damaged: \w+ of db/);
  expect(await cluster.cli(["backup", "verify", "db"])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("damaged"),
  });
  expect([await names("ps"), await names("volume ls")]).toEqual([["db"], ["data"]]);
  expect(await names("image ls")).toEqual(["restored/db"]);
});

longTest("protect backs up a job's volume, and the restored job finds its files", async () => {
  await using cluster = await TestCluster.start(1, { rehearsals: false });
  const { godwit } = commandsOf(cluster);
  const file = `${cluster.dev.dataDir}/app.yaml`;
  const container = `{image: redis, volumes: ["dumps:/dumps"], command: [sh, -c, "echo run >>/dumps/log; cat /dumps/log"]}`;
  writeFileSync(
    file,
    `application: shop\nvolumes: {dumps: {size: 64m}}\njobs:\n  dump: {container: ${container}}\n`,
  );
  for (const line of ["backup init", `apply ${file}`, "protect shop --backup-every 1h"]) await godwit(line);
  await until("the backup", async () => (await godwit("backup ls")).includes("volume/dumps.shop"), 180_000);
  await godwit("down shop --volumes");
  const said = await godwit("backup restore --all");
  expect(said).toContain("its volume dumps.shop begins with the backup");
  expect(said).not.toContain("is not made its part");
  expect(await godwit("job run dump.shop")).toContain("run\nrun");
});
