/** Resources of nodes: what they have, what is promised to containers, and what is missing. */

import type { Node } from "../../proto/gen/godwit/v1/log.ts";
import type { Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, formatCpus } from "../model/quantity.ts";
import type { Cluster, NodeUse } from "./cluster.ts";

/** Number of processes assumed for every node, as no agent reports how many its host can take. */
export const NODE_PIDS = 32_768;

const NO_USE: Readonly<NodeUse> = { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0, containers: 0 };
export const useOf = (cluster: Cluster, node: string): Readonly<NodeUse> =>
  cluster.index.use.get(node) ?? NO_USE;

export interface Shortage {
  readonly of: "memory" | "cpus" | "pids" | "disk";
  readonly wanted: number;
  readonly free: number;
}

/** Returns the size of the node's disk in bytes; unlimited if the node does not report it. */
export const diskOf = ({ info }: Pick<Node, "info">): number => info?.diskBytes || Infinity;

/** Returns how much of the node's disk is promised to nobody; unlimited if there is no such node. */
export const unpromisedDisk = (cluster: Cluster, name: string): number =>
  diskOf(cluster.state.nodes[name] ?? { info: undefined }) - useOf(cluster, name).diskBytes;

/** Whether the node has enough of every resource, given what it has already promised. */
export const hasRoom = (node: Node, use: Readonly<NodeUse>, wanted: Resources): boolean =>
  (wanted.memoryBytes === 0 || wanted.memoryBytes <= (node.info?.memoryBytes ?? 0) - use.memoryBytes) &&
  (wanted.cpuMillis === 0 || wanted.cpuMillis <= (node.info?.cpuMillis ?? 0) - use.cpuMillis) &&
  (wanted.pids === 0 || wanted.pids <= NODE_PIDS - use.pids) &&
  (wanted.diskBytes === 0 || wanted.diskBytes <= diskOf(node) - use.diskBytes);

/** Returns the resources of which the node has too little. */
export const shortagesOf = (node: Node, use: Readonly<NodeUse>, wanted: Resources): Shortage[] => {
  const checks = [
    { of: "memory", wanted: wanted.memoryBytes, free: (node.info?.memoryBytes ?? 0) - use.memoryBytes },
    { of: "cpus", wanted: wanted.cpuMillis, free: (node.info?.cpuMillis ?? 0) - use.cpuMillis },
    { of: "pids", wanted: wanted.pids, free: NODE_PIDS - use.pids },
    { of: "disk", wanted: wanted.diskBytes, free: diskOf(node) - use.diskBytes },
  ] as const;
  return checks.filter((check) => check.wanted > 0 && check.wanted > check.free);
};

/** Returns the largest promised share among the node's resources. */
export const promisedShare = (node: Node, use: Readonly<NodeUse>): number =>
  Math.max(
    use.memoryBytes / Math.max(1, node.info?.memoryBytes ?? 0),
    use.cpuMillis / Math.max(1, node.info?.cpuMillis ?? 0),
    use.pids / NODE_PIDS,
    use.diskBytes / diskOf(node),
  );

/** Returns a text such as "512 MiB of memory", "0.5 cpus", "100 pids" or "1 GiB of disk". */
export const wantedText = ({ of, wanted }: Shortage): string => {
  switch (of) {
    case "memory":
      return `${formatBytes(wanted)} of memory`;
    case "disk":
      return `${formatBytes(wanted)} of disk`;
    case "cpus":
      return formatCpus(wanted);
    case "pids":
      return `${wanted} pids`;
  }
};
export const freeText = ({ of, free }: Shortage): string => {
  const shown = Math.max(0, free);
  if (of === "memory" || of === "disk") return formatBytes(shown);
  return of === "cpus" ? formatCpus(shown) : `${shown} pids`;
};
