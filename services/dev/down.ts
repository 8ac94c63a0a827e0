/** Takes clusters down and removes everything that they have made. */

import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

import { parseMountinfo } from "../../shared/linux/mountinfo.ts";
import { readBootId } from "../../shared/linux/proc.ts";
import { processStat, signalExactly } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import { announced, withdraw } from "./api.ts";
import { clusterGroup, killGroups, readHierarchies, removeGroups } from "./cgroups.ts";
import { deleteNetns, listNetns, processesInNetns } from "./ip.ts";
import { LAUNCHER } from "./launch.ts";
import { clusterKey, hostsDir, markerPath } from "./plan.ts";
import {
  canonicalDataDir,
  clusterGroups,
  type DevRecord,
  processLives,
  readRecord,
  writeRecord,
} from "./record.ts";
import { waitFor } from "./wait.ts";
import { mustRun } from "../../shared/programs/command.ts";

const GONE_TIMEOUT_MS = 10_000;
/** A file system writes its dirty pages out before it lets its loop device go. */
const UNMOUNTED_WITHIN_MS = 60_000;
/** Time for deleting the data folder: containers may have written a great many files. */
const ERASE_WITHIN_MS = 300_000;

/**
 * Takes a cluster down and removes everything that it has made, whatever state it is in. It is not
 * an error when there is no cluster. Parts whose names follow from the data folder are found
 * without the cluster's record.
 *
 * @returns what was removed, a line for each kind
 */
export async function devDown(path: string): Promise<string[]> {
  const dataDir = canonicalDataDir(path);
  const key = clusterKey(dataDir);
  const record = readRecord(dataDir);
  const removed: string[] = [];
  const say = (count: number, what: string): void => {
    if (count > 0) removed.push(`${count} ${what}${count === 1 ? "" : what.endsWith("s") ? "es" : "s"}`);
  };
  if (record !== undefined) claim(record);

  const roots = new Set(record === undefined ? [] : clusterGroups(record));
  for (const hierarchy of readHierarchies()) roots.add(clusterGroup(hierarchy, key));
  const groups = [...roots].filter((group) => existsSync(group));
  const names = await listNetns(key);
  let killed = killRecorded(record) + killLaunching(record);
  killed += await killGroups(groups);
  for (const name of names) killed += await killInNetns(name);
  say(killed, "process");

  for (const name of names) await deleteNetns(name);
  say(names.length, "network namespace");
  say(await removeGroups(groups), "cgroup");
  say(await unmountBelow(dataDir), "mount");
  // A mount namespace that was made meanwhile, as by `ip netns exec`, has copies of the hosts' own file systems, which
  // keep their loop devices busy. The kernel detaches those when their folders go.
  if (record !== undefined && mountsBelow(dataDir).length === 0) await erase(hostsDir(dataDir));
  say(await detachLoopDevices(dataDir), "loop device");
  const api = announced();
  if (api?.startsWith(`unix:${join(dataDir, "run")}/`) === true && withdraw(api))
    removed.push("the file with the API's address");
  if (record !== undefined) {
    await removeDataDir(dataDir);
    removed.push(dataDir);
  }
  return removed;
}

/**
 * Records that this process takes the cluster down. Processes that are just being started for the
 * cluster then give up by themselves.
 */
function claim(record: DevRecord): void {
  const { owner, state, dataDir } = record;
  if (owner !== null && owner.pid !== process.pid && processLives(record, owner)) {
    throw new GodwitError(
      "refused",
      `the cluster in ${dataDir} is being ${state === "stopping" ? "taken down" : "started"} by process ${owner.pid}; wait for it, or stop it first`,
    );
  }
  const startTicks = processStat(process.pid)?.startTicks ?? 0;
  writeRecord({
    ...record,
    state: "stopping",
    owner: { pid: process.pid, startTicks },
    bootId: readBootId(),
    // After a restart of the machine, the recorded pids belong to other processes.
    processes: record.bootId === readBootId() ? record.processes : {},
  });
}

/** Kills the recorded processes. The shims have to go first, because they would start their agents again. */
function killRecorded(record: DevRecord | undefined): number {
  if (record === undefined || record.bootId !== readBootId()) return 0;
  return Object.values(record.processes).filter(({ pid, startTicks }) =>
    signalExactly(pid, startTicks, "SIGKILL"),
  ).length;
}

