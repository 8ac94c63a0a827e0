/** Fills in the Debian package's control file and maintainer scripts. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), "utf8");

/** Returns a file of the folder `debian` with its `@NAME@`s replaced. */
export function debianFile(name: string, values: Readonly<Record<string, string | undefined>>): string {
  // preinst runs before the package's files are there, so it includes the code that it needs.
  const all: typeof values = { ...values, NATS_RELEASES: read("../nats/releases.sh") };
  return read(`debian/${name}`).replace(/@(\w+)@/g, (_, key: string) => all[key] ?? "");
}
