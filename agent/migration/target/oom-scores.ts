/** Keeps a restored container from evading the OOM killer. */

import { writeFileSync } from "node:fs";

import { ORDINARY_OOM_SCORE } from "../../runtime/container/bundle.ts";
import { readText } from "../../../shared/linux/proc.ts";

/**
 * Raises the processes' OOM scores to the usual one of containers. CRIU restores the score that the source
 * allowed, and with a low one the kernel would kill the host's own services before this container.
 */
export function raiseOomScores(pids: Iterable<number>, proc = "/proc"): void {
  for (const pid of pids) {
    const file = `${proc}/${pid}/oom_score_adj`;
    if (Number(readText(file)) >= ORDINARY_OOM_SCORE) continue;
    try {
      writeFileSync(file, String(ORDINARY_OOM_SCORE));
    } catch (error) {
      // The process has exited. Even as a zombie it has no memory.
      if (!["ENOENT", "ESRCH", "EINVAL"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }
}
