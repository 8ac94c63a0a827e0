/**
 * Default limits, for containers that do not specify their own. They are stored with the container when it is
 * created, so that a later change of the setting does not affect running containers. Nodes reserve no room
 * for them.
 */

import { limitsInForce, saidLimits } from "../../../proto/contract/limits-in-force.ts";
import type { Container, DefaultLimitsSet } from "../../../proto/gen/godwit/v1/log.ts";
import { DefaultLimits, type ContainerSpec, type Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../cluster.ts";
import { CompactSpec } from "../compact-spec.ts";
import { outcomeOf, reject, type Outcome } from "../rejection.ts";
import { checkLimits } from "../../../proto/settings/declared/limits.ts";

/** Default limits of new clusters; the manual gives the reasons for the values. */
export const RECOMMENDED_LIMITS: Readonly<DefaultLimits> = Object.freeze({
  memoryBytes: 0,
  memoryPercent: 50,
  pids: 8_192,
  openFiles: 1_048_576,
  logBytes: 16 * 1024 ** 2,
});
const NO_LIMITS = Object.freeze(DefaultLimits.fromPartial({}));

export const defaultLimitsSet = (cluster: Cluster, { limits }: DefaultLimitsSet): Outcome => {
  if (limits === undefined) return reject("invalid", "no limits given");
  const { memoryBytes, memoryPercent } = limits;
  if (memoryBytes > 0 && memoryPercent > 0)
    return reject("invalid", "the default memory limit must be a size or a share of the host, not both");
  if (memoryPercent > 100)
    return reject(
      "invalid",
      `a default memory limit of ${memoryPercent}% is more than a host has: use at most 100%`,
    );
  const fault = outcomeOf(() => checkLimits({ ...limits, cpuMillis: 0, diskBytes: 0 }));
  if (fault !== undefined) return fault;
  cluster.state.defaultLimits = { ...limits };
  return undefined;
};

/** Returns the defaults that a container with these limits gets if it is created now; undefined means none. */
export const defaultsFor = (cluster: Cluster, own: Resources | undefined): DefaultLimits | undefined => {
  const { defaultLimits } = cluster.state;
  if (defaultLimits === undefined) return undefined;
  const said = saidLimits(own);
  const left = { ...NO_LIMITS };
  for (const key of Object.keys(left) as (keyof DefaultLimits)[])
    if (!said[key]) left[key] = defaultLimits[key];
  return Object.values(left).some((value) => value > 0) ? left : undefined;
};

/**
 * Converts a share of a node's memory to a size when the container is first placed, so that a move does not
 * change the limit of a running container. Call this within `reindex`.
 */
export const settleLimits = ({ index, state }: Cluster, container: Container): void => {
  const { allocation, defaultLimits } = container;
  const info = state.nodes[allocation?.node ?? ""]?.info;
  if (defaultLimits === undefined || defaultLimits.memoryPercent === 0 || info === undefined) return;
  const memoryBytes = Math.floor((info.memoryBytes * defaultLimits.memoryPercent) / 100);
  container.defaultLimits = index.templates.limits({ ...defaultLimits, memoryPercent: 0, memoryBytes });
};

/** Returns the specification that is sent to the container's host: an agent treats a default like any other limit. */
export const specWithDefaults = ({
  defaultLimits,
  spec,
}: Pick<Container, "defaultLimits" | "spec">): ContainerSpec | undefined => {
  if (defaultLimits === undefined || spec === undefined) return spec;
  const { logBytes, memoryBytes, openFiles, pids } = limitsInForce(spec.limits, defaultLimits);
  const limits: Resources = {
    ...spec.limits,
    cpuMillis: spec.limits?.cpuMillis ?? 0,
    diskBytes: spec.limits?.diskBytes ?? 0,
    memoryBytes: memoryBytes.value,
    pids: pids.value,
    openFiles: openFiles.value,
    logBytes: logBytes.value,
  };
  const rest = spec instanceof CompactSpec ? { ...spec.template, name: spec.name } : spec;
  return { ...rest, limits };
};
