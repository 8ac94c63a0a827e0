/** Unpacks the tar of one file or folder from a container, which may put anything into it. */

import { randomBytes } from "node:crypto";
import { link, lstat, mkdir, rename, rm, symlink, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { extract } from "tar-stream";
import { GodwitError } from "../../shared/error.ts";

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
  const entries = extract();
  let broken: Error | undefined;
  entries.on("error", (error) => (broken = error));
  Readable.from(tar)
    .on("error", (error) => entries.destroy(error))
    .pipe(entries);
  let leftOut = 0;
  for await (const entry of entries) {
    const { linkname, mode, mtime, name, type } = entry.header;
    const path = placeOf(name);
    if (type === "file") {
      await replace(path, (draft) =>
        writeFile(draft, entry as AsyncIterable<Buffer>, { flag: "wx", mode: mode & 0o777 }),
      ).catch((error: unknown) => {
        // The entry only says that it was destroyed; the whole stream knows why.
        throw broken ?? error;
      });
      await utimes(path, mtime, mtime);
      continue;
    }
    if (type === "directory") {
      await mkdir(path, { recursive: true, mode: (mode & 0o777) | 0o700 });
      if ((await lstat(path)).isDirectory()) folders.add(path);
    } else if (type === "symlink") await replace(path, (draft) => symlink(linkname ?? "", draft));
    else if (type === "link") await replace(path, (draft) => link(placeOf(linkname ?? ""), draft));
    else leftOut += 1;
    entry.resume();
  }
  return leftOut;
}
