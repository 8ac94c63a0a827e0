/** Makes the parent dump that CRIU wants to see before it dumps only changed pages. */

import { mkdirSync, writeFileSync } from "node:fs";

import { messageOf } from "./edited-message.ts";
import { words } from "./image-entries.ts";

/** Magic number of an inventory. Unlike other dump files, an inventory begins with this one number alone. */
const INVENTORY_MAGIC = 0x58313116;
/** Format of CRIU's files since version 1.6. */
export const IMAGE_VERSION = 2;
/** Name of the parent's folder inside a dump's folder. CRIU resolves it relative to that. */
export const PARENT_FOLDER = "sent-before";

/**
 * Writes a parent dump that consists of an inventory only, since CRIU reads nothing else of it. CRIU takes
 * from it when the parent was made, and dumps a process that was started later in full. The agent sends the memory
 * of every process, however young, so that time lies in the future.
 */
export function makeParentImage(imagesDir: string): void {
  // inventory_entry: 1 img_version, 8 dump_uptime in microseconds (CRIU's images/inventory.proto).
  const entry = messageOf({ 1: IMAGE_VERSION, 8: Number.MAX_SAFE_INTEGER });
  const head = words(INVENTORY_MAGIC, entry.byteLength);
  mkdirSync(`${imagesDir}/${PARENT_FOLDER}`, { mode: 0o700 });
  writeFileSync(`${imagesDir}/${PARENT_FOLDER}/inventory.img`, Buffer.concat([head, entry]), { mode: 0o600 });
}
