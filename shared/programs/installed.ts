/** Finds installed programs. */

import { realpathSync, statSync } from "node:fs";
import { join } from "node:path";

import { GodwitError } from "../error.ts";

/** Folder in which setup.sh installs Godwit's own C code, and programs that the distribution has only in too old a version. */
export const toolsFolder = (): string => `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/tools`;

/** Returns undefined when no folder of `path` has such a program. A name with a slash is returned as it is. */
export function lookUp(name: string, path: string): string | undefined {
  if (name.includes("/")) return name;
  for (const folder of path.split(":")) {
    const candidate = join(folder, name);
    const stat = folder === "" ? undefined : statSync(candidate, { throwIfNoEntry: false });
    if (stat?.isFile() === true && (stat.mode & 0o111) !== 0) return candidate;
  }
  return undefined;
}

/** Finds a program of agent/c/build.sh; undefined if setup.sh has not built it. */
export const findOwnProgram = (
  name:
    | "bind"
    | "confine"
    | "crowd"
    | "fence"
    | "relay"
    | "segments"
    | "sockets"
    | "trees"
    | "trial"
    | "unshare"
    | "xsave",
): string | undefined => lookUp(`godwit-${name}`, `${toolsFolder()}/bin`);

/**
 * Finds a program of this host. The private copy comes first: it is installed only when the host's own is not
 * good enough. Its path names the folder of its version and not the link to it, so that an agent keeps the
 * version it started with when setup.sh installs a newer one.
 *
 * @throws unavailable if the program is not installed
 */
export function findProgram(name: string): string {
  const own = lookUp(name, `${toolsFolder()}/bin`);
  if (own !== undefined) return realpathSync(own);
  const found = lookUp(name, `${process.env["PATH"] ?? "/usr/bin:/bin"}:/usr/sbin:/sbin`);
  if (found !== undefined) return found;
  throw new GodwitError("unavailable", `${name} is not installed; run deploy/setup.sh`);
}
