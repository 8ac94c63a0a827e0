/** Shows volumes and their snapshots as JSON and as tables. Pure. */

import { fileSystemOf } from "../../../proto/contract/volumes.ts";
import { Volume, type VolumeInfo, type VolumeSnapshot } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Column } from "../output.ts";
import { formatAge, formatBytes } from "../../../shared/text/quantity.ts";
import { dash, textOrNull, timeOrNull } from "../../text/words.ts";

const NONE = Volume.create();

export const snapshotRow = ({ name, takenAtMs }: VolumeSnapshot): Record<string, unknown> => ({
  name,
  takenAt: timeOrNull(takenAtMs),
});

export const snapshotColumns = (nowMs: number): Column<VolumeSnapshot>[] => [
  { title: "NAME", cell: ({ name }) => name },
  { title: "AGE", cell: ({ takenAtMs }) => formatAge(nowMs - takenAtMs), right: true },
];

export const volumeRow = ({
  container,
  copiedAtMs,
  fault,
  fileSystem,
  snapshots,
  usedBytes,
  volume = NONE,
}: VolumeInfo): Record<string, unknown> => ({
  name: volume.name,
  id: volume.id,
  project: volume.project,
  node: textOrNull(volume.node),
  container: textOrNull(container),
  sizeBytes: volume.sizeBytes,
  usedBytes: usedBytes ?? null,
  copies: volume.copies,
  movingTo: volume.move === undefined ? null : volume.replicaNode,
  replica:
    volume.replicaNode === "" || volume.move !== undefined
      ? null
      : { node: volume.replicaNode, copiedAt: timeOrNull(copiedAtMs) },
  snapshots: snapshots.map(snapshotRow),
  importing: volume.importing,
  createdAt: timeOrNull(volume.createdAtMs),
  fault: textOrNull(fault),
  fileSystem: fileSystem ?? fileSystemOf(volume),
});

function replicaText({ copiedAtMs, volume = NONE }: VolumeInfo, nowMs: number): string {
  if (volume.move !== undefined) return `moving to ${volume.replicaNode}`;
  if (volume.copies < 2) return "-";
  if (volume.replicaNode === "") return "none yet";
  return `${volume.replicaNode}, ${copiedAtMs === 0 ? "incomplete" : `${formatAge(Math.max(0, nowMs - copiedAtMs))} old`}`;
}

const usedText = ({ usedBytes, volume = NONE }: VolumeInfo): string =>
  volume.importing ? "importing" : usedBytes === undefined ? "-" : formatBytes(usedBytes);

export const volumeColumns = (nowMs: number): Column<VolumeInfo>[] => [
  { title: "NAME", cell: ({ volume = NONE }) => volume.name },
  { title: "NODE", cell: ({ volume = NONE }) => dash(volume.node) },
  { title: "CONTAINER", cell: ({ container }) => dash(container) },
  { title: "SIZE", cell: ({ volume = NONE }) => formatBytes(volume.sizeBytes), right: true },
  { title: "USED", cell: usedText, right: true },
  { title: "REPLICA", cell: (info) => replicaText(info, nowMs) },
  { title: "SNAPSHOTS", cell: ({ snapshots }) => String(snapshots.length), right: true, wide: true },
  { title: "PROJECT", cell: ({ volume = NONE }) => volume.project, wide: true },
  { title: "ID", cell: ({ volume = NONE }) => volume.id, wide: true },
  { title: "FS", cell: ({ fileSystem, volume = NONE }) => fileSystem ?? fileSystemOf(volume), wide: true },
];

export function volumeFields(info: VolumeInfo, nowMs: number): (readonly [string, string])[] {
  const { container, snapshots, volume = NONE } = info;
  return [
    ["Name", volume.name],
    ["Id", volume.id],
    ["Project", volume.project],
    ["Node", volume.node || "that of its first container"],
    ["Container", dash(container)],
    ["Size", formatBytes(volume.sizeBytes)],
    ["Used", usedText(info)],
    ["File system", info.fileSystem ?? fileSystemOf(volume)],
    ["Replica", replicaText(info, nowMs)],
    ["Snapshots", dash(snapshots.map(({ name }) => name).join(", "))],
    ["Created", `${formatAge(nowMs - volume.createdAtMs)} ago`],
  ];
}
