/**
 * Indexes over the containers of all nodes that placement needs. They are derived from the state, command by
 * command.
 */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { lastHostPortOf } from "../../proto/contract/network.ts";
import { RATES, type Rates } from "../../proto/contract/rates.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import type { PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { labelText } from "../model/labels.ts";
import { matchText } from "../../proto/settings/parse/placement.ts";

/** Number of containers on each node that have a label, or whose anti-affinity names it. */
export type LabelCounts = ReadonlyMap<string, number>;

export interface ProjectUse extends Rates {
  memoryBytes: number;
  cpuMillis: number;
  diskBytes: number;
  containers: number;
  volumes: number;
  /** These bytes are also part of `diskBytes`. */
  volumeBytes: number;
}

export const NO_USE: Readonly<ProjectUse> = {
  memoryBytes: 0,
  cpuMillis: 0,
  diskBytes: 0,
  containers: 0,
  volumes: 0,
  volumeBytes: 0,
};

export interface PlacementIndex {
  /**
   * Number of containers with each label, by label and node. Containers that come to the node or leave it
   * count too.
   */
  readonly labelled: Map<string, Map<string, number>>;
  /** Number of containers whose anti-affinity names each label, by label and node. */
  readonly repelling: Map<string, Map<string, number>>;
  /** The container that each published host port leads to, by node and `portKeys`. */
  readonly ports: Map<string, Map<number, string>>;
  readonly projects: Map<string, ProjectUse>;
  /** Number of containers with each priority. */
  readonly priorities: Map<number, number>;
  /** Containers that are being stopped to make room for others. */
  readonly preempted: Set<string>;
}

export const emptyPlacementIndex = (): PlacementIndex => ({
  labelled: new Map(),
  repelling: new Map(),
  ports: new Map(),
  projects: new Map(),
  priorities: new Map(),
  preempted: new Set(),
});

/** Changes since placements were last planned. The planner clears them. */
export interface PlacementNews {
  /** Nodes that may now take containers that they did not take before. */
  readonly freed: Set<string>;
  /**
   * Nodes with other relevant changes: they got a container that others want to be beside, or take no more
   * containers.
   */
  readonly gained: Set<string>;
  /** Containers that now need a node. */
  readonly seeking: Set<string>;
}

export const projectOf = (container: Container): string => container.spec?.project || DEFAULT_PROJECT;
export const priorityOf = (container: Container): number => container.spec?.priority ?? 0;
/** Returns a number for each host port of a published port or range. */
export const portKeys = (port: PublishedPort): number[] =>
  Array.from(
    { length: lastHostPortOf(port) - port.hostPort + 1 },
    (_, at) => (port.hostPort + at) * 2 + (port.protocol === "udp" ? 1 : 0),
  );

const count = (map: Map<string, Map<string, number>>, label: string, node: string, sign: 1 | -1): void => {
  let nodes = map.get(label);
  if (nodes === undefined) map.set(label, (nodes = new Map<string, number>()));
  const next = (nodes.get(node) ?? 0) + sign;
  if (next !== 0) nodes.set(node, next);
  else {
    nodes.delete(node);
    if (nodes.size === 0) map.delete(label);
  }
};

/** Adds a container to the indexes of a node, or removes it from them. */
export const settleOn = (
  index: PlacementIndex,
  news: PlacementNews,
  node: string,
  { id, spec }: Container,
  sign: 1 | -1,
): void => {
  if (sign === -1) news.freed.add(node);
  if (spec === undefined) return;
  let labelled = false;
  for (const key in spec.labels) {
    labelled = true;
    count(index.labelled, labelText(key, spec.labels[key] ?? ""), node, sign);
  }
  if (sign === 1 && labelled) news.gained.add(node);
  for (const match of spec.antiAffinity) count(index.repelling, matchText(match), node, sign);
  for (const key of spec.ports.flatMap(portKeys)) {
    let taken = index.ports.get(node);
    if (sign === 1) {
      if (taken === undefined) index.ports.set(node, (taken = new Map<number, string>()));
      taken.set(key, id);
    } else if (taken?.get(key) === id) {
      taken.delete(key);
      if (taken.size === 0) index.ports.delete(node);
    }
  }
};

const countFor = ({ projects }: PlacementIndex, project: string, change: (use: ProjectUse) => void): void => {
  const use = projects.get(project) ?? { ...NO_USE };
  change(use);
  if (use.containers === 0 && use.volumes === 0) projects.delete(project);
  else projects.set(project, use);
};

export const countVolume = (index: PlacementIndex, { project, sizeBytes }: Volume, sign: 1 | -1): void =>
  countFor(index, project, (use) => {
    use.volumes += sign;
    use.volumeBytes += sign * sizeBytes;
    use.diskBytes += sign * sizeBytes;
  });

/** Adds a container to the indexes that do not depend on its node, or removes it from them. */
export const countContainer = (index: PlacementIndex, container: Container, sign: 1 | -1): void => {
  const limits = container.spec?.limits;
  countFor(index, projectOf(container), (use) => {
    use.memoryBytes += sign * (limits?.memoryBytes ?? 0);
    use.cpuMillis += sign * (limits?.cpuMillis ?? 0);
    use.diskBytes += sign * (limits?.diskBytes ?? 0);
    for (const { of } of RATES) if (limits?.[of]) use[of] = (use[of] ?? 0) + sign * limits[of] || undefined;
    use.containers += sign;
  });

  const priority = priorityOf(container);
  const alike = (index.priorities.get(priority) ?? 0) + sign;
  if (alike === 0) index.priorities.delete(priority);
  else index.priorities.set(priority, alike);

  const { allocation, preemption } = container;
  if (sign === 1 && allocation !== undefined && preemption?.endedAtMs === 0)
    index.preempted.add(container.id);
  else index.preempted.delete(container.id);
};
