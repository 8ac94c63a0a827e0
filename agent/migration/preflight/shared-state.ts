/**
 * Finds state that the kernel keeps for several containers at once, because they have reached it through a shared
 * volume. CRIU dumps each container on its own, and would give each a copy. Files, their locks and their mappings need
 * no such care: the restored containers find them in the one volume again.
 */

import { dirname } from "node:path";

import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Blocker, ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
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

/** Call this for each frozen container of a group. Throws if a live move would split state that it shares with another. */
export async function refuseSharedState(
  gathering: Gathering,
  { name, volumes }: ContainerSpec,
  initPid: number,
  pids: readonly number[],
): Promise<void> {
  const connection = await connectionBlocker(initPid, pids);
  if (connection !== undefined) throw new GodwitError("refused", connection.reason);
  const turn = fairTurns();
  for (const pid of pids)
    for (const [place, link] of linksOf(pid)) {
      await turn();
      const mount = volumes.find(({ path, shared }) => shared && link.startsWith(`${path}/`));
      const state = mount && exclusiveState(mount, place, link);
      const other = state && gathering.hold(name, state.key);
      if (state !== undefined && other !== undefined)
        throw new GodwitError("refused", `${name} and ${other} both have ${state.what} open; ${ADVICE}`);
    }
}

/** Names an open file that can move live only if no other container has one with the same key. */
function exclusiveState(
  { name, path }: VolumeMount,
  place: string,
  link: string,
): { readonly key: string; readonly what: string } | undefined {
  const file = statOf(place);
  if (file === undefined) return undefined;
  const key = `${file.dev} ${file.ino}`;
  if (file.kind === "fifo") return { key, what: `the named pipe ${link}` };
  if (!link.endsWith(DELETED)) return undefined;
  if (file.nlink === 0) return { key, what: `the removed file ${link.slice(0, -DELETED.length)}` };
  // CRIU makes a temporary link in the folder of the removed name, and the links of two CRIUs would collide there.
  const folder = dirname(link);
  return { key: name + folder.slice(path.length), what: `a removed hard link in ${folder}` };
}
