/**
 * The cgroups that a system container makes below its own, in the v2 hierarchy. Its init uses them to keep track
 * of services. They get no controllers, so they are the same on hosts with either version of cgroups. CRIU
 * leaves all cgroups alone, so the agent carries them to the next host.
 */

import { chownSync, mkdirSync, readdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { innerId } from "../../../shared/linux/proc.ts";
import type { IdRange } from "../../model/user-ids.ts";

/** Name of the file with the cgroups. It travels with CRIU's dump files. */
export const CGROUPS_FILE = "godwit-cgroups.json";
/** These bound the work of a move. */
const MAX_CGROUPS = 1_024;
const MAX_LEVELS = 12;

interface GuestCgroup {
  /** Path below the container's cgroup, such as "system.slice/cron.service". */
  readonly path: string;
  /** The owner, by the host's ids. */
  readonly uid: number;
  readonly gid: number;
  /** The pids of its processes, in the container's pid namespace. */
  readonly pids: readonly number[];
}

/** Lets a container's root user make cgroups below `folder`. The limits in the folder itself stay the host's. */
export function delegateCgroup(folder: string, rootId: number): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/cgroup.max.descendants`, String(MAX_CGROUPS));
  writeFileSync(`${folder}/cgroup.max.depth`, String(MAX_LEVELS));
  for (const name of [".", "cgroup.procs", "cgroup.threads"]) chownSync(`${folder}/${name}`, rootId, rootId);
}

/** Lists the cgroups below `folder`, parents first. */
const pathsBelow = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => [name, ...pathsBelow(`${folder}/${name}`).map((path) => `${name}/${path}`)]);

/** Adds the cgroups of a frozen container to its dump. */
export function saveCgroups(folder: string, imagesDir: string): void {
  const cgroups = pathsBelow(folder).map((path): GuestCgroup => {
    const { gid, uid } = statSync(`${folder}/${path}`);
    const pids = readFileSync(`${folder}/${path}/cgroup.procs`, "utf8")
      .split("\n")
      .filter(Boolean)
      .map(Number);
    return { path, uid, gid, pids: pids.map((pid) => innerId(pid, pid)) };
  });
  writeFileSync(`${imagesDir}/${CGROUPS_FILE}`, JSON.stringify(cgroups), { mode: 0o600 });
}

function isCgroup(value: unknown, { count, root }: IdRange): value is GuestCgroup {
  const isGuestId = (id: unknown): boolean =>
    Number.isInteger(id) && Number(id) >= root && Number(id) < root + count;
  const { gid, path, pids, uid } = (value ?? {}) as Record<string, unknown>;
  const isBelow = typeof path === "string" && path.split("/").every((name) => !/^\.{0,2}$/.test(name));
  return isBelow && isGuestId(uid) && isGuestId(gid) && Array.isArray(pids) && pids.every(Number.isInteger);
}

/** Moves the restored processes into their cgroups. */
export type EnterCgroups = (pids: readonly number[]) => Promise<void>;

/**
 * Makes the cgroups that a dump from another host lists. That must be done before CRIU restores mounts, because
 * systemd mounts files of its units' cgroups. CRIU gets its answers meanwhile.
 *
 * @throws GodwitError `refused` when the list names anything that is not the container's own
 */
export async function restoreCgroups(folder: string, imagesDir: string, ids: IdRange): Promise<EnterCgroups> {
  const cgroups: unknown = JSON.parse(readFileSync(`${imagesDir}/${CGROUPS_FILE}`, "utf8"));
  if (!Array.isArray(cgroups) || cgroups.length > MAX_CGROUPS || !cgroups.every((one) => isCgroup(one, ids)))
    throw new GodwitError("refused", "this host rejects the dump: its list of cgroups is invalid");
  // An earlier attempt to restore it may have left some.
  for (const path of pathsBelow(folder).toReversed()) rmdirSync(`${folder}/${path}`);
  for (const { gid, path, uid } of cgroups) {
    await setImmediate();
    mkdirSync(`${folder}/${path}`);
    for (const name of [".", ...readdirSync(`${folder}/${path}`)])
      chownSync(`${folder}/${path}/${name}`, uid, gid);
  }
  const pathOf = new Map(cgroups.flatMap(({ path, pids }) => pids.map((pid) => [pid, path] as const)));
  return async (pids) => {
    const moves = pids.flatMap((pid) => {
      const path = pathOf.get(innerId(pid, pid));
      return path === undefined ? [] : [[`${folder}/${path}/cgroup.procs`, String(pid)] as const];
    });
    // The first write waits for an RCU grace period, some 15 ms. Writes that follow immediately do not.
    if (moves[0] !== undefined) await writeFile(...moves[0]);
    for (const move of moves.slice(1)) writeFileSync(...move);
  };
}
