/** Decides what happens to the unused volumes of a node that is being drained. Pure functions. */

import { type Drain, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { someOf } from "../model/quantity.ts";
import { volumeTargetCheck } from "../state/rules/volume-move.ts";
import { unpromisedDisk } from "../state/capacity.ts";
import type { Cluster } from "../state/cluster.ts";
import { migrationOf, userOf, usersBeside } from "../state/sharing.ts";
import { MOVE_ATTEMPTS } from "./drain-course.ts";

export interface VolumeCourse {
  readonly name: string;
  /** "copy" means that its move can begin now. */
  readonly kind: "copy" | "moving" | "moved" | "wait" | "failed";
  readonly to: string;
  readonly why: string;
}

/** Whether a container's move takes the volume along: that of its own user, or of a user of its group. */
const movesWithContainers = (cluster: Cluster, volume: Volume): boolean =>
  userOf(cluster, volume) !== undefined ||
  migrationOf(cluster, volume) !== undefined ||
  usersBeside(cluster, volume).some(({ allocation }) => allocation?.node === volume.node);

export const unusedVolumesOn = (cluster: Cluster, node: string): Volume[] =>
  [...(cluster.index.volumes.onNode.get(node) ?? [])]
    .toSorted()
    .flatMap((name) => cluster.state.volumes[name] ?? [])
    .filter((volume) => volume.node === node && !movesWithContainers(cluster, volume));

/** Prefers a node to which no move has failed, then the replica's, then the one with the most room. */
function courseOf(cluster: Cluster, volume: Volume, tried: readonly string[]): Omit<VolumeCourse, "name"> {
  const without = (kind: "wait" | "failed", why: string) => ({ kind, to: "", why });
  if (volume.move !== undefined) return { kind: "moving", to: volume.replicaNode, why: "is moving" };
  if (cluster.state.nodes[volume.node]?.state !== NodeState.READY) return without("wait", "its node is lost");
  if (volume.importing) return without("failed", "its import has not finished");
  if (tried.length >= MOVE_ATTEMPTS)
    return without("failed", `failed to move ${tried.length} times, last: ${volume.moveError}`);
  const others = Object.keys(cluster.state.nodes)
    .filter((node) => node !== volume.node)
    .toSorted()
    .map((node) => ({
      node,
      refused: volumeTargetCheck(cluster, volume, node),
      rank: tried.includes(node) ? 2 : node === volume.replicaNode ? 0 : 1,
      free: unpromisedDisk(cluster, node),
    }));
  const [best] = others
    .filter(({ refused }) => refused === undefined)
    .sort((a, b) => a.rank - b.rank || b.free - a.free);
  if (best !== undefined) return { kind: "copy", to: best.node, why: "" };
  return without(
    "failed",
    someOf(others.flatMap(({ refused }) => refused?.message ?? [])) || "there is no other node",
  );
}

/** Returns nothing unless the drain is to move unused volumes. */
export function volumeCoursesOf(cluster: Cluster, node: string, drain: Drain | undefined): VolumeCourse[] {
  if (drain?.all === undefined) return [];
  const begun = Map.groupBy(drain.all.moves, ({ name }) => name);
  const moved = [...begun].flatMap(([name, moves]): VolumeCourse[] => {
    const to = moves.at(-1)?.to ?? "";
    return cluster.state.volumes[name]?.node === to ? [{ name, kind: "moved", to, why: "" }] : [];
  });
  const here = unusedVolumesOn(cluster, node).map((volume) => ({
    name: volume.name,
    ...courseOf(cluster, volume, begun.get(volume.name)?.map(({ to }) => to) ?? []),
  }));
  return [...moved, ...here];
}
