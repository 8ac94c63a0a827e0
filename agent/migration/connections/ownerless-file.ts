/** Stores the connections that belong to no process in the folder of a dump, with which they reach the target. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import { type OwnerlessConnection, OwnerlessConnections } from "../../../proto/gen/godwit/v1/connection.ts";
import { readMessages } from "../../criu/dump-files/image-entries.ts";

export const OWNERLESS_FILE = "godwit-connections.img";

const pathIn = (imagesDir: string): string => `${imagesDir}/${OWNERLESS_FILE}`;

export function writeOwnerless(imagesDir: string, connections: OwnerlessConnection[]): void {
  if (connections.length > 0)
    writeFileSync(pathIn(imagesDir), OwnerlessConnections.encode({ connections }).finish(), { mode: 0o600 });
}

/** The file is untrusted. It can only name addresses of the container, because each connection is bound to its own. */
export function readOwnerless(imagesDir: string): OwnerlessConnection[] {
  if (!existsSync(pathIn(imagesDir))) return [];
  const bytes = readFileSync(pathIn(imagesDir));
  return readMessages(() => OwnerlessConnections.decode(bytes).connections);
}

export const removeOwnerless = (imagesDir: string): void => rmSync(pathIn(imagesDir), { force: true });
