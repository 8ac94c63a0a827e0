/**
 * The requirements of a container, computed once and then compared with any number of nodes. Pure
 * functions.
 */

import { featuresOfAddresses, featuresOfConnectivity } from "../../../proto/contract/network.ts";
import { featuresFor } from "../../../proto/contract/rates.ts";
import { Feature, featuresOfSandbox } from "../../../proto/contract/sandbox.ts";
import { featureOfVolume, featuresOfMounts } from "../../../proto/contract/volumes.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { Container, Node, NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import {
  MigrationMode,
  type Constraint,
  type PublishedPort,
  type Resources,
} from "../../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { labelText } from "../../model/labels.ts";
import { nodesWithSameIds } from "../id-slots.ts";
import { imageOf } from "../image-of.ts";
import { limitsOf, roomOf, type Cluster, type NodeUse } from "../cluster.ts";
import type { LabelCounts } from "../placement-index.ts";
import { migrationOf, volumesOf, volumesWith } from "../sharing.ts";
import { volumesToCreate } from "../volumes.ts";
import { ownZone } from "../zones.ts";
import { spreadDemandsOf, type SpreadDemand } from "./spread-demand.ts";
import { matchText } from "../../../proto/settings/parse/placement.ts";

/** A label, and the nodes with containers that have this label (or whose anti-affinity names it). */
export interface LabelRule {
  readonly label: string;
  readonly nodes: LabelCounts | undefined;
}

export interface Demand {
  readonly container: Container;
  readonly limits: Resources;
  readonly constraints: readonly Constraint[];
  /** Architecture as OCI names it; empty means any. */
  readonly arch: string;
  readonly ports: readonly PublishedPort[];
  readonly portsOf: (node: string) => ReadonlyMap<number, string> | undefined;
  /** Nodes on which another container has the same user ids. */
  readonly sameIds: readonly string[];
  /** Whether the container takes any slot of user ids that is free on the node. */
  readonly needsIds: boolean;
  /** Labels of other containers that this one must not share a node with. */
  readonly apart: readonly LabelRule[];
  /** Own labels that the anti-affinity of other containers names. */
  readonly shunned: readonly LabelRule[];
  /** Labels of which the node must already have a container. */
  readonly beside: readonly LabelRule[];
  /** The node on which the container runs, if it does: the new node has to be compatible with it. */
  readonly source: NodeInfo | undefined;
  /**
   * True when the container is restarted from its image: then only nodes that cannot run its program at all
   * are excluded.
   */
  readonly isCold: boolean;
  /** The spread rules of its service that limit how unevenly the containers may be distributed. */
  readonly spread: readonly SpreadDemand[];
  /** Features of the kernel and the agent that the container uses. */
  readonly needs: readonly string[];
  /** The trust zone that the container must stay in; undefined means any. */
  readonly zone: string | undefined;
  readonly volumes: readonly Volume[];
  /** Name of one of `volumes` that the move of other containers is taking to another node. */
  readonly leavingVolume: string | undefined;
}

/**
 * A node as the container would find it: with what is promised there, and what is planned but not in the
 * state yet.
 */
export interface Spot {
  readonly name: string;
  readonly node: Node;
  readonly use: Readonly<NodeUse>;
  /** Containers with rules or labels that are planned for this node and that no index contains yet. */
  readonly planned: readonly Container[];
}

export interface DemandContext {
  readonly needs?: readonly string[];
  /** Mode of the move that the demand is computed for. */
  readonly mode?: MigrationMode;
  /** All planned containers that have labels or rules. */
  readonly planned?: readonly Container[];
}

const NO_VOLUMES: readonly Volume[] = [];
export const NO_CONTAINERS: readonly Container[] = [];

export const hasLabel = ({ spec }: Container, label: string): boolean => {
  for (const key in spec?.labels) if (labelText(key, spec.labels[key] ?? "") === label) return true;
  return false;
};
export const repels = ({ spec }: Container, label: string): boolean =>
  spec?.antiAffinity.some((match) => matchText(match) === label) === true;

/**
 * Whether no other container has the label. The first of the containers that want to be together may choose
 * any node.
 */
const isFirst = (
  cluster: Cluster,
  container: Container,
  nodes: LabelCounts | undefined,
  label: string,
  planned: readonly Container[],
): boolean => {
  if (!hasLabel(container, label) || planned.some((other) => hasLabel(other, label))) return false;
  if (nodes === undefined) return true;
  let own = 0;
  if (cluster.state.containers[container.id] === container) {
    if (container.allocation !== undefined) own += 1;
    if (container.migrationId !== "") own += 1;
  }
  let all = 0;
  for (const here of nodes.values()) {
    all += here;
    if (all > own) return false;
  }
  return true;
};

/** Returns the room that the container needs on its next node. One that starts anew there does not sleep. */
export const roomWanted = ({ index }: Cluster, container: Container, mode?: MigrationMode): Resources =>
  mode === MigrationMode.COLD || index.unplaced.has(container.id) ? limitsOf(container) : roomOf(container);

export const demandOf = (cluster: Cluster, container: Container, context: DemandContext = {}): Demand => {
  const { spec } = container;
  const { labelled, ports, repelling } = cluster.index.placement;
  const { mode, needs = [], planned = NO_CONTAINERS } = context;
  const beside: LabelRule[] = [];
  for (const match of spec?.affinity ?? []) {
    const label = matchText(match);
    const nodes = labelled.get(label);
    if (!isFirst(cluster, container, nodes, label, planned)) beside.push({ label, nodes });
  }
  const shunned: LabelRule[] = [];
  if (repelling.size > 0)
    for (const key in spec?.labels) {
      const label = labelText(key, spec.labels[key] ?? "");
      const nodes = repelling.get(label);
      if (nodes !== undefined) shunned.push({ label, nodes });
    }
  // A container that is only planned has not created its volumes yet.
  const volumes =
    spec?.volumes[0] === undefined
      ? NO_VOLUMES
      : [
          ...new Set([...volumesOf(cluster, container), ...volumesWith(cluster, container)]),
          ...volumesToCreate(cluster, container),
        ];
  return {
    container,
    limits: roomWanted(cluster, container, mode),
    constraints: spec?.constraints ?? [],
    arch: spec === undefined ? "" : (imageOf(cluster, spec)?.arch ?? ""),
    ports: spec?.ports ?? [],
    portsOf: (node) => ports.get(node),
    apart: (spec?.antiAffinity ?? []).map((match) => {
      const label = matchText(match);
      return { label, nodes: labelled.get(label) };
    }),
    sameIds: nodesWithSameIds(cluster, container),
    needsIds: container.allocation === undefined && isIsolated(spec),
    shunned,
    beside,
    // An unplaced container is started from its image, so it need not be compatible with an earlier node.
    source: cluster.index.unplaced.has(container.id)
      ? undefined
      : cluster.state.nodes[container.allocation?.node ?? ""]?.info,
    isCold: mode === MigrationMode.COLD,
    spread: spreadDemandsOf(cluster, container),
    needs: [
      ...needs,
      ...featuresOfSandbox(spec?.sandbox),
      ...featuresFor(spec?.limits),
      ...featuresOfMounts(spec?.volumes),
      ...volumes.map(featureOfVolume).filter((feature) => feature !== Feature.volumes),
      ...featuresOfAddresses(container.addresses),
      ...featuresOfConnectivity(cluster.state.connectivity),
    ],
    volumes,
    leavingVolume:
      container.migrationId === ""
        ? volumes.find((one) => migrationOf(cluster, one) !== undefined)?.name
        : undefined,
    zone: ownZone(cluster, container),
  };
};
