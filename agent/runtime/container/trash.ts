/** Deletes the folders of containers. With many files that takes longer than copying them, and no move should wait for it. */

import { randomUUID } from "node:crypto";
import { mkdirSync, renameSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { listFolder } from "../../../shared/linux/proc.ts";
import { unmountAndRemove, unmountBelow } from "../../native/remove-tree.ts";

/** Most folders are gone within this time, so their room is free when the container is. */
const PATIENCE_MS = 200;

type Warner = Pick<Logger, "warn">;

const trashOf = (dataDir: string): string => `${dataDir}/trash`;

const remove = (path: string, logger: Warner): Promise<void> =>
  unmountAndRemove(path).catch((err: unknown) =>
    logger.warn({ err, path }, "could not delete a container's files; the agent's next start tries again"),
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

/** Deletes what an earlier agent has left. It never rejects. */
export async function emptyTrash(dataDir: string, logger: Warner): Promise<void> {
  for (const name of listFolder(trashOf(dataDir))) await remove(`${trashOf(dataDir)}/${name}`, logger);
}
