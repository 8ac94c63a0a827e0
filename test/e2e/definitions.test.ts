/** Checks that a new cluster gets the definitions of a lost one, also after it has stored its own. */

import { execFile, execFileSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";

import { expect, test } from "vitest";

import { CODE_CACHE } from "../../services/dev/mod.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { CLI } from "./cluster-user.ts";
import { TestCluster } from "./cluster.ts";
import { define, expectDefined } from "./definitions.ts";

const shellOf = (cluster: TestCluster) => async (script: string) => {
  const godwit = `godwit() { ${process.execPath} --disable-warning=ExperimentalWarning ${CLI} "$@"; }`;
  const env = { ...process.env, ...CODE_CACHE, GODWIT_API: cluster.target };
  return (await promisify(execFile)("bash", ["-ec", `${godwit}\n${script}`], { env, timeout: 300_000 }))
    .stdout;
};

function copyRepository(from: string, to: string): void {
  for (const name of ["backups", "backup-password"])
    cpSync(`${from}/${name}`, `${to}/${name}`, { recursive: true });
}

test(
  "projects, networks, configs, secrets and services outlive their cluster",
  mainPathOf("backups", "definitions"),
  async () => {
    using safe = mkdtempDisposableSync(`${tmpdir()}/godwit-definitions-`);
    {
      await using lost = await TestCluster.start(1, { rehearsals: false });
      await lost.must("backup", "init");
      await define(shellOf(lost));
      copyRepository(lost.dev.dataDir, safe.path);
    }
    // Version 0.2 sees only snapshots with this tag.
    const flags = ["--no-cache", "-r", `${safe.path}/backups`, "-p", `${safe.path}/backup-password`];
    expect(execFileSync("restic", [...flags, "snapshots", "--tag", "godwit"]).toString()).not.toContain(
      "definitions",
    );

    // Its sealKey follows from the password that it has at its start, so it is another one.
    await using cluster = await TestCluster.start(2, { rehearsals: false, images: {} });
    const sh = shellOf(cluster);
    copyRepository(safe.path, cluster.dev.dataDir);
    await sh(`printf hasty | godwit secret set --project shop key
    godwit backup definitions create; godwit secret rm --project shop key`);
    expect(await cluster.json("backup", "definitions", "ls")).toMatchObject([
      { own: false, secrets: 1, services: 2 },
      { own: true, secrets: 1, services: 0 },
    ]);
    await expectDefined(sh, await sh("godwit backup restore --all"));
    expect((await cluster.container("store-1")).node).not.toBe((await cluster.container("store-2")).node);
  },
);
