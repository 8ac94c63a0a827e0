/** Shows services as JSON and as tables. Pure. */

import { kindOf } from "../../../proto/contract/secrets.ts";
import type { ContainerInfo, ServiceInfo, ServiceRevisionInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { FailureOutput } from "../../../proto/gen/godwit/v1/service.ts";
import { serviceFields } from "../../manifest/document.ts";
import type { Column } from "../output.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { containerColumns, containerRow } from "./container.ts";
import { textOrNull, timeOrNull } from "../../text/words.ts";

export const serviceRow = (info: ServiceInfo): Record<string, unknown> => ({
  name: info.name,
  state: info.state,
  address: info.address ?? null,
  image: info.spec?.template?.image ?? "",
  replicas: info.spec?.replicas ?? 0,
  available: info.available,
  updated: info.updated,
  revision: info.revision,
  stableRevision: info.stableRevision,
  version: info.version,
  disruptionsAllowed: info.disruptionsAllowed,
  message: textOrNull(info.message),
  createdAt: timeOrNull(info.createdAtMs),
});

/** Lists the revisions that have failed after this version of the service, in the order of their failures. */
export const failedSince = ({ revisions }: ServiceInfo, version: number): ServiceRevisionInfo[] =>
  revisions
    .filter(({ failure }) => (failure?.version ?? 0) > version)
    .sort((a, b) => (a.failure?.version ?? 0) - (b.failure?.version ?? 0));

export const noOutputText = (container: string, output: FailureOutput | undefined): string =>
  output?.problem
    ? `the last lines of ${container} are missing: ${output.problem}`
    : `${container} has printed nothing`;

export const replicaRow = (one: ContainerInfo): Record<string, unknown> => ({
  ...containerRow(one),
  revision: one.serviceRevision,
});

export const replicaColumns = (nowMs: number): Column<ContainerInfo>[] => [
  ...containerColumns(nowMs),
  { title: "REVISION", cell: (one) => String(one.serviceRevision), right: true },
];

const revisionState = (info: ServiceInfo, { failure, revision }: ServiceRevisionInfo): string => {
  if (revision === info.revision) return info.state === "paused" ? "current, failed" : "current";
  if (revision === info.stableRevision) return "last stable";
  return failure === undefined ? "replaced" : "failed";
};

export const revisionRow = (info: ServiceInfo, one: ServiceRevisionInfo): Record<string, unknown> => ({
  revision: one.revision,
  at: timeOrNull(one.atMs),
  image: one.image,
  imageDigest: one.imageDigest,
  state: revisionState(info, one),
  changes: one.changes,
  files: one.secrets.map((mount) => ({
    kind: kindOf(mount),
    name: mount.name,
    version: mount.version ?? null,
  })),
  failure:
    one.failure === undefined
      ? null
      : {
          reason: one.failure.reason,
          at: timeOrNull(one.failure.atMs),
          container: textOrNull(one.failure.container),
          exitCode: one.failure.exitCode ?? null,
        },
});

export const revisionColumns = (info: ServiceInfo, nowMs: number): Column<ServiceRevisionInfo>[] => [
  { title: "REVISION", cell: ({ revision }) => String(revision), right: true },
  { title: "STATE", cell: (one) => revisionState(info, one) },
  { title: "AGE", cell: ({ atMs }) => formatAge(nowMs - atMs), right: true },
  { title: "IMAGE", cell: ({ image }) => image },
  { title: "CHANGES", cell: ({ changes }) => changes.join(", ") || "-" },
  {
    title: "FILES",
    cell: ({ secrets }) =>
      secrets.map(({ name, version }) => `${name}@${version ?? "present"}`).join(" ") || "-",
    wide: true,
  },
  { title: "FAILURE", cell: ({ failure }) => failure?.reason ?? "" },
];

export const serviceDetail = (info: ServiceInfo): Record<string, unknown> => ({
  ...serviceRow(info),
  containers: info.containers.map(replicaRow),
  revisions: info.revisions.map((one) => revisionRow(info, one)),
  spec: info.spec === undefined ? null : serviceFields(info.spec),
});

const counts = (info: ServiceInfo): string => `${info.available}/${info.spec?.replicas ?? 0}`;

export const serviceColumns = (nowMs: number): Column<ServiceInfo>[] => [
  { title: "NAME", cell: (info) => info.name },
  { title: "STATE", cell: (info) => info.state },
  { title: "AVAILABLE", cell: counts, right: true },
  { title: "UPDATED", cell: (info) => String(info.updated), right: true },
  { title: "REVISION", cell: (info) => String(info.revision), right: true },
  { title: "IMAGE", cell: (info) => info.spec?.template?.image ?? "" },
  { title: "AGE", cell: (info) => formatAge(nowMs - info.createdAtMs), right: true },
  { title: "ADDRESS", cell: (info) => info.address ?? "-", wide: true },
  { title: "CAN STOP", cell: (info) => String(info.disruptionsAllowed), right: true, wide: true },
  { title: "MESSAGE", cell: (info) => info.message },
];

export const serviceSummary = (info: ServiceInfo, nowMs: number): (readonly [string, string])[] => [
  ["Name", info.name],
  ["State", info.message === "" ? info.state : `${info.state}: ${info.message}`],
  [
    "Available",
    `${info.available} of ${info.spec?.replicas ?? 0}; ${info.disruptionsAllowed} can be stopped now`,
  ],
  ["Address", info.address ?? "-"],
  ["Revision", `${info.revision}${info.stableRevision === 0 ? "" : `, last stable: ${info.stableRevision}`}`],
  ["Updated", `${info.updated} at this revision`],
  ["Version", String(info.version)],
  ["Image", `${info.spec?.template?.image ?? ""} (${info.spec?.template?.imageDigest ?? ""})`],
  ["Created", `${formatAge(nowMs - info.createdAtMs)} ago`],
  [
    "Revisions",
    info.revisions
      .map(({ atMs, image, revision }) => `${revision} (${image}, ${formatAge(nowMs - atMs)} ago)`)
      .join(", "),
  ],
  ...failedSince(info, 0)
    .slice(-1)
    .map(
      ({ failure, revision }) =>
        [
          "Last failure",
          `revision ${revision}, ${formatAge(nowMs - (failure?.atMs ?? 0))} ago: ${failure?.reason}${failure?.container ? `; 'godwit service logs ${info.name} --failed' prints its last lines` : ""}`,
        ] as const,
    ),
];
