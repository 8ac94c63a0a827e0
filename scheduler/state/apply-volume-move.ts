/** Commands that move a volume which no container uses. The target gets a replica, which then becomes the volume. */

import { isId } from "../../proto/contract/ids.ts";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Volume, VolumeMoveBegun, VolumeMoveEnded } from "../../proto/gen/godwit/v1/volume.ts";
import { holderCheck, noSuchVolume } from "./apply-volume.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { type Outcome, reject } from "./rejection.ts";
import { changeVolume, movingCheck, userOf } from "./volumes.ts";
import { zoneOf } from "./zones.ts";

function moveCheck(cluster: Cluster, volume: Volume, node: string): Outcome {
  const { name } = volume;
  const user = userOf(cluster, volume);
  if (user !== undefined)
    return reject("refused", `${name} moves with ${nameOf(user)}: move that container, or remove it first`);
  if (!volume.made) return reject("refused", `${name} has no files yet: remove it, and create it on ${node}`);
  if (volume.node === node) return reject("refused", `${name} is on ${node} already`);
  if (cluster.state.nodes[volume.node]?.state !== NodeState.READY)
    return reject("refused", `${name} is on ${volume.node}, which is lost`);
  const refused = holderCheck(cluster, node, volume.replicaNode === node ? 0 : volume.sizeBytes);
  if (refused === undefined && zoneOf(cluster, node) !== zoneOf(cluster, volume.node))
    return reject("refused", `node ${node} is in another zone than ${name}`);
  return refused;
}

export function volumeMoveBegun(cluster: Cluster, { id, name, node }: VolumeMoveBegun): Outcome {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  if (!isId(id)) return reject("invalid", `${id} is not a valid id of a move`);
  const refused = movingCheck(volume) ?? moveCheck(cluster, volume, node);
  if (refused !== undefined) return refused;
  const move = { id, formerReplicaNode: volume.replicaNode };
  changeVolume(cluster, volume, { move, moveError: "", replicaNode: node });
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
