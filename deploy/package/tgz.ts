/** Builds the npm package. */

import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { compile } from "./compile.ts";
import { REPOSITORY } from "./contents.ts";

type Json = Record<string, unknown>;
const read = (name: string): Json => JSON.parse(readFileSync(join(REPOSITORY, name), "utf8")) as Json;

/** @param root an empty folder to work in */
export function buildTgz(root: string, version: string, file: string): void {
  const write = (name: string, value: Json): void =>
    writeFileSync(join(root, name), `${JSON.stringify(value, undefined, 2)}\n`);
  compile(join(root, "lib"), version);
  for (const name of ["README.md", "LICENSE", "docs"])
    cpSync(join(REPOSITORY, name), join(root, name), { recursive: true });
  // Only an installation from git needs to bundle the dependencies; see prepare.sh.
  const { bundleDependencies: _, devDependencies: __, scripts: ___, ...manifest } = read("package.json");
  write("package.json", { ...manifest, version });
  // This file names the versions that were tested and that the bill of materials lists. npm 11 ignores it when it
  // installs the .tgz from a path, and takes the newest versions that package.json allows.
  const lock = read("package-lock.json");
  const packages = Object.entries(lock["packages"] as Record<string, Json>)
    .filter(([, one]) => one["dev"] !== true)
    .map(([path, one]) => [
      path,
      path === ""
        ? { ...one, version, bundleDependencies: undefined, devDependencies: undefined }
        : { ...one, inBundle: undefined },
    ]);
  write("npm-shrinkwrap.json", { ...lock, version, packages: Object.fromEntries(packages) });
  execFileSync("chmod", ["-R", "u=rwX,go=rX", root]);
  const made = execFileSync("npm", ["pack", "--silent", "--ignore-scripts"], { cwd: root, encoding: "utf8" });
  renameSync(join(root, made.trim()), file);
}
