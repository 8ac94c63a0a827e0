/** Lets the units of Debian's packages start in a system container. */

import { chownSync, mkdirSync, writeFileSync } from "node:fs";

import { folderInside } from "../../native/read-inside.ts";

/** systemd skips most namespaces that it is not allowed to create, but PrivateUsers makes the unit fail. */
const DROP_IN = `# Godwit writes this at each start: a system container cannot make user namespaces.
[Service]
PrivateUsers=no
`;
/** Avoids /run/systemd/system, because scripts take that folder as proof that systemd is running. */
const FOLDERS = ["systemd", "systemd/system.control", "systemd/system.control/service.d"];

/**
 * @param rootfs the mounted root file system of a container that does not run yet
 * @param run the host's folder of its /run, which is still empty
 */
export function prepareSystemd(rootfs: string, run: string, rootId: number): void {
  using units = folderInside(rootfs, "/etc/systemd");
  if (units === undefined) return;
  for (const folder of FOLDERS) mkdirSync(`${run}/${folder}`);
  const file = `${FOLDERS.at(-1)}/zz-godwit.conf`;
  writeFileSync(`${run}/${file}`, DROP_IN);
  for (const path of [...FOLDERS, file]) chownSync(`${run}/${path}`, rootId, rootId);
}
