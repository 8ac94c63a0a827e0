/** Installs Godwit in each of its three forms outside any checkout, and does the demo's main job with nothing else. */

import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter } from "node:path";

import { expect, onTestFinished, test } from "vitest";

import { mustRun } from "../../shared/programs/command.ts";
import { REPOSITORY } from "../../deploy/package/contents.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { REDIS_COMMAND, REDIS_IMAGE } from "../e2e/cluster.ts";
import { INSTALL, json, PACKAGE, rackForTest, startCache, tokenIn } from "./operator.ts";

const EXAMPLE = /```js\n(.*?)```/s.exec(readFileSync(`${REPOSITORY}/docs/library.md`, "utf8"))?.[1] ?? "";
/** This checkout's programs must not stand in for anything that the package lacks. */
const PATH = (process.env["PATH"] ?? "")
  .split(delimiter)
  .filter((folder) => !folder.includes("node_modules"))
  .join(delimiter);

test("from the .deb, a redis moves and keeps its client", async () => {
  const rack = rackForTest();
  const [m1, m2] = await Promise.all([rack.boot(1), rack.boot(2)]);
  for (const { root } of [m1, m2]) copyFileSync(PACKAGE, `${root}/root/${basename(PACKAGE)}`);
  await Promise.all([m1, m2].map((one) => one.sh(`cd; ${INSTALL}`)));
  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit init"))}`);
  const expectClientToGoOn = await startCache(m1, "m1", m1);
  await expectClientToGoOn();
  expect(await json(m1, "move cache m2")).toMatchObject({ state: "finished", to: "m2" });
  await expectClientToGoOn();
});

test.each([
  ["the .tgz", `${REPOSITORY}/dist/godwit-${VERSION}.tgz`],
  ["git", `git+file://${REPOSITORY}`],
])("from %s, a redis moves and keeps its client, and the manual's program runs", async (_, source) => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-npm-`);
  const environment = {
    PATH: `${folder}/bin${delimiter}${PATH}`,
    GODWIT_DEV_DATA: `/var/lib/${folder.split("/").at(-1)}`,
  };
  const sh = async (script: string): Promise<string> =>
    (
      await mustRun("bash", ["-ec", `cd ${folder}/lib 2>/dev/null || true; ${script}`], {
        environment,
        timeoutMs: 1_200_000,
      })
    ).stdout;
  onTestFinished(async () => {
    await sh("godwit dev down || true");
    rmSync(folder, { recursive: true });
  });
  await sh(`npm install --global --prefix ${folder} ${source}`);
  expect(await sh("godwit version")).toContain(`godwit ${VERSION} `);
  await sh(`godwit dev up --nodes 3 --no-announce; godwit image import redis ${REDIS_IMAGE}
    godwit run --node n1 cache redis -- ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")}
    godwit run --node n3 client redis -- sh -c 'until redis-cli -h cache ping; do sleep 1; done; redis-cli -h cache -r -1 -i 0.1 client id >/ids'`);
  const answers = async (): Promise<string[]> =>
    (await sh("godwit exec client -- cat /ids || true")).split("\n").slice(0, -1);
  for (const step of ["true", "godwit move cache n2", "godwit node drain n2; godwit node uncordon n2"]) {
    await sh(step);
    const before = (await answers()).length;
    await expect
      .poll(async () => (await answers()).length, { timeout: 60_000, interval: 1_000 })
      .toBeGreaterThan(before);
  }
  // Each connection would have an id of its own.
  expect(new Set(await answers()).size).toBe(1);

  writeFileSync(`${folder}/lib/example.mts`, EXAMPLE);
  const types = ["--types", "node", "--typeRoots", `${REPOSITORY}/node_modules/@types`, "--skipLibCheck"];
  const flags = ["--noEmit", "--strict", "--module", "nodenext", "--target", "esnext", ...types];
  execFileSync(`${REPOSITORY}/node_modules/.bin/tsc`, [...flags, "example.mts"], {
    cwd: `${folder}/lib`,
    stdio: "inherit",
  });
  expect(await sh(`${process.execPath} example.mts`)).toMatch(/finished\n$/);
});
