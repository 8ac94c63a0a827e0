/**
 * Ranks nodes that fit so that the containers of a service are kept apart. A place is a single node, or all
 * nodes with the same value of a label if the service has a spread rule for that label. Does no I/O.
 */

import type { Container, Node } from "../../../proto/gen/godwit/v1/log.ts";
import { PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../../state/cluster.ts";
import { countByPlace, placeOf, spreadRulesOf } from "../../state/fit/spread-demand.ts";
import { takesContainers } from "./node-order.ts";
import { strategyOf } from "./score.ts";

/** Count for a node that is in no place, which ranks it after all nodes that are in one. */
const NOWHERE = 1_000_000;

/** Containers by place under one spread rule of a service's revision, including planned ones. */
interface Counted {
  readonly service: string;
  readonly revision: number;
  readonly label: string;
  /** Containers by place, without the one for which they were counted. */
  readonly counts: Map<string, number>;
  /** Places in which some node takes containers. */
  readonly places: ReadonlySet<string>;
  /** The smallest count of any place, and how many places have it; undefined until it is needed. */
  least: { readonly count: number; places: number } | undefined;
}

/** Number of containers of the same service at a node's place; fewer is better. */
export interface Rank {
  readonly of: (name: string, node: Node) => number;
  /** Smallest number that any node can have. */
  readonly least: () => number;
}

const leastOf = (counted: Counted): number => {
  if (counted.places.size === 0) return NOWHERE;
  if (counted.least === undefined) {
    const least = { count: Infinity, places: 0 };
    for (const place of counted.places) {
      const count = counted.counts.get(place) ?? 0;
      if (count < least.count) Object.assign(least, { count, places: 1 });
      else if (count === least.count) least.places += 1;
    }
    counted.least = least;
  }
  return counted.least.count;
};

/** Counts for one round: made once per service, and updated with what is placed in the round. */
export class Crowds {
  readonly #cluster: Cluster;
  readonly #counted = new Map<string, Counted>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Returns undefined when all nodes are equally good for the service. */
  rankFor(container: Container): Rank | undefined {
    const { service } = container;
    if (service === "") return undefined;
    const rules = spreadRulesOf(this.#cluster, container);
    const isPacked = strategyOf(this.#cluster, container) === PlacementStrategy.PACK;
    if (rules.length === 0 && isPacked) return undefined;
    const labels = rules.length === 0 ? [""] : rules.map(({ label }) => label);
    const counted = labels.map((label) => this.#count(container, label));
    return {
      of: (name, node) => {
        let crowd = 0;
        for (const { counts, label } of counted) {
          const place = placeOf(name, node, label);
          crowd += place === undefined ? NOWHERE : (counts.get(place) ?? 0);
        }
        return crowd;
      },
      least: () => counted.reduce((sum, one) => sum + leastOf(one), 0),
    };
  }

  add(nodeName: string, { service, serviceRevision }: Container): void {
    if (service === "") return;
    for (const counted of this.#counted.values()) {
      const { counts, label, least, places } = counted;
      if (counted.service !== service || counted.revision !== serviceRevision) continue;
      const place = placeOf(nodeName, this.#cluster.state.nodes[nodeName], label);
      if (place === undefined) continue;
      const before = counts.get(place) ?? 0;
      counts.set(place, before + 1);
      if (least?.count !== before || !places.has(place)) continue;
      least.places -= 1;
      if (least.places === 0) counted.least = undefined;
    }
  }

  #count(container: Container, label: string): Counted {
    const { allocation, id, service, serviceRevision: revision } = container;
    // A container that already has a node does not count against itself.
    const own = allocation === undefined ? "" : id;
    const key = JSON.stringify([service, revision, label, own]);
    let counted = this.#counted.get(key);
    if (counted === undefined) {
      const counts = countByPlace(this.#cluster, container, label);
      const places = placesOf(this.#cluster, label);
      counted = { service, revision, label, counts, places, least: undefined };
      this.#counted.set(key, counted);
    }
    return counted;
  }
}

const placesOf = ({ state }: Cluster, label: string): Set<string> => {
  const places = new Set<string>();
  for (const name in state.nodes) {
    const node = state.nodes[name];
    if (node === undefined || !takesContainers(node)) continue;
    const place = placeOf(name, node, label);
    if (place !== undefined) places.add(place);
  }
  return places;
};
