/** Describes services as users see them. Pure. */

import { kindOf } from "../../../proto/contract/secrets.ts";
import type {
  ContainerInfo,
  ServiceChange,
  ServiceInfo,
  ServiceRevisionInfo,
} from "../../../proto/gen/godwit/v1/api.ts";
import { RolloutState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import {
  changedFields,
  type DeepReadonlyState,
  sameValue,
  type ServicePlan,
  type ServiceWait,
} from "../../../scheduler/mod.ts";

type ServiceRecord = DeepReadonlyState["services"][string];
type Revision = ServiceRecord["history"][number];

export interface ServiceMember {
  readonly info: ContainerInfo;
  readonly isAvailable: boolean;
  readonly hasCompleted?: boolean;
  /** True when its service no longer needs it. */
  readonly isLeaving: boolean;
}

export const serviceState = (service: ServiceRecord, available: number): string => {
  if (service.removing) return "removing";
  switch (service.rollout?.state) {
    case RolloutState.RUNNING:
      return "rolling-out";
    case RolloutState.ROLLING_BACK:
      return "rolling-back";
    case RolloutState.PAUSED:
      return "paused";
    default: {
      if (available < (service.spec?.replicas ?? 0)) return "degraded";
      return service.rollout?.state === RolloutState.ROLLED_BACK ? "rolled-back" : "steady";
    }
  }
};

/**
 * Says why the rollout was rolled back or paused, or else the first thing that is wrong with
 * one of its containers.
 */
export const serviceMessage = (
  service: ServiceRecord,
  members: readonly ServiceMember[],
  obstacle: string,
): string => {
  const { failedRevision = 0, failure = "" } = service.rollout ?? {};
  if (service.removing) return obstacle;
  if (failure !== "") {
    const also = obstacle === "" || failure.includes(obstacle) ? "" : `; now ${obstacle}`;
    return `revision ${failedRevision}: ${failure}${also}`;
  }
  if (obstacle !== "") return obstacle;
  for (const { info, isAvailable, isLeaving } of members) {
    if (isAvailable || isLeaving) continue;
    const name = info.spec?.name ?? info.id;
    if (info.message !== "") return `${name}: ${info.message}`;
    if (info.health === "unhealthy") return `${name} is unhealthy: ${info.healthOutput}`;
  }
  return "";
};

/** Names the settings in which a revision differs from an earlier one. */
function changesOf(
  { restartRevision, revision, template: after }: Revision,
  earlier: Revision | undefined,
): string[] {
  const before = earlier?.template;
  if (before === undefined || after === undefined) return [];
  const otherFiles = (of: typeof after, than: typeof after): string[] =>
    of.secrets
      .filter(
        (mount) => !than.secrets.some((other) => sameValue({ ...mount, bound: 0 }, { ...other, bound: 0 })),
      )
      .map((mount) => `${kindOf(mount)} ${mount.name}`);
  const fields = changedFields(before, after)
    .filter((field) => field !== "secrets")
    .map((field) => (field === "imageDigest" ? "image" : field));
  return [
    ...new Set([
      ...(restartRevision === revision ? ["restart"] : []),
      ...fields,
      ...otherFiles(after, before),
      ...otherFiles(before, after),
    ]),
  ];
}

const revisionInfo = (one: Revision, earlier: Revision | undefined): ServiceRevisionInfo => ({
  revision: one.revision,
  atMs: one.atMs,
  image: one.template?.image ?? "",
  imageDigest: one.template?.imageDigest ?? "",
  failure: one.failure && { ...one.failure },
  secrets: (one.template?.secrets ?? []).map((mount) => ({ ...mount })),
  changes: changesOf(one, earlier),
});

export function serviceInfo(
  service: ServiceRecord,
  members: readonly ServiceMember[],
  {
    disruptionsAllowed,
    wait,
  }: { readonly disruptionsAllowed: number; readonly wait: ServiceWait | undefined },
): ServiceInfo {
  const sorted = members.toSorted((a, b) => compare(a.info.spec?.name ?? "", b.info.spec?.name ?? ""));
  const available = sorted.filter(({ isAvailable }) => isAvailable).length;
  return {
    name: service.spec?.name ?? "",
    // The state is changed in place, so the answer must be a copy.
    spec: structuredClone(service.spec) as ServiceSpec | undefined,
    ...(service.address === undefined ? {} : { address: service.address }),
    version: service.version,
    revision: service.revision,
    stableRevision: service.stableRevision,
    state: serviceState(service, available + sorted.filter(({ hasCompleted }) => hasCompleted).length),
    message: serviceMessage(service, sorted, wait?.reason ?? ""),
    ...(wait?.overdue === true && { overdue: true }),
    available,
    updated: sorted.filter(({ info, isLeaving }) => !isLeaving && info.serviceRevision === service.revision)
      .length,
    containers: sorted.map(({ info }) => info),
    revisions: service.history.map((one, at) =>
      revisionInfo(
        one,
        service.history.slice(0, at).findLast(({ failure }) => failure === undefined) ??
          service.history[at - 1],
      ),
    ),
    disruptionsAllowed,
    createdAtMs: service.createdAtMs,
  };
}

/** Sorts "web-2" before "web-10". */
const compare = (a: string, b: string): number => a.length - b.length || (a < b ? -1 : a > b ? 1 : 0);

export const serviceChange = ({ before, how, ...plan }: ServicePlan): ServiceChange => ({
  ...plan,
  how: [...how],
  before,
});
