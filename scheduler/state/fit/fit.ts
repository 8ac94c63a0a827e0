/**
 * Decides whether a node takes a container. Placing, moving and `apply` all use this one list of filters.
 * Pure functions.
 */

import type { Node } from "../../../proto/gen/godwit/v1/log.ts";
import { useOf } from "../capacity.ts";
import type { Cluster } from "../cluster.ts";
import { ARCHITECTURE, CONSTRAINTS } from "./constraints.ts";
import { NO_CONTAINERS, type Demand, type Spot } from "./demand.ts";
import type { Filter, Obstacle } from "./filter.ts";
import { CPUSET } from "./cpuset.ts";
import { HOST } from "./host.ts";
import { AFFINITY, ANTI_AFFINITY, OWN_IDS, PORTS } from "./neighbours.ts";
import { NODE_STATE } from "./node-state.ts";
import { ROOM } from "./room.ts";
import { SPREAD } from "./spread.ts";
import { VOLUMES } from "./volumes.ts";
import { TRUST_ZONE } from "./zone.ts";

/** The filters in the order in which they are applied and reasons are given. */
const FILTERS: readonly Filter[] = [
  NODE_STATE,
  TRUST_ZONE,
  CONSTRAINTS,
  ARCHITECTURE,
  HOST,
  CPUSET,
  VOLUMES,
  PORTS,
  OWN_IDS,
  ANTI_AFFINITY,
  AFFINITY,
  SPREAD,
  ROOM,
];

/**
 * Returns the filters that can exclude nodes for this demand, so that rules it does not use cost nothing per node.
 */
export const filtersFor = (demand: Demand): readonly Filter[] =>
  FILTERS.filter((filter) => filter.concerns(demand));

/** The filters whose answer does not depend on which other containers are on the node. */
const LASTING: readonly Filter[] = [NODE_STATE, TRUST_ZONE, CONSTRAINTS, ARCHITECTURE, HOST, CPUSET, VOLUMES];
export const lastingFiltersFor = (demand: Demand): readonly Filter[] =>
  LASTING.filter((filter) => filter.concerns(demand));

export const firstBlocking = (filters: readonly Filter[], demand: Demand, spot: Spot): Filter | undefined => {
  for (const filter of filters) if (filter.blocks(demand, spot)) return filter;
  return undefined;
};

export const spotOf = (cluster: Cluster, name: string, node: Node): Spot => ({
  name,
  node,
  use: useOf(cluster, name),
  planned: NO_CONTAINERS,
});

/** Returns all reasons why the node does not take the container. */
export const obstaclesOf = (demand: Demand, spot: Spot): Obstacle[] =>
  filtersFor(demand).flatMap((filter) => filter.obstacles(demand, spot));
