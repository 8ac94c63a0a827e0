/**
 * How the containers of a service are distributed over places: single nodes, or all nodes with the same value
 * of a label. Pure functions.
 */

import { MigrationState, NodeState, type Container, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import type { SpreadRule } from "../../../proto/gen/godwit/v1/service.ts";
import { attributeOf, satisfies } from "../../model/labels.ts";
import type { Cluster } from "../cluster.ts";
import { isInReserve } from "../power.ts";

/** A spread rule that limits how uneven the distribution may be, with the present numbers. */
export interface SpreadDemand {
  readonly label: string;
  readonly maxSkew: number;
  readonly counts: ReadonlyMap<string, number>;
  /** The lowest count among the places that accept containers. */
  readonly least: number;
}

/** Returns the node's name, or its value for the label; undefined means that it has none. */
export const placeOf = (name: string, node: Node | undefined, label: string): string | undefined =>
  label === "" ? name : node === undefined ? undefined : attributeOf(name, node, label);

/** Returns the node that a container is on, or is being moved to. */
const nodeOf = ({ state }: Cluster, { allocation, migrationId }: Container): string | undefined => {
  const migration = state.migrations[migrationId];
  return migration?.state === MigrationState.RUNNING ? migration.to : allocation?.node;
};

/**
 * Counts the other containers of the same service and revision by place. Those of another revision are about
 * to be replaced.
 */
export const countByPlace = (cluster: Cluster, container: Container, label: string): Map<string, number> => {
  const counts = new Map<string, number>();
  for (const id of cluster.index.ofService.get(container.service) ?? []) {
    const other = cluster.state.containers[id];
    if (other === undefined || id === container.id || other.removing || other.retiring) continue;
    if (other.serviceRevision !== container.serviceRevision) continue;
    const name = nodeOf(cluster, other);
    const place = name === undefined ? undefined : placeOf(name, cluster.state.nodes[name], label);
    if (place !== undefined) counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  return counts;
};

export const spreadRulesOf = (cluster: Cluster, { service }: Container): readonly SpreadRule[] =>
  service === "" ? [] : (cluster.state.services[service]?.spec?.spread ?? []);

const fewest = (
  { state }: Cluster,
  { spec }: Container,
  label: string,
  counts: ReadonlyMap<string, number>,
): number => {
  let least = Infinity;
  for (const [name, node] of Object.entries(state.nodes)) {
    // A host that saves power counts too, so that it is switched on when the spread rule needs it.
    if (!isInReserve(node) && (node.state !== NodeState.READY || !node.schedulable)) continue;
    if (spec?.constraints.every((constraint) => satisfies(name, node, constraint)) === false) continue;
    const place = placeOf(name, node, label);
    if (place !== undefined) least = Math.min(least, counts.get(place) ?? 0);
  }
  return least === Infinity ? 0 : least;
};

/** Returns the spread rules that must be kept; those without `maxSkew` are only preferences. */
export const spreadDemandsOf = (cluster: Cluster, container: Container): SpreadDemand[] =>
  spreadRulesOf(cluster, container)
    .filter(({ maxSkew }) => maxSkew > 0)
    .map(({ label, maxSkew }) => {
      const counts = countByPlace(cluster, container, label);
      return { label, maxSkew, counts, least: fewest(cluster, container, label, counts) };
    });
