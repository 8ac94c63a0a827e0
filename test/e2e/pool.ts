/**
 * Hands clusters on from one test file to the next, because a start with its images costs a quarter of a minute of CPU
 * time. A file has its cluster to itself while it runs, so it may drain hosts and count containers.
 *
 * The files run in several processes. A cluster that waits for the next one is a file in the pool's folder, and belongs
 * to whoever deletes that.
 */

import { existsSync, readdirSync, unlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

import type { ClusterUser } from "./cluster-user.ts";
import { imagePath } from "./image-path.ts";
import { DATA_FOLDER, poolFolder, runnerPid } from "./leftovers.ts";

/** A cluster that waits takes a tenth of a core. */
const MAX_WAITING = 2;

/** Returns the data folder of a cluster that nobody else will get, if one waits. */
export function takeFromPool(): string | undefined {
  for (const name of readdirSync(poolFolder(runnerPid())))
    try {
      unlinkSync(join(poolFolder(runnerPid()), name));
      return join(DATA_FOLDER, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  return undefined;
}

export const poolHasRoom = (): boolean => readdirSync(poolFolder(runnerPid())).length < MAX_WAITING;

export const putIntoPool = (dataDir: string): void =>
  writeFileSync(join(poolFolder(runnerPid()), basename(dataDir)), "");

/** Each kind of thing with the command that removes it, users before what they use. */
const THINGS = [
  ["job ls", "job rm"],
  ["service ls", "service rm"],
  ["ps --all", "rm -f"],
  ["volume ls", "volume rm --now"],
  ["kept ls", "kept rm --now"],
  ["network ls", "network rm"],
  ["secret ls", "secret rm"],
  ["config ls", "config rm"],
] as const;

async function namesIn(cluster: ClusterUser, list: string): Promise<string[]> {
  const rows = await cluster.json<{ name?: string; id: string }[]>(...list.split(" "));
  return rows.map(({ id, name }) => name ?? id);
}

/** Removes what most tests leave behind. The images that set-up has built stay, unpacked on their hosts. */
export async function tidy(cluster: ClusterUser): Promise<void> {
  // Some things go with others, so a removal may fail. `portraitOf` shows whether anything has stayed.
  for (const [list, remove] of THINGS)
    for (const name of await namesIn(cluster, list)) await cluster.cli([...remove.split(" "), name]);
  for (const name of await ownImages(cluster)) await cluster.cli(["image", "rm", name]);
  for (const { name, schedulable } of await cluster.nodes())
    if (!schedulable) await cluster.must("node", "uncordon", name);
}

const ownImages = async (cluster: ClusterUser): Promise<string[]> =>
  (await namesIn(cluster, "image ls")).filter((name) => !existsSync(imagePath(name)));

const OTHER_LISTS = ["app ls", "project ls", "limits ls"];
const SWITCHES = ["placement", "failover", "verify-moves", "direct-moves"];

/** Returns all that the next file could stumble over, apart from the history of moves and events. */
export async function portraitOf(cluster: ClusterUser): Promise<Record<string, string>> {
  const nodes = (await cluster.nodes()).map(({ labels, state, zone }) => ({ labels, state, zone }));
  const portrait: Record<string, string> = {
    nodes: JSON.stringify(nodes),
    images: (await ownImages(cluster)).join(),
  };
  for (const list of [...THINGS.map(([one]) => one), ...OTHER_LISTS, ...SWITCHES])
    portrait[list] = await cluster.must(...list.split(" "));
  return portrait;
}
