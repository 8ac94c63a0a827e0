/** Installs a Debian package of Godwit on this machine. */

import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, mkdirSync, rmSync } from "node:fs";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { GodwitError } from "../../shared/error.ts";
import { WORK_DIR } from "./files.ts";

export async function checksumOf(file: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  return hash.digest("hex");
}

/** Returns the version of Godwit in a package. */
export async function versionIn(file: string): Promise<string> {
  const { stdout } = await runCommand("dpkg-deb", ["--show", file], { timeoutMs: 300_000 });
  const [name, version] = stdout.trim().split("\t");
  if (name !== "godwit" || version === undefined)
    throw new GodwitError("invalid", `${file} is not a Debian package of Godwit`);
  return version;
}

/** The package's own scripts restart Godwit's programs. */
export async function installPackage({ checksum }: { checksum: string }, content?: Readable): Promise<void> {
  const file = `${WORK_DIR}/incoming.deb`;
  mkdirSync(WORK_DIR, { recursive: true, mode: 0o700 });
  try {
    await pipeline(content ?? [], createWriteStream(file));
    if ((await checksumOf(file)) !== checksum)
      throw new GodwitError("corrupt", "the package was damaged on its way");
    await versionIn(file);
    const options = { timeoutMs: 1_500_000, environment: { DEBIAN_FRONTEND: "noninteractive" } };
    const flags = [
      "--yes",
      "--reinstall",
      "--allow-downgrades",
      "--no-remove",
      "-o",
      "DPkg::Lock::Timeout=300",
    ];
    // apt refuses to work after an installation that was interrupted.
    await runCommand("dpkg", ["--configure", "--pending"], options);
    await mustRun("apt-get", ["install", ...flags, file], options);
  } finally {
    rmSync(file, { force: true });
  }
}
