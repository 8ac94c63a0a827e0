/**
 * Trust zones. Operators divide the hosts into zones, and the memory and files of a container never reach a
 * host of another zone. Hosts without a zone belong together as if they had one, so nothing changes for a
 * cluster without zones.
 */

import { isName } from "../../proto/contract/ids.ts";
import type { Container, NodeZoneSet } from "../../proto/gen/godwit/v1/log.ts";
import { quoted } from "../../proto/settings/invalid.ts";
import type { Cluster } from "./cluster.ts";
import { noSuchNode, reject, type Outcome } from "./rejection.ts";
import { ZONE } from "../../proto/contract/node-labels.ts";

/** The part of a cluster that says which zones there are. */
interface Zoned {
  readonly state: {
    readonly nodes: { readonly [name: string]: { readonly zone?: string | undefined } };
    readonly formerZones: { readonly [name: string]: string };
  };
}

/** Returns the zone of a node, even after it was removed; empty means none. */
export const zoneOf = ({ state }: Zoned, node: string): string =>
  state.nodes[node]?.zone ?? state.formerZones[node] ?? "";

/** Returns the zone in words that can follow "in". */
export const zoneWords = (zone: string): string => (zone === "" ? "no zone" : `the zone ${zone}`);

/**
 * Whether the specification names a zone: its author then decides where the containers of the service may start.
 */
const saysZone = ({ spec }: Container): boolean =>
  spec?.constraints.some(({ key, unequal }) => key === ZONE && !unequal) === true;

/**
 * Returns the zone of a service: that of its oldest container with a node, or of the last container that was
 * removed.
 */
const zoneOfService = (cluster: Pick<Cluster, "index" | "state">, service: string): string | undefined => {
  for (const id of cluster.index.ofService.get(service) ?? []) {
    const node = cluster.state.containers[id]?.allocation?.node;
    if (node !== undefined) return zoneOf(cluster, node);
  }
  return cluster.state.services[service]?.releasedZone;
};

/** Returns the zone that the container must stay in; undefined means that it may start in any. */
export const ownZone = (
  cluster: Pick<Cluster, "index" | "state">,
  container: Container,
): string | undefined => {
  if (!cluster.state.zoned) return undefined;
  const { allocation, releasedZone, service } = container;
  if (allocation !== undefined) return zoneOf(cluster, allocation.node);
  if (releasedZone !== undefined) return releasedZone;
  return service === "" || saysZone(container) ? undefined : zoneOfService(cluster, service);
};

/** Records the zone of a container. Call this before the container loses its allocation or is forgotten. */
export const rememberZone = (cluster: Cluster, container: Container): void => {
  const node = container.allocation?.node;
  if (!cluster.state.zoned || node === undefined) return;
  container.releasedZone = zoneOf(cluster, node);
  const service = cluster.state.services[container.service];
  if (service !== undefined) service.releasedZone = container.releasedZone;
};

export const nodeZoneSet = (cluster: Cluster, { node: name, zone }: NodeZoneSet): Outcome => {
  const { index, state } = cluster;
  const node = state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (zone !== "" && !isName(zone))
    return reject(
      "invalid",
      `${quoted(zone)} is not a valid zone name: use 1 to 63 lower-case letters, digits and dashes`,
    );
  const before = node.zone ?? "";
  if (before === zone && state.zoned) return undefined;
  for (const id of index.moving) {
    const { containerName = "", from, to } = state.migrations[id] ?? {};
    if (from === name || to === name)
      return reject(
        "refused",
        `${containerName} is being moved from ${from} to ${to}: try again after the move`,
      );
  }
  const held = index.onNode.get(name)?.size ?? 0;
  // Containers that were placed in the node's present zone must not get into another one together with the
  // node.
  if (before !== "" && held > 0)
    return reject(
      "refused",
      `node ${name} has ${held} ${held === 1 ? "container" : "containers"} of ${zoneWords(before)}, which would leave that zone together with the node: drain the node first ("godwit node drain ${name} --all")`,
    );
  const volumes = [...(index.volumes.onNode.get(name) ?? [])].toSorted();
  const bound = volumes.find((one) => before !== "" || state.volumes[one]?.replicaNode !== "");
  if (bound !== undefined && before !== zone)
    return reject(
      "refused",
      `node ${name} has the volume ${bound} or its replica, which must stay in ${zoneWords(before)}`,
    );
  state.zoned = true;
  if (zone === "") delete node.zone;
  else node.zone = zone;
  cluster.altered.add(name);
  cluster.news.freed.add(name);
  return undefined;
};
