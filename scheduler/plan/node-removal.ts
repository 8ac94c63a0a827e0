/** Says what the removal of a lost node means for its containers and volumes. Pure. */

import { type Container, DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { isHeldBySource } from "../state/rules/migrations.ts";
import { replicaFitCheck } from "../state/rules/volumes.ts";
import { newestCheckpoint } from "../state/checkpoint-fit.ts";
import { failoverCheckpoints } from "../state/checkpoint-schedule.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { needsItsFiles } from "../state/failover.ts";
import { isSpent } from "../state/run-once.ts";
import { userOf, volumesOf } from "../state/sharing.ts";
import { isAsleep } from "../state/sleep.ts";
import type { ObservedNodes } from "./observed-cluster.ts";
import { choosePlacement } from "./placement/choose-node.ts";
import { waysBack } from "./stranded.ts";
import { allCopiedAtMs } from "./volume-health.ts";
import { wayOut } from "./volume-warnings.ts";
import { formatTime } from "../model/quantity.ts";

export interface NodeRemoval {
  /** Names of the containers that are resumed from their frozen copy on the source host of their move. */
  readonly returned: readonly string[];
  /** Names of the containers that are placed again and restarted from their image. */
  readonly placedAnew: readonly string[];
  /** Says what happens to the other containers, and to volumes without a container. */
  readonly notices: readonly string[];
}

/** Returns what happens to the container; undefined means that it simply restarts from its image. */
function fateOf(cluster: Cluster, seen: ObservedNodes, container: Container): string | undefined {
  if (container.removing || container.retiring) return "is removed";
  const [volume] = volumesOf(cluster, container);
  const atMs = volume === undefined ? 0 : allCopiedAtMs(cluster, seen, container);
  if (volume !== undefined && atMs === 0)
    return `does not start without its volume ${volume.name}: ${wayOut(cluster, seen, volume)}`;
  if (container.desired !== DesiredState.RUNNING || isSpent(container))
    return "stays stopped, and has lost its own files";
  if (volume !== undefined) {
    const obstacle = replicaFitCheck(cluster, container, volume.replicaNode)?.message;
    return obstacle === undefined
      ? `restarts from its image on ${volume.replicaNode}, with its volumes as they were at ${formatTime(atMs)}`
      : `waits, because ${obstacle}`;
  }
  const [checkpoint] = failoverCheckpoints(cluster, container);
  if (checkpoint !== undefined)
    return `is restored from its checkpoint of ${formatTime(checkpoint.startedAtMs)} as soon as ${checkpoint.keepers.join(" or ")} can take it`;
  if (needsItsFiles(cluster, container) && newestCheckpoint(cluster, container.id) !== undefined)
    return `waits, because it has no checkpoint that is on schedule: ${waysBack(cluster, container)}`;
  const placement = choosePlacement(cluster, container);
  return "failure" in placement ? `waits, because ${placement.failure}` : undefined;
}

/** @param held the containers that the node has */
export function removalOf(
  cluster: Cluster,
  seen: ObservedNodes,
  node: string,
  held: readonly Container[],
): NodeRemoval {
  const { index, state } = cluster;
  const removal = { returned: [] as string[], placedAnew: [] as string[], notices: [] as string[] };
  for (const container of held) {
    const migration = state.migrations[container.migrationId];
    if (migration?.to === node && isHeldBySource(cluster, migration)) {
      removal.returned.push(nameOf(container));
      continue;
    }
    if (isAsleep(container)) removal.notices.push(`${nameOf(container)} was asleep, and has lost its memory`);
    const fate = fateOf(cluster, seen, container);
    if (fate === undefined) removal.placedAnew.push(nameOf(container));
    else removal.notices.push(`${nameOf(container)} ${fate}`);
  }
  for (const volume of [...(index.volumes.onNode.get(node) ?? [])].flatMap(
    (name) => state.volumes[name] ?? [],
  ))
    if (volume.node === node && volume.made && userOf(cluster, volume) === undefined)
      removal.notices.push(`the volume ${volume.name} was on ${node}: ${wayOut(cluster, seen, volume)}`);
  return removal;
}
