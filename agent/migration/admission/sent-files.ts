/** Decides which files another host may send as a part of a dump. */

import { ARCHIVE } from "../../criu/dump-files/archive.ts";
import { CGROUPS_FILE } from "../../runtime/container/delegation.ts";
import { FLOWS_FILE } from "../../runtime/network/moving-flows.ts";
import { CARRIED_FILE } from "../connections/carried-file.ts";
import { CROWD_FILES } from "../crowd/crowd-note.ts";
import { isImageFile } from "./image.ts";
import { refuse } from "../refusal.ts";

/**
 * Files written by the other host's agent: settings of processes and of sockets, connections that belong to no
 * process, tracked connections, the cgroups of a system container, and the crowd.
 */
const NOTES = new Set([
  "godwit-settings.json",
  "godwit-sockets.img",
  CARRIED_FILE,
  FLOWS_FILE,
  CGROUPS_FILE,
  ...CROWD_FILES,
]);
/**
 * Files that are not needed here: the cgroups of the other host, which CRIU is told to leave alone, what
 * CRIU needs only for a dump, and the list of lost connections in a dump of 0.4.
 */
const OF_NO_USE = new Set(["cgroup.img", "irmap-cache", "stats-dump", "godwit-cut-off.json"]);
/** CRIU's own lists of tracked connections, which it cannot restore with their translations. FLOWS_FILE has those. */
const CRIU_FLOWS = /^netns-(ct|exp)-\d+\.img$/;
/** The content of a tmpfs that a system container has mounted. CRIU unpacks it as that container's root user. */
export const isTmpfsArchive = (name: string): boolean => /^tmpfs-dev-\d+\.tar\.gz\.img$/.test(name);

/**
 * Returns whether a file that another host sends belongs to the dump. False means that it is not needed here.
 *
 * @throws GodwitError `refused` when no container's dump has such a file. This host itself writes others next to it.
 */
export function belongsToImage(name: string): boolean {
  if (OF_NO_USE.has(name) || CRIU_FLOWS.test(name)) return false;
  return (
    isImageFile(name) ||
    name === ARCHIVE ||
    NOTES.has(name) ||
    isTmpfsArchive(name) ||
    refuse(`unexpected file '${name}'`)
  );
}
