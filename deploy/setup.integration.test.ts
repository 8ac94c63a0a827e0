/** Tests the flags with which set-up only looks, or takes its work back. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "godwit-setup-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const setUp = (...words: string[]) =>
  spawnSync(join(import.meta.dirname, "setup.sh"), words, {
    env: { ...process.env, GODWIT_PREFIX: `${folder}/opt`, GODWIT_BIN: `${folder}/bin` },
    encoding: "utf8",
    timeout: 120_000,
  });
const everything = (): string[] => readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();

function pretendSetUp(...more: string[]): void {
  const own = ["bin/godwit", "opt/.lock", "opt/tools/bin/criu", "opt/cache/node/code"];
  for (const path of [...own, "opt/images/redis.tar", "opt/images/redis.tar.recipe", ...more]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `export NODE_COMPILE_CACHE='${folder}/opt/cache/node'`);
  }
}

test("a dry run names the tools and the chosen images, and writes nothing", () => {
  const { status, stderr, stdout } = setUp("--dry-run", "redis");
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(stdout).toMatch(/would put criu .*would build \S+godwit-fence/s);
  expect(stdout.match(/\w+(?= image in)/g)).toEqual(["redis"]);
  expect(everything()).toEqual([]);
});

test("--remove leaves a checkout and an operator's own image", () => {
  pretendSetUp("opt/app/package.json", "opt/images/own.tar");
  const before = everything();
  expect(setUp("--remove", "--dry-run").stdout).toContain(`would remove ${folder}/opt/tools`);
  expect(everything()).toEqual(before);
  expect(setUp("--remove")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("script: app images"),
  });
  expect(everything()).toEqual([
    "bin",
    "opt",
    "opt/app",
    "opt/app/package.json",
    "opt/images",
    "opt/images/own.tar",
  ]);
});

test("--remove refuses while a tool runs or something is mounted, and then leaves nothing", async () => {
  pretendSetUp();
  copyFileSync("/bin/sleep", `${folder}/opt/tools/bin/sleep`);
  using tool = spawn(`${folder}/opt/tools/bin/sleep`, ["600"]);
  expect(setUp("--remove")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`processes ${tool.pid} use`),
  });
  tool.kill();
  await once(tool, "exit");

  execFileSync("mount", ["-t", "tmpfs", "other", `${folder}/opt/cache/node`]);
  const refused = setUp("--remove");
  execFileSync("umount", [`${folder}/opt/cache/node`]);
  expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining("unmount") });

  expect([setUp("--remove").status, setUp("--remove").status]).toEqual([0, 0]);
  expect(everything()).toEqual(["bin"]);
});
