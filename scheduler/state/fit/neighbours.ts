/** Placement filters for the other containers on a node: published ports, user ids, affinity and anti-affinity. */

import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import type { PublishedPort } from "../../../proto/gen/godwit/v1/spec.ts";
import { portsOverlap, portText } from "../../../proto/settings/check/placement.ts";
import { portKeys } from "../placement-index.ts";
import { hasLabel, repels, type Demand, type LabelRule, type Spot } from "./demand.ts";
import type { Filter, Obstacle } from "./filter.ts";
import { SLOTS } from "../../../proto/contract/isolation.ts";

const isTaken = ({ portsOf }: Demand, { name, planned }: Spot, port: PublishedPort): boolean => {
  if (planned.some(({ spec }) => spec?.ports.some((other) => portsOverlap(port, other)))) return true;
  const taken = portsOf(name);
  return taken !== undefined && portKeys(port).some((key) => taken.has(key));
};

/** Excludes nodes on which a needed port is taken: a host port leads to one container only. */
export const PORTS: Filter = {
  kind: "port",
  concerns: ({ ports }) => ports.length > 0,
  blocks: (demand, spot) => demand.ports.some((port) => isTaken(demand, spot, port)),
  obstacles: (demand, spot) =>
    demand.ports
      .filter((port) => isTaken(demand, spot, port))
      .map((port) => ({
        code: "refused",
        message: `port ${portText(port)} of node ${spot.name} is already published by another container`,
        one: `has its port ${portText(port)} taken`,
        many: `have their port ${portText(port)} taken`,
      })),
};

export const OWN_IDS: Filter = {
  kind: "ids",
  concerns: ({ needsIds, sameIds }) => needsIds || sameIds.length > 0,
  blocks: ({ needsIds, sameIds }, { name, use }) =>
    sameIds.includes(name) || (needsIds && use.containers >= SLOTS),
  obstacles: (demand, spot) => {
    const { name } = spot;
    const what = demand.sameIds.includes(name)
      ? "an isolated container with the same user ids"
      : "no user ids left";
    return OWN_IDS.blocks(demand, spot)
      ? [{ code: "refused", message: `node ${name} has ${what}`, one: `has ${what}`, many: `have ${what}` }]
      : [];
  },
};

const isApart = ({ apart, shunned }: Demand, { name, planned }: Spot): boolean => {
  for (const { label, nodes } of apart)
    if (nodes?.has(name) === true || planned.some((other) => hasLabel(other, label))) return false;
  for (const { nodes } of shunned) if (nodes?.has(name) === true) return false;
  return true;
};

/** Whether the anti-affinity of a planned container excludes this one; no index contains that rule yet. */
const isShunnedByPlanned = ({ container }: Demand, { planned }: Spot): boolean =>
  planned.some((other) =>
    Object.entries(container.spec?.labels ?? {}).some(([key, value]) => repels(other, `${key}=${value}`)),
  );

/** Applies `--anti-affinity`, both this container's own and that of the containers on the node. */
export const ANTI_AFFINITY: Filter = {
  kind: "anti-affinity",
  concerns: () => true,
  blocks: (demand, spot) =>
    !isApart(demand, spot) || (spot.planned.length > 0 && isShunnedByPlanned(demand, spot)),
  obstacles: (demand, spot) => {
    const { name, planned } = spot;
    const found: Obstacle[] = [];
    for (const { label, nodes } of demand.apart)
      if (nodes?.has(name) === true || planned.some((other) => hasLabel(other, label)))
        found.push({
          code: "refused",
          message: `node ${name} has a container with ${label}, which this one must not run beside (anti-affinity)`,
          one: `has a container with ${label} (anti-affinity)`,
          many: `have a container with ${label} (anti-affinity)`,
        });
    for (const { label, nodes } of demand.shunned)
      if (nodes?.has(name) === true)
        found.push({
          code: "refused",
          message: `node ${name} has a container that must not run beside ${label} (anti-affinity)`,
          one: `has a container that must not run beside ${label}`,
          many: `have a container that must not run beside ${label}`,
        });
    if (found.length === 0 && isShunnedByPlanned(demand, spot))
      found.push({
        code: "refused",
        message: `node ${name} is about to get a container that must not run beside this one (anti-affinity)`,
        one: "is about to get a container that must not run beside this one",
        many: "are about to get a container that must not run beside this one",
      });
    return found;
  },
};

/**
 * Whether room is still being made for the container. That may take long or fail, so it does not count as
 * being on the node yet.
 */
const isAwaited = ({ allocation, nominatedNode }: Container): boolean =>
  allocation === undefined && nominatedNode !== "";

const isBeside = ({ label, nodes }: LabelRule, { name, planned }: Spot): boolean =>
  nodes?.has(name) === true || planned.some((other) => hasLabel(other, label) && !isAwaited(other));

/** Applies `--affinity`. */
export const AFFINITY: Filter = {
  kind: "affinity",
  concerns: ({ beside }) => beside.length > 0,
  blocks: ({ beside }, spot) => {
    for (const rule of beside) if (!isBeside(rule, spot)) return true;
    return false;
  },
  obstacles: ({ beside }, spot) =>
    beside
      .filter((rule) => !isBeside(rule, spot))
      .map(({ label }) => ({
        code: "refused",
        message: `node ${spot.name} has no container with ${label}, which this one must run beside (affinity)`,
        one: `has no container with ${label} (affinity)`,
        many: `have no container with ${label} (affinity)`,
      })),
};
