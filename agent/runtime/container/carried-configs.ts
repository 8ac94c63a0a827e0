/**
 * Keeps what a container writes to its configs while they are carried into volumes. Their last content is known only after
 * its stop, which removes their tmpfs, and the container is started again if the carry-over fails.
 */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import { MAX_SECRET_BYTES, MAX_SECRET_MOUNTS } from "../../../proto/contract/secrets.ts";
import { replaceFile, syncFolder } from "../../../shared/files/replace-file.ts";
import { listFolder } from "../../../shared/linux/proc.ts";
import { readInside } from "../../native/read-inside.ts";
import { boundFolder } from "./memory-mounts.ts";
import type { ContainerPaths } from "./paths.ts";

const MARK = ".wanted";

const folderOf = ({ data }: ContainerPaths): string => `${data}/carried-configs`;

/** All functions here take the name that the file has in `boundFolder`. */
const mounted = (paths: ContainerPaths, name: string): Buffer | undefined =>
  existsSync(boundFolder(paths))
    ? readInside(boundFolder(paths), `/${name}`, MAX_SECRET_MOUNTS * MAX_SECRET_BYTES)
    : undefined;

/** Returns the content at the container's last stop; undefined unless the config was being carried then. */
export function carriedConfig(paths: ContainerPaths, name: string): Buffer | undefined {
  const file = `${folderOf(paths)}/${name}`;
  return existsSync(file) ? readFileSync(file) : undefined;
}

/** Marks the config to be saved at each stop. Returns its content, or undefined if an earlier stop has discarded it. */
export function carryConfig(paths: ContainerPaths, name: string): Buffer | undefined {
  mkdirSync(folderOf(paths), { recursive: true, mode: 0o700 });
  writeFileSync(`${folderOf(paths)}/${name}${MARK}`, "");
  return mounted(paths, name) ?? carriedConfig(paths, name);
}

/** Call this when the container's processes have ended, and unmount nothing if it fails. */
export async function saveCarriedConfigs(paths: ContainerPaths): Promise<void> {
  for (const mark of listFolder(folderOf(paths)).filter((one) => one.endsWith(MARK))) {
    const name = mark.slice(0, -MARK.length);
    const bytes = mounted(paths, name);
    if (bytes === undefined) continue;
    await replaceFile(`${folderOf(paths)}/${name}`, bytes, "synced");
    await syncFolder(paths.data);
  }
}

/** Cancels the saving of configs, which could fail on a full disk and block the container's removal. */
export const dropCarriedConfigs = (paths: ContainerPaths): void =>
  rmSync(folderOf(paths), { recursive: true, force: true });
