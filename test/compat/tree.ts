/** Checks out the source of an earlier commit into a temporary folder, with packages for it. */

import { execFile } from "node:child_process";
import { lstat, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);
/** Root folder of this repository. */
export const REPOSITORY = new URL("../..", import.meta.url).pathname.replace(/\/$/, "");

export interface Release {
  /** Names the folders of its recordings. */
  readonly name: string;
  readonly commit: string;
}
export const NEWEST: Release = { name: "v4", commit: "889424da" };
/** Later versions must open the data of each of these, and support the programs and running clusters of the newest. */
export const RELEASES: readonly Release[] = [
  { name: "v1", commit: "434a5e6" },
  { name: "v2", commit: "d7223d00" },
  { name: "v3", commit: "16aaeab6" },
  NEWEST,
];

/** Returns this release and the later ones. */
export const releasesSince = (name: "v2" | "v3" | "v4"): Release[] =>
  RELEASES.slice(RELEASES.findIndex((one) => one.name === name));

export interface Tree extends AsyncDisposable {
  readonly folder: string;
  /** Changes a file of the checkout. Fails if the file does not contain the text. */
  patch(file: string, text: RegExp | string, replacement: string): Promise<void>;
}

interface Lock {
  readonly packages: { readonly [path: string]: { readonly version: string } };
}

/** Returns true if the installed packages include all those in another package-lock.json. */
async function haveAll(wanted: Lock): Promise<boolean> {
  const { packages } = JSON.parse(await readFile(join(REPOSITORY, "package-lock.json"), "utf8")) as Lock;
  return Object.entries(wanted.packages).every(
    // The empty path stands for Godwit itself.
    ([path, { version }]) => path === "" || packages[path]?.version === version,
  );
}

/**
 * Uses the packages that are installed here, or installs others if the commit's package-lock.json needs them.
 */
export async function checkOut({ commit }: Release): Promise<Tree> {
  const git = async (...args: string[]): Promise<string> =>
    (await run("git", ["-C", REPOSITORY, ...args], { maxBuffer: 2 ** 26 })).stdout;
  const parent = await mkdtemp(join(tmpdir(), "godwit-released-"));
  const folder = join(parent, "godwit");
  const packages = join(folder, "node_modules");
  await git("worktree", "add", "--detach", folder, commit);
  if (await haveAll(JSON.parse(await git("show", `${commit}:package-lock.json`)) as Lock))
    await symlink(join(REPOSITORY, "node_modules"), packages);
  else await run("npm", ["install", "--no-save", "--no-audit", "--no-fund"], { cwd: folder });
  return {
    folder,
    async patch(file, text, replacement) {
      const before = await readFile(join(folder, file), "utf8");
      const after = before.replaceAll(text, replacement);
      if (after === before) throw new Error(`${file} of ${commit} does not contain ${String(text)}`);
      await writeFile(join(folder, file), after);
    },
    async [Symbol.asyncDispose]() {
      // Remove the link first, so that git does not delete the packages here.
      if ((await lstat(packages)).isSymbolicLink()) await rm(packages);
      await git("worktree", "remove", "--force", folder);
      await rm(parent, { recursive: true });
    },
  };
}

/** Imports a module of a source tree. */
export const importFrom = async <T>(tree: string, path: string): Promise<T> =>
  (await import(join(tree, path))) as T;
