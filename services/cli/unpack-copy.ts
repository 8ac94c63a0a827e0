/** Unpacks the tar of one file or folder from a container, which may put anything into it. */

import { randomBytes } from "node:crypto";
import { link, lstat, mkdir, rename, rm, symlink, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { GodwitError } from "../../shared/error.ts";
import { readTar } from "../../shared/tar/read.ts";
import { fromByteString } from "../../shared/text/byte-string.ts";

/** Makes a file under a temporary name first, so that a copy that breaks off does not destroy the former one. */
async function replace(path: string, make: (draft: string) => Promise<void>): Promise<void> {
  const draft = join(dirname(path), `.godwit-${randomBytes(8).toString("hex")}`);
  try {
    await make(draft);
    await rename(draft, path);
  } finally {
    await rm(draft, { force: true });
  }
}

/**
 * Writes the tar's top entry to `target`, and nothing outside of that: it follows no symbolic link, and restores
 * neither owners nor setuid bits. Returns the number of devices and pipes that it has left out.
 */
export async function unpackCopy(tar: AsyncIterable<Buffer>, target: string): Promise<number> {
  const folders = new Set<string>();
  const placeOf = (name: string): string => {
    const [, ...below] = name.split("/").filter((part) => part !== "");
    const path = join(target, ...below);
    if (below.includes("..") || (below.length > 0 && !folders.has(dirname(path))))
      throw new GodwitError(
        "corrupt",
        `the container sent ${JSON.stringify(name)}, which is outside of the copy`,
      );
    return path;
  };
  let leftOut = 0;
  for await (const { body, header } of readTar(tar, { where: "the copy" })) {
    const { mode, mtimeSeconds, sparse, type } = header;
    const [path, linkName] = [placeOf(fromByteString(header.name)), fromByteString(header.linkName)];
    if (type === "file" && sparse === undefined) {
      await replace(path, (draft) => writeFile(draft, body, { flag: "wx", mode: mode & 0o777 }));
      const mtime = new Date(1_000 * mtimeSeconds);
      await utimes(path, mtime, mtime);
    } else if (type === "directory") {
      await mkdir(path, { recursive: true, mode: (mode & 0o777) | 0o700 });
      if ((await lstat(path)).isDirectory()) folders.add(path);
    } else if (type === "symlink") await replace(path, (draft) => symlink(linkName, draft));
    else if (type === "link") await replace(path, (draft) => link(placeOf(linkName), draft));
    else leftOut += 1;
  }
  return leftOut;
}
