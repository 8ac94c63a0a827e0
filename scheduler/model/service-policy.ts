/** A service's policies with their defaults, and what a change of its template requires. Pure functions. */

import {
  OnFailure,
  UpdateOrder,
  type ServiceSpec,
  type UpdatePolicy,
} from "../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { type ReplicaChange, FIXED, type Settings } from "../../proto/settings/setting.ts";
import { sameValue } from "../../shared/same-value.ts";

const TIMEOUT_MS = 300_000;
/** Without a `monitor`, one new container must stay up for this long. The others then count as soon as they are up. */
export const TRIAL_MS = 5_000;

export interface UpdateRules {
  readonly batch: number;
  readonly pauseMs: number;
  readonly startFirst: boolean;
  readonly rollsBack: boolean;
  readonly monitorMs: number;
  readonly timeoutMs: number;
}

export const updateRules = ({ update }: { readonly update?: UpdatePolicy | undefined }): UpdateRules => ({
  batch: Math.max(1, update?.batch ?? 1),
  pauseMs: update?.pauseMs ?? 0,
  startFirst: update?.order === UpdateOrder.START_FIRST,
  rollsBack: update?.onFailure !== OnFailure.PAUSE,
  monitorMs: update?.monitorMs ?? 0,
  timeoutMs: update?.timeoutMs || TIMEOUT_MS,
});

/** Returns how many replicas may be made unavailable on purpose at the same time. */
export const budgetOf = ({ disruption, replicas }: Pick<ServiceSpec, "disruption" | "replicas">): number => {
  const limit = disruption?.limit;
  switch (limit?.$case) {
    case undefined:
      return 1;
    case "maxUnavailable":
      return limit.value;
    case "maxUnavailablePercent":
      return Math.ceil((limit.value * replicas) / 100);
  }
};

/** Returns the names of the top-level fields in which two templates differ. */
export const changedFields = (before: object, after: object): string[] => {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  const field = (spec: object, key: string): unknown => (spec as Record<string, unknown>)[key];
  return [...keys].filter((key) => !sameValue(field(before, key), field(after, key))).sort();
};

/** Returns how a container made from `before` can be turned into one of `after`. */
export const templateChange = (before: ContainerSpec, after: ContainerSpec): ReplicaChange => {
  const ways = changedFields(before, after).map((name) => {
    const { replicas } = Object.hasOwn(SETTINGS, name) ? SETTINGS[name as keyof Settings].change : FIXED;
    return typeof replicas === "string" ? replicas : replicas(before, after);
  });
  return ways.includes("rolling") ? "rolling" : ways.includes("in-place") ? "in-place" : "none";
};
