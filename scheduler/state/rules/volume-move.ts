/** Commands that move a volume which no container uses. The target gets a replica, which then becomes the volume. */

import { isId } from "../../../proto/contract/ids.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume, VolumeMoveBegun, VolumeMoveEnded } from "../../../proto/gen/godwit/v1/volume.ts";
import { holderCheck, noSuchVolume } from "./volumes.ts";
import { type Cluster, nameOf } from "../cluster.ts";
import { type Outcome, reject } from "../rejection.ts";
import { userOf } from "../sharing.ts";
import { carriedCheck, changeVolume, movingCheck } from "../volumes.ts";
import { zoneOf } from "../zones.ts";

/** Returns why the node cannot take the volume; undefined means that it can. */
export function volumeTargetCheck(cluster: Cluster, volume: Volume, node: string): Outcome {
  const refused = holderCheck(
    cluster,
    node,
    volume.replicaNode === node ? { ...volume, sizeBytes: 0 } : volume,
  );
  if (refused === undefined && zoneOf(cluster, node) !== zoneOf(cluster, volume.node))
    return reject("refused", `node ${node} is in another zone than ${volume.name}`);
  return refused;
}

function moveCheck(cluster: Cluster, volume: Volume, node: string, isDrained: boolean): Outcome {
  const { name } = volume;
  const user = userOf(cluster, volume);
  if (user !== undefined)
    return reject("refused", `${name} moves with ${nameOf(user)}: move that container, or remove it first`);
  if (!volume.made && (!isDrained || volume.importing))
    return reject("refused", `${name} has no files yet: remove it, and create it on ${node}`);
  if (volume.node === node) return reject("refused", `${name} is on ${node} already`);
  if (cluster.state.nodes[volume.node]?.state !== NodeState.READY)
    return reject("refused", `${name} is on ${volume.node}, which is lost`);
  return volumeTargetCheck(cluster, volume, node);
}

export function volumeMoveBegun(cluster: Cluster, { drainId, id, name, node }: VolumeMoveBegun): Outcome {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  if (!isId(id)) return reject("invalid", `${id} is not a valid id of a move`);
  const drain = drainId === undefined ? undefined : cluster.state.nodes[volume.node]?.drain;
  if (drain?.id !== drainId || (drain !== undefined && drain.outcome !== ""))
    return reject("refused", `the node of ${name} is not being drained`);
  const refused =
    movingCheck(volume) ??
    moveCheck(cluster, volume, node, drain !== undefined) ??
    carriedCheck(cluster, volume);
  if (refused !== undefined) return refused;
  drain?.all?.moves.push({ name, to: node });
  const move = { id, formerReplicaNode: volume.replicaNode };
  // A volume without files has nothing to copy.
  changeVolume(cluster, volume, volume.made ? { move, moveError: "", replicaNode: node } : { node });
  return undefined;
}

export function volumeMoveEnded(cluster: Cluster, { error, id, name }: VolumeMoveEnded): Outcome {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  const { generation, move, replicaNode: target } = volume;
  if (move?.id !== id) return reject("refused", `${name} is not being moved`);
  if (error === "" && cluster.state.nodes[target]?.state !== NodeState.READY)
    return reject("refused", `node ${target} is lost`);
  changeVolume(
    cluster,
    volume,
    error === ""
      ? { move: undefined, node: target, replicaNode: "", generation: generation + 1 }
      : { move: undefined, moveError: error, replicaNode: move.formerReplicaNode },
  );
  return undefined;
}
