/** Finds the cgroup hierarchies of this host in the kernel's lists of mounts and cgroups. Pure. */

import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";

export type CgroupMode = "v1" | "hybrid" | "v2";

export interface CgroupLayout {
  readonly mode: CgroupMode;
  /** The agent's own cgroup folder by controller. "" is the v2 hierarchy, which has no controllers in mode hybrid. */
  readonly own: ReadonlyMap<string, string>;
}

/**
 * Returns the cgroup of a process by controller; that of the unified hierarchy is under "".
 * @param membership text of /proc/PID/cgroup
 */
export function cgroupPaths(membership: string): Map<string, string> {
  const paths = new Map<string, string>();
  for (const line of membership.split("\n")) {
    const [, controllers, path] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (controllers === undefined || path === undefined) continue;
    for (const controller of controllers.split(",")) paths.set(controller, path);
  }
  return paths;
}

/**
 * Finds the agent's own cgroup in each hierarchy.
 * @param mountinfo text of /proc/self/mountinfo
 * @param membership text of /proc/self/cgroup
 */
export function parseCgroupMounts(mountinfo: string, membership: string): CgroupLayout {
  const paths = cgroupPaths(membership);
  const own = new Map<string, string>();
  let unified: string | undefined;
  for (const { fileSystem, mountPoint, options, root } of parseMountinfo(mountinfo)) {
    if (fileSystem === "cgroup2") unified ??= below(mountPoint, root, paths.get("") ?? "/");
    if (fileSystem !== "cgroup") continue;
    for (const option of options.split(",")) {
      const path = paths.get(option);
      if (path !== undefined && !own.has(option)) own.set(option, below(mountPoint, root, path));
    }
  }
  if (own.size === 0) return { mode: "v2", own: new Map([["", unified ?? "/sys/fs/cgroup"]]) };
  if (unified === undefined) return { mode: "v1", own };
  // The v2 hierarchy has no controllers here, but runc creates a cgroup in it as in the v1 hierarchies.
  own.set("", unified);
  return { mode: "hybrid", own };
}

/** The systemd unit that keeps a cgroup for a host's containers; see deploy/systemd. */
const CONTAINERS_UNIT = "godwit-containers.service";
/** Top of the hierarchy. A machine's root cgroup may hold processes and still give controllers to its children. */
const ROOT = "/sys/fs/cgroup";

/**
 * Returns the places where the containers' cgroup can be on v2, the preferred one first.
 *
 * It cannot be inside the agent's own cgroup, because the kernel gives controllers only to the children of a
 * cgroup that holds no processes itself. The preferred place is a cgroup beside the agent's that a systemd
 * unit keeps for the containers. (Inside the agent's own unit, it would keep systemd 252 from starting the
 * agent again.) The other place is the parent of the agent's cgroup, if that belongs to us, as it does with
 * `godwit dev`. `parent` is undefined when it would be one of systemd's own slices.
 *
 * @param own the agent's own cgroup folder
 */
export function v2ContainersParents(own: string): {
  readonly unit: string;
  readonly parent: string | undefined;
} {
  const parent = own === ROOT ? ROOT : own.slice(0, own.lastIndexOf("/"));
  const managed = /\.(service|scope)$/.test(own);
  return { unit: `${parent}/${CONTAINERS_UNIT}`, parent: managed ? undefined : parent };
}

/** Returns the folder of cgroup `path` in a mount that shows the hierarchy from `root` on. */
function below(mountPoint: string, root: string, path: string): string {
  const inside =
    root === "/" ? path : path === root ? "/" : path.startsWith(`${root}/`) ? path.slice(root.length) : path;
  return inside === "/" ? mountPoint : `${mountPoint}${inside}`;
}
