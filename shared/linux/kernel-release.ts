/** Tells the running kernel's version, for behaviour that cannot be tried out. */

import { release } from "node:os";

export function isLinuxFrom(major: number, minor: number): boolean {
  const [ownMajor = 0, ownMinor = 0] = release().split(".").map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}
