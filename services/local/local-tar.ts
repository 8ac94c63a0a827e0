/** Packs files of this machine as tars, with GNU tar and sqfs2tar. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import { GodwitError } from "../../shared/error.ts";

/** The extended attributes that images keep. Others belong to the host's policy or to its overlayfs. */
const ATTRIBUTES = ["user.*", "security.capability"];

/** Packs a root file system. File systems that are mounted below the folder, such as /proc, are left out. */
export function tarOfRoot(folder: string): AsyncIterable<Buffer> {
  const included = ATTRIBUTES.map((name) => `--xattrs-include=${name}`);
  return tarOf(folder, ".", ["--one-file-system", "--sparse", "--acls", "--xattrs", ...included]);
}

/** Yields the tar of the file or folder `name` in `folder`. */
export function tarOf(
  folder: string,
  name: string,
  flags: readonly string[],
): AsyncGenerator<Buffer, void, undefined> {
  const args = [...flags, "--no-unquote", "-C", folder, "--numeric-owner", "-cf", "-", "--", name];
  // 1 means that a file changed while it was read, which tar itself reports.
  return outputOf(
    "tar",
    args,
    [0, 1],
    `tar could not read all of ${join(folder, name)}; run this as a user who can, such as root`,
  );
}

/** Yields the files of a squashfs as a tar. This needs no mount, and so no privileges. */
export const tarOfSquashfs = (file: string): AsyncIterable<Buffer> =>
  outputOf("sqfs2tar", ["--", file], [0], `could not read the squashfs ${file}; it may be damaged`);

async function* outputOf(
  program: string,
  args: readonly string[],
  goodCodes: readonly number[],
  complaint: string,
): AsyncGenerator<Buffer, void, undefined> {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
  const ended = new Promise<number | null | Error>((resolve) => {
    child.once("error", resolve);
    child.once("close", resolve);
  });
  try {
    for await (const chunk of child.stdout) yield chunk as Buffer;
    const end = await ended;
    if (end instanceof Error) throw end;
    if (!goodCodes.includes(end ?? -1)) throw new GodwitError("invalid", complaint);
  } finally {
    child.kill();
  }
}
