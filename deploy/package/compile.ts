/**
 * Compiles the product to JavaScript and types, in a folder with the layout of the repository. Node refuses to run
 * TypeScript below node_modules, where npm installs. Run as a program, this fills lib/ for an installation from git.
 */

import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { addBundle, isForTests, REPOSITORY } from "./contents.ts";

/** Matches the path of a program or a thread, which the compiler does not take for an import. */
const PROGRAM_PATH = /"([\w.][\w./-]*)\.ts"/g;

export function compile(folder: string, version: string): void {
  const files = globSync("{agent,scheduler,services,shared,proto,deploy}/**/*", { cwd: REPOSITORY }).filter(
    (path) =>
      !isForTests(path) && !path.startsWith("deploy/package/") && statSync(join(REPOSITORY, path)).isFile(),
  );
  const sources = files.filter((path) => path.endsWith(".ts"));
  mkdirSync(folder, { recursive: true });
  const project = join(folder, "tsconfig.json");
  const compilerOptions = {
    ...{ noEmit: false, noCheck: true, declaration: true, rootDir: REPOSITORY, outDir: folder },
    typeRoots: [join(REPOSITORY, "node_modules/@types")],
  };
  const settings = { extends: join(REPOSITORY, "tsconfig.json"), compilerOptions, include: [] };
  writeFileSync(
    project,
    JSON.stringify({ ...settings, files: sources.map((path) => join(REPOSITORY, path)) }),
  );
  execFileSync(join(REPOSITORY, "node_modules/.bin/tsc"), ["--project", project], {
    stdio: ["ignore", 2, 2],
  });
  rmSync(project);
  addBundle(folder);
  for (const path of globSync(`${folder}/**/*.js`))
    writeFileSync(path, readFileSync(path, "utf8").replace(PROGRAM_PATH, '"$1.js"'));
  for (const path of files) if (!path.endsWith(".ts")) cpSync(join(REPOSITORY, path), join(folder, path));
  writeFileSync(join(folder, "VERSION"), `${version}\n`);
}

if (import.meta.main) {
  const folder = join(REPOSITORY, "lib");
  rmSync(folder, { recursive: true, force: true });
  compile(folder, execFileSync(join(REPOSITORY, "deploy/version.sh"), { encoding: "utf8" }).trim());
}
