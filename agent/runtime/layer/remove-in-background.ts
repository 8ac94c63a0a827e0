/** Removes trees of any size in a separate process. */

import { inBackground } from "../../../shared/programs/background.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { refuseMounted } from "./remove.ts";

/** Time limit of a removal. A slow disk removes some hundred thousand files per minute. */
const TIMEOUT_MS = 6 * 3_600_000;

/**
 * Removes a tree like removeUnlessMounted, but in a separate process of low priority. Use it for trees of any size.
 * @param path absolute and free of symbolic links
 */
export async function removeInBackground(path: string): Promise<void> {
  await refuseMounted(Buffer.from(path));
  const remove = inBackground("rm", ["-rf", "--one-file-system", "--", path]);
  await mustRun(...remove, { timeoutMs: TIMEOUT_MS });
}