/**
 * Kills processes that an `up` started a moment before it was killed. They are neither
 * recorded nor in their groups yet.
 */
function killLaunching(record: DevRecord | undefined): number {
  if (record === undefined) return 0;
  const order = `"clusterId":"${record.clusterId}"`;
  return readdirSync("/proc").filter((name) => {
    const pid = Number(name);
    const stat = Number.isInteger(pid) ? processStat(pid) : undefined;
    return stat !== undefined && isLaunching(pid, order) && signalExactly(pid, stat.startTicks, "SIGKILL");
  }).length;
}

function isLaunching(pid: number, order: string): boolean {
  try {
    const [, program, argument] = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
    return program === LAUNCHER && argument !== undefined && argument.includes(order);
  } catch {
    return false; // the process has ended
  }
}

async function killInNetns(name: string): Promise<number> {
  const killed = new Set<number>();
  await waitFor(
    async () => {
      const pids = await processesInNetns(name);
      for (const pid of pids) {
        const stat = processStat(pid);
        if (stat !== undefined && signalExactly(pid, stat.startTicks, "SIGKILL")) killed.add(pid);
      }
      return pids.length === 0 ? true : undefined;
    },
    GONE_TIMEOUT_MS,
    () => `cannot kill the processes in the network namespace ${name}; try again`,
  );
  return killed.size;
}

const mountPoints = (): string[] =>
  parseMountinfo(readFileSync("/proc/self/mountinfo", "utf8"))
    .map(({ mountPoint }) => mountPoint)
    .toReversed();

/**
 * Lists the mounts below a folder. The folder itself is left out: if it is a mount, it belongs to the user.
 */
const mountsBelow = (folder: string): string[] =>
  mountPoints().filter((mountPoint) => mountPoint.startsWith(`${folder}/`));

async function unmountBelow(dataDir: string): Promise<number> {
  const mounts = mountsBelow(dataDir);
  for (const mountPoint of mounts) {
    try {
      await mustRun("umount", ["--", mountPoint]);
    } catch {
      await mustRun("umount", ["--lazy", "--", mountPoint]); // it is still in use outside the cluster, and disappears when that ends
    }
  }
  return mounts.length;
}

function loopDevicesBelow(dataDir: string): string[] {
  const fileOf = (name: string): string | undefined =>
    orUndefined(() => readFileSync(`/sys/block/${name}/loop/backing_file`, "utf8"));
  return readdirSync("/sys/block")
    .filter((name) => name.startsWith("loop"))
    .filter((name) => fileOf(name)?.startsWith(`${dataDir}/`) === true);
}

async function detachLoopDevices(dataDir: string): Promise<number> {
  const found = new Set<string>();
  await waitFor(
    async () => {
      const devices = loopDevicesBelow(dataDir);
      for (const name of devices) {
        found.add(name);
        await mustRun("losetup", ["--detach", `/dev/${name}`]).catch((error: unknown) => {
          // The kernel may have removed the device already, when its last mount ended with a dead host.
          if (loopDevicesBelow(dataDir).includes(name)) throw GodwitError.from(error);
        });
      }
      return devices.length === 0 ? true : undefined;
    },
    UNMOUNTED_WITHIN_MS,
    () => `loop devices on files in ${dataDir} are still in use: ${loopDevicesBelow(dataDir).join(", ")}`,
  );
  return found.size;
}

const erase = (...paths: string[]): Promise<unknown> =>
  mustRun("rm", ["-rf", "--one-file-system", "--", ...paths], { timeoutMs: ERASE_WITHIN_MS });

/**
 * Deletes the data folder, if it holds a marker, and never through a mount. The marker is deleted last, so that
 * a deletion can be continued after a crash.
 */
async function removeDataDir(dataDir: string): Promise<void> {
  const mounts = mountsBelow(dataDir);
  if (mounts.length > 0)
    throw new GodwitError("refused", `${mounts[0] ?? ""} is still mounted; nothing was deleted`);
  const marker = markerPath(dataDir);
  if (!existsSync(marker))
    throw new GodwitError(
      "refused",
      `${dataDir} contains no dev.json, so it is not a cluster of 'godwit dev'; nothing was deleted`,
    );
  const rest = readdirSync(dataDir)
    .map((name) => join(dataDir, name))
    .filter((path) => path !== marker);
  if (rest.length > 0) await erase(...rest);
  if (mountPoints().includes(dataDir)) rmSync(marker);
  else await erase(dataDir);
}
