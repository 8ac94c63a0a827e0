/** Stores ownerless connections and unread datagrams in the folder of a dump, with which they reach the target. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import { Carried } from "../../../proto/gen/godwit/v1/connection.ts";
import { readMessages } from "../../criu/dump-files/image-entries.ts";

export const CARRIED_FILE = "godwit-connections.img";

const pathIn = (imagesDir: string): string => `${imagesDir}/${CARRIED_FILE}`;

/** Each call appends, because encoded messages that follow each other read as one. */
export function addCarried(imagesDir: string, { connections = [], datagrams = [] }: Partial<Carried>): void {
  if (connections.length + datagrams.length > 0)
    writeFileSync(pathIn(imagesDir), Carried.encode({ connections, datagrams }).finish(), {
      flag: "a",
      mode: 0o600,
    });
}

/** The content is untrusted. */
export function readCarried(imagesDir: string): Carried {
  const bytes = existsSync(pathIn(imagesDir)) ? readFileSync(pathIn(imagesDir)) : Buffer.alloc(0);
  return readMessages(() => Carried.decode(bytes));
}

export const removeCarried = (imagesDir: string): void => rmSync(pathIn(imagesDir), { force: true });
