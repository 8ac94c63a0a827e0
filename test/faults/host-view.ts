/** Inspects one container on a host from outside the host. */

import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";

import { IS_ISOLATED, type TestCluster } from "../e2e/cluster.ts";

/** Files that a running container has in its two folders when nothing of a move is left. */
const STATE_ENTRIES = new Set([
  "record.json",
  "record.json.synced",
  "output-pipes.json",
  "open-requests.json",
  "boot-id",
  "bundle",
  "cgroups",
  "root",
  "dev",
  "shm",
  "log",
]);
const DATA_ENTRIES = new Set(["upper", "work"]);
/**
 * Matches programs that run for one move only. CRIU changes its process name, so this looks at the path of
 * the program.
 */
const MOVERS = /\/(criu|runc|godwit-segments)(-[\w.]+)?$/;
export const PAGER_PROGRAM = "pager/main.ts";

export interface Process {
  readonly pid: number;
  readonly command: string;
}

/** Returns the processes of the host itself, without those in containers. */
export function hostProcesses(cluster: TestCluster, node: string): Process[] {
  const [folder = ""] = cluster.dev.node(node).cgroupDirs;
  return [folder, join(folder, "host")].flatMap((group) =>
    readText(join(group, "cgroup.procs"))
      .split("\n")
      .filter(Boolean)
      .map((pid) => ({ pid: Number(pid), command: readText(`/proc/${pid}/cmdline`) })),
  );
}

/** Returns the CRIU, runc and pager processes that work for a move on this host, in any cgroup. */
export function movers(cluster: TestCluster, node: string, containerId: string): Process[] {
  const inside = cluster
    .processesOn(node, containerId)
    .map((pid) => ({ pid, command: readText(`/proc/${pid}/cmdline`) }));
  return [...hostProcesses(cluster, node), ...inside].filter(
    ({ pid, command }) => MOVERS.test(programOf(pid)) || command.includes(PAGER_PROGRAM),
  );
}

/** An isolated container has these mounts too. */
const OF_ISOLATION =
  /\/(layers\/(\d+|top)|(stored|user)-namespace|godwit-guests\/\w+\/(root|dev|shm|cgroups|boot-id|volume-0))$/;

/** Describes everything on the host that should not be there once the cluster has settled. */
export function leftovers(
  cluster: TestCluster,
  node: string,
  containerId: string,
  isHome: boolean,
  hasVolume = false,
): string[] {
  const volumes = hasVolume ? ["volume-0"] : [];
  const { stateDir, dataDir, cgroupDirs, shimPid } = cluster.dev.node(node);
  const found: string[] = [];
  const state = `${stateDir}/containers/${containerId}`;
  const data = `${dataDir}/containers/${containerId}`;
  if (isHome) {
    for (const [folder, expected] of [
      [
        state,
        new Set([
          ...STATE_ENTRIES,
          ...volumes,
          ...(IS_ISOLATED ? ["layers", "stored-namespace", "user-namespace"] : []),
        ]),
      ],
      [data, DATA_ENTRIES],
    ] as const)
      for (const entry of list(folder)) if (!expected.has(entry)) found.push(`${folder}/${entry}`);
  } else
    for (const folder of [state, data, `${stateDir}/runc/${containerId}`])
      if (exists(folder)) found.push(folder);

  const mounts = readText(`/proc/${shimPid()}/mountinfo`)
    .split("\n")
    .map((line) => line.split(" ")[4] ?? "")
    .filter((path) => path.includes(containerId));
  const kept = isHome
    ? [
        ...["root", "dev", "shm", ...volumes].map((name) => `${state}/${name}`),
        `/run/netns/gwc-${containerId}`,
      ]
    : [];
  for (const path of mounts)
    if (!kept.includes(path) && !(isHome && IS_ISOLATED && OF_ISOLATION.test(path)))
      found.push(`mount ${path}`);
  const doubled = mounts.filter((path, index) => mounts.indexOf(path) !== index);
  for (const path of doubled) found.push(`a second mount at ${path}`);

  if (!isHome) {
    if (exists(`/proc/${shimPid()}/root/run/netns/gwc-${containerId}`))
      found.push(`netns gwc-${containerId}`);
    const link = `gv${containerId.slice(0, 12)}`;
    if (readText(`/proc/${shimPid()}/net/dev`).includes(`${link}:`)) found.push(`network interface ${link}`);
    for (const folder of cgroupDirs)
      if (exists(`${folder}/godwit/${containerId}`)) found.push(`cgroup ${folder}/godwit/${containerId}`);
  }
  for (const { pid, command } of movers(cluster, node, containerId))
    found.push(`process ${pid} ${command.replaceAll("\0", " ").slice(0, 120)}`);
  return found.map((what) => `${node}: ${what}`);
}

/** Counts the context switches of the container's tasks. The number rises only while they run. */
export function switches(cluster: TestCluster, node: string, containerId: string): number {
  let sum = 0;
  for (const pid of cluster.processesOn(node, containerId)) {
    // A target's placeholder and its waiting CRIU are no part of the container, and may be removed at any moment.
    if (/^(runc:|criu)/.test(readText(`/proc/${pid}/comm`))) continue;
    for (const task of list(`/proc/${pid}/task`)) {
      const status = readText(`/proc/${pid}/task/${task}/status`);
      for (const match of status.matchAll(/ctxt_switches:\s+(\d+)/g)) sum += Number(match[1]);
    }
  }
  return sum;
}

function programOf(pid: number): string {
  try {
    return readlinkSync(`/proc/${pid}/exe`);
  } catch {
    return ""; // the process has ended
  }
}

const exists = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) !== undefined;

function list(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return []; // the folder is gone, so it contains nothing
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // the file is gone
  }
}
