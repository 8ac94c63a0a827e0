/** Reads and writes the record of a cluster on this machine, <data>/dev.json. */

import { existsSync, linkSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

import { readBootId } from "../../shared/linux/proc.ts";
import { isAlive } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { type CgroupHierarchy, clusterGroup } from "./cgroups.ts";
import type { Distances } from "./distance.ts";
import { clusterKey, markerPath } from "./plan.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/** Identifies one process for good: a pid is used again, but not together with its start time. */
export interface ProcessRecord {
  readonly pid: number;
  readonly startTicks: number;
}

/**
 * Lists the parts of a cluster that exist. The record is written before anything is made, so that everything
 * that a crash leaves can be found. Only a folder that holds a record is ever removed.
 */
export interface DevRecord extends Distances {
  readonly version: 1;
  /**
   * A random id. By it, a process that was started for a former cluster in this folder notices
   * that it is no longer wanted.
   */
  readonly clusterId: string;
  /**
   * Identifies the boot of the machine. After another boot, the cluster's processes and namespaces are gone,
   * and its pids belong to other processes.
   */
  readonly bootId: string;
  readonly dataDir: string;
  readonly state: "starting" | "up" | "stopping";
  readonly nodeCount: number;
  /** Undefined means 1. */
  readonly schedulerCount?: number;
  /** The process that is starting or stopping the cluster; null when there is none. */
  readonly owner: ProcessRecord | null;
  /** The hierarchies as they were when the cluster was started. A later process may be in other cgroups. */
  readonly hierarchies: readonly CgroupHierarchy[];
  /** Processes by name: each host (its shim), "nats" and "api", or "nats1" and so on. */
  readonly processes: { readonly [name: string]: ProcessRecord };
  /** Programs that replace services/api/main.ts and agent/main.ts in tests. */
  readonly apiMain?: string;
  readonly agentMain?: string;
  /** Whether each host runs lxcfs. */
  readonly lxcfs?: boolean;
  /** Rate of each host's disk, for reading and for writing. Undefined means no limit. */
  readonly diskBytesPerSecond?: number;
}

/**
 * Returns the canonical form of a folder's path: absolute, with symbolic links resolved. The
 * folder may not exist yet.
 */
export function canonicalDataDir(path: string): string {
  const absolute = resolve(path);
  const missing: string[] = [];
  for (let at = absolute; ; at = dirname(at)) {
    try {
      return join(realpathSync(at), ...missing);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT" || at === dirname(at))
        throw GodwitError.from(error);
      missing.unshift(basename(at));
    }
  }
}

/** Finds the data folder of the cluster whose API has this address, if `godwit dev` made it. */
export function folderOfApi(address = ""): string | undefined {
  const folder = /^(?:unix:)?(\/[^,]+)\/run\/api\d*\.sock(?:,|$)/.exec(address)?.[1];
  return folder !== undefined && existsSync(markerPath(folder)) ? folder : undefined;
}

export function readRecord(dataDir: string): DevRecord | undefined {
  const path = markerPath(dataDir);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw GodwitError.from(error);
  }
  try {
    const record = JSON.parse(text) as DevRecord;
    if (record.version === 1 && record.dataDir === dataDir) return record;
  } catch (cause) {
    throw new GodwitError(
      "corrupt",
      `${path} is not valid JSON; delete ${dataDir} by hand if you do not need it`,
      {
        cause,
      },
    );
  }
  throw new GodwitError("refused", `${path} does not describe a cluster in ${dataDir}; nothing was changed`);
}

/**
 * Writes the first record of a cluster. Throws `exists` when there is one already, even if two
 * try at the same moment.
 */
export function createRecord(record: DevRecord): void {
  mkdirSync(record.dataDir, { recursive: true, mode: 0o700 });
  const path = markerPath(record.dataDir);
  const draft = `${path}.${process.pid}`;
  writeFileSync(draft, `${JSON.stringify(record, null, 2)}\n`, { mode: 0o600 });
  try {
    linkSync(draft, path);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EEXIST") throw GodwitError.from(cause);
    throw new GodwitError("exists", `another 'godwit dev up' has just taken ${record.dataDir}`, {
      cause,
    });
  } finally {
    rmSync(draft);
  }
}

export function writeRecord(record: DevRecord): void {
  const path = markerPath(record.dataDir);
  replaceFileSync(path, `${JSON.stringify(record, null, 2)}\n`, "unsynced");
}

export function updateRecord(dataDir: string, change: (record: DevRecord) => DevRecord): DevRecord {
  const record = readRecord(dataDir);
  if (record === undefined) throw new GodwitError("not-found", `there is no cluster in ${dataDir}`);
  const changed = change(record);
  writeRecord(changed);
  return changed;
}

/** Lists the cluster's own group in each hierarchy. Below each are "ctl" and a group for each host. */
export const clusterGroups = (record: DevRecord): string[] =>
  record.hierarchies.map((hierarchy) => clusterGroup(hierarchy, clusterKey(record.dataDir)));

export function processLives(record: DevRecord, recorded: ProcessRecord | undefined): boolean {
  return (
    recorded !== undefined && record.bootId === readBootId() && isAlive(recorded.pid, recorded.startTicks)
  );
}
