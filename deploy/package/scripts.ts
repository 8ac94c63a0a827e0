/** Fills in the Debian package's control file and maintainer scripts. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), "utf8");

/** Returns a file of the folder `debian` with its `@NAME@`s replaced. */
export function debianFile(name: string, values: Readonly<Record<string, string | undefined>>): string {
  // preinst runs before the package's files are there, so it includes the code that it needs.
  const all: typeof values = { ...values, NATS_RELEASES: read("../nats/releases.sh") };
  return read(`debian/${name}`).replace(/@(\w+)@/g, (_, key: string) => all[key] ?? "");
}

/** Reads the version of a nats-server in the same way as preinst does. */
export function natsVersionOf(program: string): string {
  const script = `${read("../nats/releases.sh")}\nnats_version "$0"`;
  const version = execFileSync("sh", ["-c", script, program], { encoding: "utf8" }).trim();
  if (version === "") throw new Error(`${program} does not say its version`);
  return version;
}
