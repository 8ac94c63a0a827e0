/**
 * Becomes a process of a cluster. It joins the cluster's cgroups and network namespace, makes the other
 * namespaces and mounts if it is to be a host, and is then replaced by the program. The pid stays the same, so
 * whoever started it knows the program's pid.
 *
 *   node services/dev/host.ts '<LaunchOrder as JSON>'
 *
 * Everything here is synchronous and on one thread, because namespaces belong to a thread.
 */

import { spawnSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmdirSync, symlinkSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { join } from "node:path";

import { type Mount, parseMountinfo } from "../../shared/linux/mountinfo.ts";
import {
  detachMount,
  enterNamespace,
  mount,
  MountFlag,
  Namespace,
  replaceProcess,
  setHostName,
  unshare,
} from "../../shared/linux/process.ts";
import { hasLxcfs, LXCFS } from "../../agent/runtime/container/lxcfs.ts";
import { GodwitError } from "../../shared/error.ts";
import { enableControllers, isPureV2, joinGroup } from "./cgroups.ts";
import type { HostOrder, LaunchOrder } from "./launch.ts";
import { enterNamespacesOf, OWN_GROUP } from "./namespaces.ts";
import { hostsDir } from "./plan.ts";
import { readRecord } from "./record.ts";

function become(order: LaunchOrder): never {
  // Node would write its compile cache at the exit, which a replaced process never reaches.
  flushCompileCache();
  for (const group of order.groups) joinGroup(group);
  // From here on, `dev down` finds this process in its groups. The record shows whether `dev
  // down` was here before.
  const record = readRecord(order.dataDir);
  if (record?.clusterId !== order.clusterId || record.state === "stopping") {
    throw new GodwitError("cancelled", `the cluster in ${order.dataDir} is being taken down`);
  }
  const { place } = order;
  if (place.kind === "inside") enterNamespacesOf(place.pid);
  else if (place.kind !== "machine") {
    const netns = openSync(place.netnsPath, "r");
    enterNamespace(netns, Namespace.network);
    closeSync(netns);
    if (place.kind === "host") becomeHost(order, place);
  }
  process.chdir("/");
  const [program, ...args] = order.argv;
  if (program === undefined) throw new GodwitError("invalid", "no program given");
  return replaceProcess(program, [program, ...args], order.environment);
}

function becomeHost(order: LaunchOrder, host: HostOrder): void {
  unshare(Namespace.mount | Namespace.uts | Namespace.cgroup);
  setHostName(host.name);
  mount("none", "/", null, MountFlag.recursive | MountFlag.private);
  forgetForeignMounts(join(hostsDir(order.dataDir), host.name));
  // CRIU keeps criu.kdat only on a tmpfs, and each host needs a /run of its own.
  mount("tmpfs", "/run", "tmpfs", MountFlag.noSuid | MountFlag.noDev, "mode=0755");
  renewSys(host);
  if (isPureV2(host.hierarchies)) {
    const own = join("/sys/fs/cgroup", OWN_GROUP);
    mkdirSync(own);
    joinGroup(own);
    enableControllers("/sys/fs/cgroup");
  }
  if (host.lxcfs === true && !hasLxcfs()) startLxcfs();
}

/** The daemon stays in the host's cgroups, and ends with them. The agent tells the cluster whether it runs. */
function startLxcfs(): void {
  const script = `lxcfs --enable-cfs ${LXCFS} & until mountpoint -q ${LXCFS}; do kill -0 $! && sleep 0.02 || exit; done`;
  const { status } = spawnSync("sh", ["-c", script], { stdio: "ignore", cwd: "/", timeout: 30_000 });
  if (status !== 0) process.stderr.write("godwit dev: this host runs without lxcfs, which did not start\n");
}

const mounts = (): Mount[] => parseMountinfo(readFileSync("/proc/self/mountinfo", "utf8"));

/**
 * Detaches the mounts of others. The new mount namespace begins as a copy, and a copied mount keeps alive what
 * it shows: network namespaces of other clusters (below /run/netns) and loop devices would outlive their own
 * removal until this host ends.
 */
function forgetForeignMounts(ownDir: string): void {
  const isBelow = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);
  const isForeign = ({ fileSystem, mountPoint, source }: Mount): boolean =>
    (mountPoint.startsWith("/run/") || fileSystem === "nsfs" || source.startsWith("/dev/loop")) &&
    mountPoint !== "/" &&
    !isBelow(ownDir, mountPoint) &&
    !isBelow("/usr", mountPoint);
  // A mount cannot be reached while another one covers its folder, so this may take several passes. Where /run is
  // shared, as with systemd, each network namespace is also mounted beneath the mount at /run/netns. A mount may also
  // disappear by itself, because a cluster that is taken down deletes the files of its namespaces.
  for (let foreign = mounts().filter(isForeign); foreign.length > 0;) {
    let failure: unknown;
    for (const { mountPoint } of foreign.toReversed()) {
      try {
        detachMount(mountPoint);
      } catch (error) {
        failure = error;
      }
    }
    const left = mounts().filter(isForeign);
    if (left.length === foreign.length) throw GodwitError.from(failure);
    foreign = left;
  }
}

/**
 * Replaces /sys by one of this network namespace, with this cgroup namespace's hierarchies and everything
 * else that was mounted there.
 */
function renewSys(host: HostOrder): void {
  const draft = "/run/sys";
  mkdirSync(draft);
  mount("sysfs", draft, "sysfs", MountFlag.noSuid | MountFlag.noDev | MountFlag.noExec);
  const old = mounts().map(({ mountPoint }) => mountPoint);
  for (const path of old) {
    if (!path.startsWith("/sys/") || path === "/sys/fs/cgroup" || path.startsWith("/sys/fs/cgroup/"))
      continue;
    const target = draft + path.slice("/sys".length);
    if (existsSync(target)) mount(path, target, null, MountFlag.bind);
  }
  const flags = MountFlag.noSuid | MountFlag.noDev | MountFlag.noExec;
  const root = join(draft, "fs/cgroup");
  const [first] = host.hierarchies;
  if (first?.name === "") mount("cgroup2", root, "cgroup2", flags);
  else {
    mount("tmpfs", root, "tmpfs", flags, "mode=0755");
    for (const { name, type, options } of host.hierarchies) {
      const target = join(root, name);
      mkdirSync(target);
      mount(type, target, type, flags, type === "cgroup" ? options : null);
      // Where controllers share a hierarchy ("cpu,cpuacct"), programs look for each of them by its own name.
      for (const controller of options.split(",")) {
        const link = join(root, controller);
        if (
          options.includes(",") &&
          !controller.includes("=") &&
          controller !== "none" &&
          !existsSync(link)
        ) {
          symlinkSync(name, link);
        }
      }
    }
  }
  detachMount("/sys");
  mount(draft, "/sys", null, MountFlag.move);
  rmdirSync(draft);
}

if (process.argv[1] === import.meta.filename) {
  try {
    become(JSON.parse(process.argv[2] ?? "") as LaunchOrder);
  } catch (error) {
    process.stderr.write(`godwit dev: ${GodwitError.from(error).message}\n`);
    process.exit(1);
  }
}
