/**
 * Gives each host of a cluster a capacity of its own. The agents limit CPU and memory, because these limits apply to
 * containers alone. The rate of a disk applies to the whole host.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { ioSettings } from "../../agent/runtime/container/cgroup-rates.ts";
import { diskOf } from "../../agent/runtime/limits/data-disk.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { parseBytes, parseCpuMillis, parseRate } from "../../shared/text/quantity.ts";
import { type CgroupHierarchy, clusterGroup, isPureV2 } from "./cgroups.ts";
import type { ClusterPlan } from "./plan.ts";
import type { DevRecord } from "./record.ts";

interface CapacityFlags {
  readonly cpus?: string;
  readonly memory?: string;
  readonly "disk-rate"?: string;
}

interface Capacity {
  readonly cpuMillis?: number;
  readonly memoryBytes?: number;
  readonly diskBytesPerSecond?: number;
  readonly agentSettings?: { readonly enforceCapacity: true };
}

/** Turns the flags of `dev up` into its options. Below the minimum values, containers could hardly be started or moved. */
export function parseCapacity(flags: CapacityFlags): Capacity {
  const parsed = (
    flag: keyof CapacityFlags,
    parse: (text: string) => number,
    least: string,
  ): number | undefined => {
    const text = flags[flag];
    if (text === undefined) return undefined;
    if (parse(text) < parse(least))
      throw new GodwitError("invalid", `--${flag} must be at least ${least}, not '${text}'`);
    return parse(text);
  };
  const cpuMillis = parsed("cpus", parseCpuMillis, "0.1");
  const memoryBytes = parsed("memory", parseBytes, "64m");
  const diskBytesPerSecond = parsed("disk-rate", parseRate, "1m");
  return {
    ...(cpuMillis === undefined ? {} : { cpuMillis }),
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    ...(diskBytesPerSecond === undefined ? {} : { diskBytesPerSecond }),
    ...((cpuMillis ?? memoryBytes) === undefined ? {} : { agentSettings: { enforceCapacity: true } }),
  };
}

const isBlkio = ({ options }: CgroupHierarchy): boolean => options.split(",").includes("blkio");

/**
 * Lists the hierarchies that a host mounts. On cgroup v1, the rate of a group does not apply to the groups below it. So a
 * host with a disk rate does not get that hierarchy, and its containers stay in the host's own group.
 */
export const hierarchiesOfHosts = ({
  diskBytesPerSecond,
  hierarchies,
}: Pick<DevRecord, "diskBytesPerSecond" | "hierarchies">): readonly CgroupHierarchy[] =>
  diskBytesPerSecond === undefined ? hierarchies : hierarchies.filter((one) => !isBlkio(one));

/** Sets the disk rate of the hosts' groups, which must exist. */
export async function limitDisks(
  plan: ClusterPlan,
  { diskBytesPerSecond, hierarchies }: DevRecord,
): Promise<void> {
  if (diskBytesPerSecond === undefined) return;
  const isV2 = isPureV2(hierarchies);
  const hierarchy = isV2 ? hierarchies[0] : hierarchies.find(isBlkio);
  if (hierarchy === undefined)
    throw new GodwitError("refused", "--disk-rate needs the cgroup controller blkio");
  const rates = { ioReadRate: diskBytesPerSecond, ioWriteRate: diskBytesPerSecond };
  for (const { dir, name } of plan.nodes) {
    const disk = await diskOf(dir);
    if (disk === undefined)
      throw new GodwitError(
        "refused",
        `--disk-rate needs a block device, and ${plan.dataDir} is on none; choose another --data`,
      );
    try {
      for (const { file, value } of ioSettings(rates, disk, isV2))
        writeFileSync(join(clusterGroup(hierarchy, plan.key), name, file), value);
    } catch (cause) {
      throw new GodwitError("refused", `this kernel cannot apply --disk-rate: ${messageOf(cause)}`, {
        cause,
      });
    }
  }
}
