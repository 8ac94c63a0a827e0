/** Replaces small files in one step without waiting for the disk. */

import { renameSync, rmSync, writeFileSync } from "node:fs";

import koffi from "koffi";

import { AT_FDCWD } from "../../shared/linux/kernel-constants.ts";

const renameat2 = koffi
  .load("libc.so.6")
  .func("int renameat2(int fromFolder, const char *from, int toFolder, const char *to, uint32_t flags)");

const RENAME_EXCHANGE = 2;

/**
 * Gives a file new content. Readers get the old content or the new one, even if this process dies. After a
 * power cut the file may be empty.
 *
 * The two files swap names. When a file is renamed over another one, ext4 first starts to write it to
 * the disk, and on a busy disk that blocks for seconds.
 */
export function replaceFile(path: string, content: string | Uint8Array): void {
  const draft = `${path}.new`;
  try {
    writeFileSync(draft, content, { mode: 0o600 });
    // The swap fails if there is no such file yet, and on file systems that lack it. The plain rename reports
    // any other error.
    if (renameat2(AT_FDCWD, draft, AT_FDCWD, path, RENAME_EXCHANGE) !== 0) renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}
