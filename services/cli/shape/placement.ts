/** Shows placement plans and projects as JSON and as tables. Pure. */

import { RATES, ratesOf } from "../../../proto/contract/rates.ts";
import type {
  PlacementReport,
  ProjectInfo,
  ProjectShare,
  ReasonCount,
} from "../../../proto/gen/godwit/v1/api.ts";
import type { Pressure } from "../../../proto/gen/godwit/v1/spec.ts";
import { type Column } from "../output.ts";
import { formatBytes, formatCpus } from "../../../shared/text/quantity.ts";
import { textOrNull } from "../../text/words.ts";
import { oneLine } from "../../local/say.ts";

export function placementDocument(report: PlacementReport): Record<string, unknown> {
  return {
    node: textOrNull(report.node),
    why: report.why,
    nodes: report.nodes.map(({ canMove, node, reasons, remark }) => ({
      node,
      fits: canMove,
      reasons,
      remark: textOrNull(remark ?? ""),
    })),
    reasons: report.reasons,
    preemption: report.preemption.map(({ container, node, to }) => ({ container, node, to: textOrNull(to) })),
  };
}

export const reasonLines = (reasons: readonly ReasonCount[]): string[] =>
  reasons.map(({ nodes, reason }) => oneLine(`  ${nodes} ${nodes === 1 ? "node" : "nodes"}: ${reason}`));

export function placementLines(name: string, report: PlacementReport): string[] {
  const lines = [
    report.node === ""
      ? `${name} would wait: ${report.why}`
      : `${name} would go to ${report.node}: ${report.why}`,
  ];
  for (const { container, node, to } of report.preemption)
    lines.push(
      to === ""
        ? `  ${container} would be stopped on ${node} until there is room for it`
        : `  ${container} would be moved from ${node} to ${to}`,
    );
  if (report.reasons.length > 0) lines.push("Why not on other nodes:", ...reasonLines(report.reasons));
  return lines.map(oneLine);
}

const limitText = (used: number, limit: number, text: (value: number) => string): string =>
  limit === 0 ? `${text(used)}, no limit` : `${text(used)} of ${text(limit)}`;
const NOTHING: ProjectShare = { memoryBytes: 0, cpuMillis: 0, containers: 0, diskBytes: 0 };
const share = (
  { limits = NOTHING, used = NOTHING }: ProjectInfo,
  of: keyof ProjectShare,
  text: (value: number) => string,
): string => limitText(used[of] ?? 0, limits[of] ?? 0, text);
const ratesCell = (project: ProjectInfo): string =>
  RATES.filter(({ of }) => project.limits?.[of])
    .map(({ flag, isBytes, of }) => `${flag.slice(2)} ${share(project, of, isBytes ? formatBytes : String)}`)
    .join(", ") || "no limit";
const callsCell = ({ limits: { callRate, openCalls, openStreams } = NOTHING }: ProjectInfo): string =>
  [callRate && `${callRate}/s`, openCalls && `${openCalls} open`, openStreams && `${openStreams} streams`]
    .filter(Boolean)
    .join(", ") || "no limit";
const isolatedCell = ({ isolated, limits = NOTHING }: ProjectInfo): string => {
  const { containerDiskBytes = 0, containerMemoryBytes = 0, containerPids } = limits;
  return isolated
    ? `${formatBytes(containerMemoryBytes)}, ${containerPids} pids, ${formatBytes(containerDiskBytes)} disk`
    : "no";
};

export const PROJECT_COLUMNS: readonly Column<ProjectInfo>[] = [
  { title: "PROJECT", cell: ({ name }) => name },
  { title: "CONTAINERS", cell: (project) => share(project, "containers", String), right: true },
  { title: "MEMORY", cell: (project) => share(project, "memoryBytes", formatBytes), right: true },
  { title: "CPUS", cell: (project) => share(project, "cpuMillis", formatCpus), right: true },
  { title: "DISK", cell: (project) => share(project, "diskBytes", formatBytes), right: true },
  { title: "EACH SECOND", cell: ratesCell },
  { title: "OUTBOUND", cell: ({ noOutbound }) => (noOutbound === true ? "no" : "yes") },
  { title: "CALLS", cell: callsCell },
  { title: "IMAGES", cell: (project) => share(project, "images", String), right: true },
  { title: "IMAGE SIZE", cell: (project) => share(project, "imageBytes", formatBytes), right: true },
  { title: "VOLUMES", cell: (project) => share(project, "volumes", String), right: true },
  { title: "VOLUME SIZE", cell: (project) => share(project, "volumeBytes", formatBytes), right: true },
  { title: "ISOLATED", cell: isolatedCell },
  { title: "DOMAINS", cell: ({ domains }) => domains?.list.join(", ") ?? "any" },
];

const shareDocument = (share: ProjectShare = NOTHING, none: 0 | null): Record<string, unknown> => ({
  containers: share.containers || none,
  memoryBytes: share.memoryBytes || none,
  cpus: share.cpuMillis === 0 ? none : share.cpuMillis / 1000,
  diskBytes: share.diskBytes || none,
  images: share.images || none,
  imageBytes: share.imageBytes || none,
  volumes: share.volumes || none,
  volumeBytes: share.volumeBytes || none,
  ...ratesOf(share),
});
/** Returns null for a limit that is not set. */
export const projectRow = ({
  domains,
  isolated,
  limits,
  name,
  noOutbound,
  used,
}: ProjectInfo): Record<string, unknown> => ({
  name,
  outbound: noOutbound !== true,
  isolated: isolated === true,
  domains: domains?.list ?? null,
  used: shareDocument(used, 0),
  limits: {
    ...shareDocument(limits, null),
    callRate: limits?.callRate || null,
    openCalls: limits?.openCalls || null,
    openStreams: limits?.openStreams || null,
    containerMemoryBytes: limits?.containerMemoryBytes || null,
    containerPids: limits?.containerPids || null,
    containerDiskBytes: limits?.containerDiskBytes || null,
  },
});

/** Formats the percentage of time in which processes waited for a resource, over the last ten seconds. */
export const pressureText = (pressure: Pressure | undefined): string =>
  pressure === undefined
    ? "not measured"
    : (
        [
          ["cpu", pressure.cpuSome],
          ["mem", pressure.memorySome],
          ["io", pressure.ioSome],
        ] as const
      )
        .map(([name, averages]) => `${name} ${Math.round(averages?.avg10 ?? 0)}%`)
        .join(" ");
