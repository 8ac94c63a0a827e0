/** Shows kept files as JSON and as a table. Pure. */

import type { KeptInfo } from "../../../proto/gen/godwit/v1/kept.ts";
import type { Column } from "../output.ts";
import { formatAge, formatBytes } from "../../../shared/text/quantity.ts";
import { timeOrNull } from "../../text/words.ts";

const nameOf = ({ copy }: KeptInfo): string => copy?.spec?.name ?? copy?.containerId ?? "";

export const keptRow = (info: KeptInfo): Record<string, unknown> => ({
  id: info.copy?.id ?? "",
  container: nameOf(info),
  containerId: info.copy?.containerId ?? "",
  node: info.node,
  since: timeOrNull(info.copy?.keptAtMs ?? 0),
  sizeBytes: info.copy?.sizeBytes ?? 0,
  reason: info.reason,
  leftSeconds: info.copy?.leftSeconds ?? 0,
  volume: info.copy?.volume?.name ?? null,
  stays: info.copy?.stays ?? false,
});

export const keptColumns = (nowMs: number): Column<KeptInfo>[] => [
  { title: "ID", cell: ({ copy }) => copy?.id ?? "" },
  {
    title: "CONTAINER",
    cell: (info) => (info.copy?.volume ? `volume/${info.copy.volume.name}` : nameOf(info)),
  },
  { title: "NODE", cell: ({ node }) => node },
  { title: "AGE", cell: ({ copy }) => formatAge(nowMs - (copy?.keptAtMs ?? nowMs)), right: true },
  {
    title: "SIZE",
    cell: ({ copy }) => ((copy?.sizeBytes ?? 0) === 0 ? "-" : formatBytes(copy?.sizeBytes ?? 0)),
    right: true,
  },
  {
    title: "DELETED IN",
    cell: ({ copy }) => (copy?.stays ? "-" : formatAge((copy?.leftSeconds ?? 0) * 1_000)),
    right: true,
  },
  { title: "REASON", cell: ({ reason }) => reason },
];
