/** Installs a Debian package of Godwit on this machine. */

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream, createWriteStream, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { GodwitError } from "../../shared/error.ts";
import { findProgram } from "../../shared/programs/installed.ts";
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

/** Returns the versions of the tools that a package brings, such as "4.2.1" for "criu". */
export async function toolsIn(file: string): Promise<ReadonlyMap<string, string>> {
  const listing = spawn("dpkg-deb", ["--contents", file], {
    stdio: ["ignore", "pipe", "ignore"],
    timeout: 300_000,
  });
  const [names, [code]] = await Promise.all([text(listing.stdout), once(listing, "close")]);
  if (code !== 0) throw new GodwitError("corrupt", `${file} is damaged: dpkg-deb cannot list its files`);
  // The folders have the names that deploy/private-tools.sh gives them, in the packages of all releases.
  const folders = names.matchAll(/\/opt\/godwit\/tools\/versions\/([a-z-]+)-(\d+(?:\.\d+)*)[^/\n]*\/$/gm);
  return new Map(folders.map(([, name = "", version = ""]) => [name, version]));
}

/** Returns the version of the nats-server that is installed on this machine, if there is one. */
export async function installedNats(): Promise<string | undefined> {
  const said = await Promise.try(() => runCommand(findProgram("nats-server"), ["--version"])).catch(
    () => undefined,
  );
  return /v(\d\S*)/.exec(said?.stdout ?? "")?.[1];
}

/** Returns why one version of nats-server may not take over the data of another; undefined if it may. */
export async function natsStepFault(from: string, to: string): Promise<string | undefined> {
  const rule = join(import.meta.dirname, "../../deploy/nats/releases.sh");
  const { stdout } = await mustRun("sh", ["-c", '. "$0" && nats_step_fault "$1" "$2"', rule, from, to]);
  return stdout.trim() || undefined;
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
