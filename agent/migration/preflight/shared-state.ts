/**
 * Finds state that the kernel keeps for several containers at once, because they have reached it through a shared
 * volume. CRIU dumps each container on its own, and would give each a copy. Files, their locks and their mappings need
 * no such care: the restored containers find them in the one volume again.
 */

import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Blocker, ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { namesIn, readLink } from "../../../shared/linux/proc.ts";
import { statOf } from "../../native/cached-status.ts";
import type { Gathering } from "../../volumes/gathering.ts";
import { linksOf } from "../../volumes/other-names.ts";
import { listLocal } from "./sockets.ts";
import { blocker } from "./unsupported.ts";

const DELETED = " (deleted)";
const ADVICE = "move it cold, or once that is closed";

/** @param pids all processes of the container, those of exec sessions included */
export async function connectionBlocker(
  initPid: number,
  pids: readonly number[],
): Promise<Blocker | undefined> {
  const connected = listLocal(initPid).filter(({ peer, waiting }) => peer !== 0 || waiting.length > 0);
  if (connected.length === 0) return undefined;
  const [held, turn] = [new Set<string>(), fairTurns()];
  for (const pid of pids)
    for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
      held.add(readLink(`/proc/${pid}/fd/${descriptor}`));
      await turn();
    }
  const isOwn = (inode: number): boolean => inode === 0 || held.has(`socket:[${inode}]`);
  return connected.some(({ inode, peer, waiting }) => isOwn(inode) && ![peer, ...waiting].every(isOwn))
    ? blocker(
        "shared-socket",
        "it is connected to another container through a unix socket",
        `${ADVICE}; TCP connections move live`,
        true,
      )
    : undefined;
}

/** Call this for each frozen container of a group. Throws if a live move would part it from another one. */
export async function refuseSharedState(
  gathering: Gathering,
  { name, volumes }: ContainerSpec,
  initPid: number,
  pids: readonly number[],
): Promise<void> {
  const connection = await connectionBlocker(initPid, pids);
  if (connection !== undefined) throw new GodwitError("refused", connection.reason);
  const folders = volumes.filter(({ shared }) => shared).map(({ path }) => `${path}/`);
  const turn = fairTurns();
  for (const pid of pids)
    for (const [place, link] of linksOf(pid)) {
      await turn();
      const file = folders.some((folder) => link.startsWith(folder)) ? statOf(place) : undefined;
      const isRemoved = link.endsWith(DELETED) && file?.nlink === 0;
      if (file === undefined || (file.kind !== "fifo" && !isRemoved)) continue;
      const other = gathering.hold(name, `${file.dev} ${file.ino}`);
      const what = isRemoved
        ? `the removed file ${link.slice(0, -DELETED.length)}`
        : `the named pipe ${link}`;
      if (other !== undefined)
        throw new GodwitError("refused", `${name} and ${other} both have ${what} open; ${ADVICE}`);
    }
}
