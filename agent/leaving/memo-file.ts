/** Keeps the memo of a host that goes down in the agent's state folder. */

import { readFileSync, rmSync } from "node:fs";

import type { Logger } from "pino";

import { replaceFileSync } from "../../shared/files/replace-file.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import type { LeavingMemo, LeavingSurroundings } from "./host-leaving.ts";

export function memoFile(stateDir: string, logger: Pick<Logger, "warn">): LeavingSurroundings["memo"] {
  const path = `${stateDir}/leaving.json`;
  return {
    read() {
      return orUndefined(() => JSON.parse(readFileSync(path, "utf8")) as LeavingMemo);
    },
    write(memo) {
      try {
        if (memo === undefined) rmSync(path, { force: true });
        else replaceFileSync(path, JSON.stringify(memo), "synced");
      } catch (error) {
        // Containers can still be moved off a full disk. Delete the memo, because a stale one is worse than none.
        logger.warn({ err: error }, "could not record that this host goes down");
        if (memo !== undefined) this.write(undefined);
      }
    },
  };
}
