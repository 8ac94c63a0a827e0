/** Deletes folders in the background. With many files that is slower than copying them, and must not delay a move or start. */

import { randomUUID } from "node:crypto";
import { mkdirSync, renameSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { listFolder } from "../../shared/linux/proc.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";

/** How long to wait for a deletion. Most finish in this time, so a removed container's space is usually free at once. */
const PATIENCE_MS = 200;

type Warner = Pick<Logger, "warn">;

const trashOf = (dataDir: string): string => `${dataDir}/trash`;

const remove = (path: string, logger: Warner, isUrgent = true): Promise<void> =>
  unmountAndRemove(path, { isAbandoned: true, isUrgent }).catch((err: unknown) =>
    logger.warn({ err, path }, "could not delete unused files; the agent's next start tries again"),
  );

/** Resolves when the folder is gone from its place. */
export async function throwAway(folder: string, dataDir: string, logger: Warner): Promise<void> {
  await unmountBelow(folder);
  const path = `${trashOf(dataDir)}/${randomUUID()}`;
  try {
    mkdirSync(trashOf(dataDir), { recursive: true, mode: 0o700 });
    renameSync(folder, path);
  } catch {
    // The folder may be missing, or the disk too full for a new name.
    return await unmountAndRemove(folder);
  }
  await Promise.race([remove(path, logger), delay(PATIENCE_MS)]);
}

/** Deletes the entries with this prefix that an earlier agent has left. It lists them at once, and never rejects. */
export async function removeLeftovers(folder: string, prefix: string, logger: Warner): Promise<void> {
  for (const name of listFolder(folder))
    if (name.startsWith(prefix)) await remove(`${folder}/${name}`, logger, false);
}

export const emptyTrash = (dataDir: string, logger: Warner): Promise<void> =>
  removeLeftovers(trashOf(dataDir), "", logger);
