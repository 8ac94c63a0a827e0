/** Replaces small files atomically. Readers get the old content or the new one, even if this process dies. */

import { chownSync, closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

import koffi from "koffi";

import { AT_FDCWD } from "../linux/kernel-constants.ts";

const renameat2 = koffi
  .load("libc.so.6")
  .func("int renameat2(int fromFolder, const char *from, int toFolder, const char *to, uint32_t flags)");

const RENAME_EXCHANGE = 2;
const PRIVATE = 0o600;

/**
 * - `synced`: the new content survives a power cut when the call returns.
 * - `unsynced`: a power cut may undo the change. ext4 begins to write the file at once, which can block for seconds on a busy disk.
 * - `volatile`: the call never waits for the disk, and a power cut may leave the file empty.
 */
export type Durability = "synced" | "unsynced" | "volatile";

export function replaceFileSync(
  path: string,
  content: string | Uint8Array,
  durability: Durability,
  { mode = PRIVATE, uid = -1, gid = -1 } = {},
): void {
  const draft = `${path}.new`;
  try {
    // Remove a leftover temporary file, which would keep its old mode.
    rmSync(draft, { force: true });
    writeFileSync(draft, content, { flag: "wx", mode, flush: durability === "synced" });
    if (uid !== -1 || gid !== -1) chownSync(draft, uid, gid);
    // RENAME_EXCHANGE fails if the file is new or the file system lacks it. The plain rename reports any other error.
    if (durability !== "volatile" || renameat2(AT_FDCWD, draft, AT_FDCWD, path, RENAME_EXCHANGE) !== 0)
      renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
  if (durability === "synced") syncFolderSync(dirname(path));
}

export async function replaceFile(
  path: string,
  content: string | Uint8Array,
  durability: Exclude<Durability, "volatile">,
): Promise<void> {
  await writeFile(`${path}.new`, content, { mode: PRIVATE, flush: durability === "synced" });
  await rename(`${path}.new`, path);
  if (durability === "synced") await syncFolder(dirname(path));
}

/** Runs fsync on a folder, so that its entries survive a power cut. */
export async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path, "r");
  await folder.sync();
}

export function syncFolderSync(path: string): void {
  using opened = new DisposableStack();
  const folder = opened.adopt(openSync(path, "r"), closeSync);
  fsyncSync(folder);
}
