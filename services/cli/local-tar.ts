/** Packs files of this machine with GNU tar. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import { GodwitError } from "../../proto/contract/error.ts";

/** Attributes that images keep. Others belong to the host's policy or to its overlayfs. */
const ATTRIBUTES = ["user.*", "security.capability"];

/** Packs a root file system. File systems that are mounted below the folder, such as /proc, are left out. */
export function tarOfRoot(folder: string): AsyncIterable<Buffer> {
  const included = ATTRIBUTES.map((name) => `--xattrs-include=${name}`);
  return tarOf(folder, ".", ["--one-file-system", "--sparse", "--acls", "--xattrs", ...included]);
}

/** Yields the tar of the file or folder `name` in `folder`. */
export async function* tarOf(
  folder: string,
  name: string,
  flags: readonly string[],
): AsyncGenerator<Buffer, void, undefined> {
  const tar = spawn("tar", [...flags, "-C", folder, "--numeric-owner", "-cf", "-", "--", name], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    tar.once("error", reject);
    tar.once("close", resolve);
  });
  ended.catch(() => undefined); // awaited below
  try {
    for await (const chunk of tar.stdout) yield chunk as Buffer;
    // 1 means that a file changed while it was read, which tar itself reports.
    const code = await ended;
    if (code !== 0 && code !== 1)
      throw new GodwitError(
        "invalid",
        `tar could not read all of ${join(folder, name)}; run this as a user who can, such as root`,
      );
  } finally {
    tar.kill();
  }
}
