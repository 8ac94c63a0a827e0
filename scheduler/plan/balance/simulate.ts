/** Computes the loads of all nodes as they will be after the moves that are under way or planned. Does no I/O. */

import { MigrationState, NodeState, type Container, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";
import { isSavingPower } from "../../state/power.ts";
import type { ContainerLoad, LoadBook } from "./load.ts";
import { nodeLoadOf, shifted, strainIn, useOf, weightOf, type NodeLoad, type Resource } from "./node-load.ts";

export class Simulation {
  readonly #loads = new Map<string, NodeLoad>();
  /** Mean strain of each resource before any planned move, with the nodes weighted by their cores. */
  readonly means: Readonly<Record<Resource, number>>;

  /** Covers nodes that report and are not lost. A node that is being drained empties itself and is left out. */
  constructor(cluster: Cluster, book: LoadBook, nowMs: number) {
    for (const [name, node] of Object.entries(cluster.state.nodes)) {
      const usage = book.node(name);
      if (usage === undefined || node.info === undefined || exclusionOf(node) !== undefined) continue;
      if (!book.isSilent(name, nowMs)) this.#loads.set(name, nodeLoadOf(node.info, usage));
    }
    for (const id of cluster.index.moving) {
      const migration = cluster.state.migrations[id];
      if (migration?.state !== MigrationState.RUNNING) continue;
      const load = book.container(migration.containerId);
      const container = cluster.state.containers[migration.containerId];
      if (load !== undefined && container !== undefined)
        this.move(container, load, migration.from, migration.to);
    }
    const all = [...this.loads];
    const cores = Math.max(
      0.001,
      all.reduce((sum, load) => sum + load.cores, 0),
    );
    const mean = (resource: Resource): number =>
      all.reduce((sum, load) => sum + load.cores * strainIn(resource, load), 0) / cores;
    this.means = { cpu: mean("cpu"), memory: mean("memory"), disk: mean("disk") };
  }

  get loads(): Iterable<NodeLoad> {
    return this.#loads.values();
  }
  get size(): number {
    return this.#loads.size;
  }
  of(name: string): NodeLoad | undefined {
    return this.#loads.get(name);
  }

  /** How far the node is above the mean. Each resource counts by itself, so that full memory does not hide a lack of CPU. */
  excessOf(load: NodeLoad): number {
    const { cpu, disk, memory } = this.means;
    return Math.max(strainIn("cpu", load) - cpu, strainIn("memory", load) - memory, load.disk - disk);
  }
  /** How far the node is below the mean, in the resource where that is most. */
  slackOf(load: NodeLoad): number {
    const { cpu, disk, memory } = this.means;
    return Math.max(cpu - strainIn("cpu", load), memory - strainIn("memory", load), disk - load.disk);
  }

  move(container: Container, load: ContainerLoad, from: string, to: string): void {
    const [source, target] = [this.#loads.get(from), this.#loads.get(to)];
    if (source !== undefined) this.#loads.set(from, shifted(source, useOf(load, source), -1));
    if (target !== undefined)
      this.#loads.set(
        to,
        shifted(target, source === undefined ? load : weightOf([container], load, source), 1),
      );
  }
}

/** Why a node takes no part in balancing at all; undefined when it does. */
export const exclusionOf = (node: Node): string | undefined => {
  if (isSavingPower(node)) return "saves power";
  if (node.state === NodeState.LOST) return "lost";
  return node.drain?.outcome === "" ? "is being drained" : undefined;
};
