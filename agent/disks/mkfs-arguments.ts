/** Chooses the arguments of mkfs, so that all its versions make a file system that every host can mount. */

import type { FileSystem } from "../../proto/contract/volumes.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { DISK_FORMATS } from "./disk-formats.ts";

/**
 * Features that later versions of mkfs.xfs turn on and that earlier kernels refuse, each with the first version that has
 * the option. One before that refuses the option.
 */
const LATER_FEATURES = [
  { since: 610, off: ["-i", "exchange=0"] },
  { since: 610, off: ["-n", "parent=0"] },
  { since: 613, off: ["-m", "metadir=0"] },
];

/** Returns those that come before the file. */
export async function mkfsArguments(fileSystem: FileSystem, sectorBytes: number): Promise<readonly string[]> {
  const { make } = DISK_FORMATS[fileSystem];
  if (fileSystem !== "xfs") return make;
  const [, major = 0, minor = 0] = /(\d+)\.(\d+)/.exec((await mustRun("mkfs.xfs", ["-V"])).stdout) ?? [];
  const known = LATER_FEATURES.filter(({ since }) => since <= 100 * Number(major) + Number(minor));
  return [...make, "-s", `size=${sectorBytes}`, ...known.flatMap(({ off }) => off)];
}
