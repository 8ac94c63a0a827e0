/** Packs folders of a cluster into archives that keep all attributes of files. */

import { execFile } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Release } from "../tree.ts";

const run = promisify(execFile);
export const storedFolder = ({ name }: Release): string => join(import.meta.dirname, name);

const archiveOf = (release: Release, name: string): string => join(storedFolder(release), `${name}.tar.xz`);
const KEEPING = ["--xattrs", "--xattrs-include=*", "--numeric-owner", "--sparse"];

/** @param leftOut patterns of files that are not packed */
export async function pack(
  release: Release,
  folder: string,
  name: string,
  leftOut: readonly string[] = [],
): Promise<void> {
  // Leave out sockets and mounts, which only exist while the cluster runs.
  await run("tar", [
    ...["--create", "--xz", "--format=posix", "--one-file-system", "--warning=no-file-ignored"],
    ...KEEPING,
    ...leftOut.map((pattern) => `--exclude=${pattern}`),
    ...["--file", archiveOf(release, name), "--directory", folder, "."],
  ]);
}

export async function unpack(release: Release, name: string, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  await run("tar", [
    ...["--extract", "--xz", "--same-permissions", "--same-owner"],
    ...KEEPING,
    ...["--file", archiveOf(release, name), "--directory", folder],
  ]);
}
