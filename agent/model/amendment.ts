/** Changes of a container's spec that need no restart. No I/O. */

import { RATES } from "../../proto/contract/rates.ts";
import { type ContainerSpec, Resources } from "../../proto/gen/godwit/v1/spec.ts";

/** The fields that can change while the container runs: the agent reads each of them only when it needs it. */
const later = (spec: ContainerSpec) => ({
  name: spec.name,
  hostname: spec.hostname,
  ports: spec.ports,
  restart: spec.restart,
  backoff: spec.backoff,
  migration: spec.migration,
  blackoutBudgetMs: spec.blackoutBudgetMs,
  labels: spec.labels,
  stopGraceSeconds: spec.stopGraceSeconds,
  stopSignal: spec.stopSignal,
  sleepAfterSeconds: spec.sleepAfterSeconds,
});

/** The limits that the agent changes in the kernel. */
const liveLimits = ({ limits }: ContainerSpec) => ({
  memoryBytes: limits?.memoryBytes ?? 0,
  cpuMillis: limits?.cpuMillis ?? 0,
  pids: limits?.pids ?? 0,
  cpuWeight: limits?.cpuWeight,
  ioWeight: limits?.ioWeight,
  cpuset: limits?.cpuset,
  swapBytes: limits?.swapBytes,
  diskBytes: limits?.diskBytes ?? 0,
  diskEnforced: limits?.diskEnforced,
  ...Object.fromEntries(RATES.map(({ of }) => [of, limits?.[of]])),
});

export const hasOtherLimits = (spec: ContainerSpec, wanted: ContainerSpec): boolean =>
  JSON.stringify(liveLimits(spec)) !== JSON.stringify(liveLimits(wanted));

export const amended = (spec: ContainerSpec, wanted: ContainerSpec): ContainerSpec => ({
  ...spec,
  ...later(wanted),
  limits: Resources.fromPartial({ ...spec.limits, ...liveLimits(wanted) }),
});

const text = (spec: ContainerSpec): string => {
  const { labels, ...rest } = later(spec);
  return JSON.stringify([rest, Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1))]);
};

export const isAmended = (spec: ContainerSpec, wanted: ContainerSpec): boolean =>
  text(spec) !== text(wanted) || hasOtherLimits(spec, wanted);
