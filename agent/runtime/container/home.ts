/** Sets HOME as runc would. runc itself reads /etc/passwd without a limit, whatever the image has put there (CVE-2026-135844). */

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { readThroughMounts } from "./bound-files.ts";
import type { ContainerPaths } from "./paths.ts";
import { LONGEST_TABLE_BYTES } from "./rootfs.ts";

/** Returns the home folder of the first user with this id, or "/". */
export function homeOf(spec: ContainerSpec, paths: ContainerPaths, uid: number): string {
  const table = readThroughMounts(spec, paths, "/etc/passwd", LONGEST_TABLE_BYTES)?.toString("utf8") ?? "";
  const rows = table.split("\n").map((line) => line.trim().split(":"));
  const home = rows.find((fields) => fields[2] === String(uid))?.[5] ?? "";
  return home === "" || home.includes("\0") ? "/" : home;
}
