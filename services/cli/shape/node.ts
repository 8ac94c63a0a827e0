/** Shows nodes as JSON and as tables. Pure. */

import type { NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";
import type { Column } from "../output.ts";
import { formatBytes, formatCpus, formatDuration } from "../../../shared/text/quantity.ts";
import { pressureText } from "./placement.ts";

/**
 * Returns the fields of `node ls`. Scripts rely on the first eight. `lease` is the time left in milliseconds;
 * a negative value says how long ago the lease ended.
 */
export function nodeRow(node: NodeSummary): Record<string, unknown> {
  return {
    name: node.name,
    state: node.state,
    schedulable: node.schedulable,
    containers: node.containers,
    cpus: node.cpuMillis / 1000,
    memoryBytes: node.memoryBytes,
    load: Number(node.load.toFixed(2)),
    lease: node.leaseMs,
    cpusReserved: node.cpuReservedMillis / 1000,
    memoryReservedBytes: node.memoryReservedBytes,
    fence: node.fence,
    leaving: node.leaving ?? null,
    address: node.address,
    kernel: node.kernel,
    criu: node.criuVersion,
    runc: node.runcVersion,
    godwit: node.godwitVersion,
    diskBytes: node.diskBytes,
    diskReservedBytes: node.diskReservedBytes,
    labels: node.labels,
    pressure: node.pressure ?? null,
    standstills: node.standstills,
    stoodStillMs: node.stoodStillMs,
    lastStandstill: node.lastStandstill,
    zone: node.zone === "" ? null : node.zone,
    ownLabels: Object.keys(node.ownLabels).sort(),
    exempt: node.exempt ?? false,
    powerFault: node.powerFault ?? null,
  };
}

const leaseText = (leaseMs: number): string =>
  leaseMs < 0 ? `ended ${formatDuration(-leaseMs)} ago` : formatDuration(leaseMs);

/** Marks labels that the host set itself with a star, because nobody else vouches for them. */
const labelsText = ({ labels, ownLabels }: NodeSummary): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}${Object.hasOwn(ownLabels, key) ? "*" : ""}`)
    .sort()
    .join(",") || "-";

export const NODE_COLUMNS: readonly Column<NodeSummary>[] = [
  { title: "NAME", cell: (node) => node.name },
  {
    title: "STATE",
    cell: (node) =>
      node.leaving !== undefined
        ? `${node.state},${node.leaving.replace(" ", "-")}`
        : node.schedulable || node.state === "draining" || node.state === "drained"
          ? node.state
          : `${node.state},cordoned`,
  },
  { title: "CONTAINERS", cell: (node) => String(node.containers), right: true },
  { title: "CPUS", cell: (node) => formatCpus(node.cpuMillis), right: true },
  { title: "MEMORY", cell: (node) => formatBytes(node.memoryBytes), right: true },
  { title: "RESERVED", cell: (node) => formatBytes(node.memoryReservedBytes), right: true },
  { title: "LOAD", cell: (node) => node.load.toFixed(2), right: true },
  { title: "LEASE", cell: (node) => (node.state === "off" ? "-" : leaseText(node.leaseMs)), right: true },
  { title: "FENCE", cell: (node) => node.fence, wide: true },
  {
    title: "FROZEN",
    cell: ({ standstills, stoodStillMs }) =>
      standstills === 0 ? "-" : `${standstills}x, ${formatDuration(stoodStillMs)}`,
    wide: true,
  },
  {
    title: "DISK",
    cell: (node) => (node.diskBytes === 0 ? "-" : formatBytes(node.diskBytes)),
    right: true,
    wide: true,
  },
  { title: "PRESSURE", cell: (node) => pressureText(node.pressure), wide: true },
  { title: "ZONE", cell: (node) => node.zone || "-", wide: true },
  { title: "LABELS", cell: labelsText, wide: true },
  { title: "ADDRESS", cell: (node) => node.address, wide: true },
  { title: "KERNEL", cell: (node) => node.kernel, wide: true },
  { title: "CRIU", cell: (node) => node.criuVersion, wide: true },
  { title: "RUNC", cell: (node) => node.runcVersion, wide: true },
  { title: "GODWIT", cell: (node) => node.godwitVersion, wide: true },
  { title: "POWER", cell: (node) => node.powerFault ?? (node.exempt ? "exempt" : "-"), wide: true },
];
