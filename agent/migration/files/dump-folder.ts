/** Makes and lists the folders that hold CRIU dumps. */

import { existsSync, readdirSync } from "node:fs";
import { mkdir } from "node:fs/promises";

import { WATCHED_FILES } from "../../criu/dump-files/watched-files.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";

/** Huge pages cut the time of large writes to a third. A kernel without them refuses the option. */
const LARGE_PAGES = existsSync("/sys/kernel/mm/transparent_hugepage/shmem_enabled")
  ? ",huge=within_size"
  : "";

/**
 * Makes a folder for one dump: a tmpfs of its own that only root can enter. Memory pages are secrets of the
 * container, so they never reach a disk unencrypted. Unmounting gives their memory back at once.
 */
export async function makeDumpFolder(folder: string): Promise<void> {
  await unmountAndRemove(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  // There is no size limit: the default of tmpfs, half of the memory, would fail for a larger container. The
  // host's memory is the limit.
  const flags = MountFlag.noSuid + MountFlag.noDev + MountFlag.noExec;
  mount("godwit-image", folder, "tmpfs", flags, `mode=0700,size=0${LARGE_PAGES}`);
}

/** Lists the files of a dump, without CRIU's logs and the earlier dumps that it builds upon. */
export const listDumpFiles = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.endsWith(".log") && entry.name !== WATCHED_FILES)
    .map(({ name }) => name)
    .sort();
