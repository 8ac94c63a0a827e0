/**
 * Places containers while they are being created, so that one log entry does both. The client then waits for
 * one append and not for a planning round as well. Pure functions.
 */

import { Container, DesiredState, type Command } from "../../../proto/gen/godwit/v1/log.ts";
import { nextEpoch, type Cluster } from "../../state/cluster.ts";
import { command } from "../../state/command.ts";
import { optionsFor } from "./unplaced.ts";
import { placeOne, PlannedUse } from "./choose-node.ts";
import type { ObservedNodes } from "../observed-cluster.ts";

const NEW = Container.fromPartial({ desired: DesiredState.RUNNING });

/**
 * Returns the placements to append to `commands`, which are about to be applied to the present cluster.
 * Returns none when the next planning round has to decide: while other containers wait for a node, which may
 * be older or more important, and for a container for which no node has room. A placement that no longer fits
 * when it is applied is rejected, like any other.
 */
export const placeAtOnce = (
  cluster: Cluster,
  seen: ObservedNodes,
  commands: readonly Command[],
): Command[] => {
  const { containers } = cluster.state;
  const created: Container[] = [];
  const placed = new Map<string, string>();
  for (const { command: one } of commands)
    if (one?.$case === "containerCreated") {
      const { id, spec } = one.value;
      if (spec !== undefined && containers[id] === undefined) created.push({ ...NEW, id, spec });
    } else if (one?.$case === "allocationPlaced") placed.set(one.value.containerId, one.value.node);
  if (created.length === 0) return [];
  const { stranded, unplaced } = cluster.index;
  // Containers that wait for their files on a lost node do not compete for other nodes.
  if (unplaced.size > stranded.size)
    for (const id of unplaced) if (!placed.has(id) && !stranded.has(id)) return [];
  const planned = new PlannedUse(cluster);
  for (const [id, node] of placed) {
    const container = containers[id];
    if (container !== undefined) planned.add(node, container);
  }
  // As in a round, the more important ones of the new containers come first.
  created.sort((a, b) => (b.spec?.priority ?? 0) - (a.spec?.priority ?? 0));
  return created.flatMap((container) => {
    const node = placeOne(cluster, container, optionsFor(container, { planned, seen }));
    if (node === undefined) return [];
    planned.add(node, container);
    return command("allocationPlaced", { containerId: container.id, node, epoch: nextEpoch(container) });
  });
};
