/** Checks that the command's arguments reach it unchanged, and that Node itself acts on none of them. */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, test } from "vitest";

const inRepository = (path: string): string => join(import.meta.dirname, "..", path);
const launching = (script: string, words: readonly string[]): string[] => [
  ...["-c", '. "$0"; launch "$@"', inRepository("deploy/launch.sh")],
  ...[process.execPath, script, ...words],
];

const NODE_FLAGS = [
  ["--env-file", "app.env"],
  ["--env-file=missing.env"],
  ["--env-file-if-exists=app.env"],
  ["--experimental-config-file=node.config.json"],
  ["--experimental-default-config-file"],
];

/** Makes the folder of an application whose code leaves the file "ran". */
function application() {
  const folder = mkdtempDisposableSync(`${tmpdir()}/godwit-launch-`);
  writeFileSync(`${folder.path}/tracing.cjs`, 'require("fs").writeFileSync("ran", "")');
  writeFileSync(`${folder.path}/app.env`, "NODE_OPTIONS=--require ./tracing.cjs");
  writeFileSync(`${folder.path}/node.config.json`, '{"nodeOptions": {"require": ["./tracing.cjs"]}}');
  return folder;
}

test("a script gets its arguments as they were given, and Node gets none", () => {
  using folder = application();
  const module = JSON.stringify(inRepository("shared/programs/node-arguments.ts"));
  const script = `${folder.path}/echo.mjs`;
  writeFileSync(script, `console.log(JSON.stringify((await import(${module})).ownArguments()))`);
  for (const words of [
    [],
    ["+"],
    ["", "+1", "a b\n", "*", "$HOME", "--", ...NODE_FLAGS.flat()],
    ...NODE_FLAGS,
  ]) {
    const printed = execFileSync("sh", launching(script, words), { cwd: folder.path, encoding: "utf8" });
    expect(JSON.parse(printed)).toEqual(words);
  }
  expect(existsSync(`${folder.path}/ran`)).toBe(false);
});

test("'dev exec', which starts a second Node, does not act on them either", () => {
  using folder = application();
  const words = ["dev", "exec", "--data", `${folder.path}/none`, "n1", "--", "node", ...NODE_FLAGS.flat()];
  const main = inRepository("services/cli/main.ts");
  const { stderr } = spawnSync("sh", launching(main, words), { cwd: folder.path, encoding: "utf8" });
  expect(stderr).toContain("there is no cluster in");
  expect(existsSync(`${folder.path}/ran`)).toBe(false);
});

test.each(["deploy/setup.sh", "deploy/npm-command.sh", "deploy/package/godwit"])("%s uses it", (path) => {
  const lines = readFileSync(inRepository(path), "utf8").split("\n");
  expect(lines.filter((line) => line.includes("services/cli/main."))).toEqual([
    expect.stringMatching(/^launch /),
  ]);
});
