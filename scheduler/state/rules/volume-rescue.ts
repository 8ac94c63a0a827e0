/** Commands by which an operator gives a volume other files: a kept copy, or its replica. */

import { foreignName, isFullName } from "../../../proto/contract/full-names.ts";
import { isId } from "../../../proto/contract/ids.ts";
import { hasSharedVolume } from "../../../proto/contract/volumes.ts";
import { type Container, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { Volume, type VolumeRestored, type VolumeTakenOver } from "../../../proto/gen/godwit/v1/volume.ts";
import { checkVolumeName, checkVolumeSettings } from "../../../proto/settings/check/volumes.ts";
import { beginOn, replaceCheck } from "./checkpoints.ts";
import { diskCheck, noSuchVolume, replicaFitCheck, restartCheck, takeOverReplicas } from "./volumes.ts";
import { relocate } from "./volume-sharers.ts";
import { type Cluster, indexVolume, nameOf, nextEpoch } from "../cluster.ts";
import { volumeQuotaCheck } from "../quota.ts";
import { type ApplyContext, noSuchNode, type Outcome, outcomeOf, reject } from "../rejection.ts";
import { userOf, usersBeside, usersOf, volumesWith } from "../sharing.ts";
import { carriedCheck, movingCheck } from "../volumes.ts";
import { oldReplicaCheck } from "../old-rules.ts";

const readyCheck = ({ state }: Cluster, node: string): Outcome => {
  if (state.nodes[node] === undefined) return noSuchNode(node);
  return state.nodes[node].state === NodeState.READY ? undefined : reject("refused", `node ${node} is lost`);
};

/** Returns why the files under these containers cannot be replaced: one of them may still run. */
const allEndedCheck = (cluster: Cluster, containers: readonly Container[]): Outcome =>
  containers.map((one) => replaceCheck(cluster, one, nextEpoch(one))).find(Boolean);

/** Returns why the container cannot have this volume in place of its present one of that name. */
function userCheck(cluster: Cluster, user: Container, volume: Volume, epoch: number): Outcome {
  const { name, node } = volume;
  const others = volumesWith(cluster, user).filter((one) => one.name !== name);
  const refused =
    replaceCheck(cluster, user, epoch) ??
    allEndedCheck(cluster, usersOf(cluster, volume)) ??
    oldReplicaCheck(cluster, [volume, ...others]);
  const there = cluster.state.nodes[node];
  if (refused !== undefined || there === undefined || user.allocation?.node === node) return refused;
  if (others.length > 0)
    return reject(
      "refused",
      `these files are on ${node}, and the other volumes of ${nameOf(user)} are not: move it there first, or use --name`,
    );
  return restartCheck(cluster, user, node, there);
}

export function volumeRestored(
  cluster: Cluster,
  { epoch, replaces, volume: given = Volume.create() }: VolumeRestored,
  { atMs }: ApplyContext,
): Outcome {
  const { copies, fileSystem, id, keptCopy = "", name, node, project, sizeBytes } = given;
  const volume = Volume.fromPartial({
    ...{ id, name, project, sizeBytes, copies, fileSystem, node, keptCopy },
    ...{ made: true, createdAtMs: atMs },
  });
  const present = cluster.state.volumes[name];
  if (!isId(id) || keptCopy === "") return reject("invalid", "a restored volume needs an id and a kept copy");
  const foreign = isFullName(name) ? foreignName("volume", name, project) : undefined;
  if (foreign !== undefined) return reject("invalid", foreign);
  if ((present?.id ?? "") !== replaces || (present?.project ?? project) !== project)
    return reject("exists", `there is another volume named ${name}: use --name`);
  const user = present === undefined ? undefined : userOf(cluster, present);
  const freedBytes = present?.sizeBytes ?? 0;
  const isThere = [present?.node, present?.replicaNode].includes(node);
  // Kept files can also be restored on a cordoned node.
  const refused =
    outcomeOf(() => checkVolumeName(name)) ??
    outcomeOf(() => checkVolumeSettings(given)) ??
    readyCheck(cluster, node) ??
    (present === undefined ? undefined : movingCheck(present)) ??
    (user === undefined ? undefined : userCheck(cluster, user, volume, epoch)) ??
    carriedCheck(cluster, volume) ??
    volumeQuotaCheck(cluster, project, { bytes: sizeBytes - freedBytes, volumes: present ? 0 : 1 }) ??
    diskCheck(cluster, node, sizeBytes - (isThere ? freedBytes : 0));
  if (refused !== undefined) return refused;
  if (present !== undefined) indexVolume(cluster, present, -1);
  indexVolume(cluster, (cluster.state.volumes[name] = volume), 1);
  const elsewhere = usersOf(cluster, volume).filter(
    ({ allocation }) => allocation && allocation.node !== node,
  );
  if (hasSharedVolume(user?.spec)) relocate(cluster, elsewhere, node, atMs);
  else if (user !== undefined && user.allocation?.node !== node)
    beginOn(cluster, user, { node, epoch, atMs });
  return undefined;
}

export function volumeTakenOver(
  cluster: Cluster,
  { epoch, generation, name }: VolumeTakenOver,
  { atMs }: ApplyContext,
): Outcome {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  const { replicaNode: node } = volume;
  if (volume.generation !== generation || node === "")
    return reject("refused", `${name} has no such replica any more`);
  const user = userOf(cluster, volume) ?? usersBeside(cluster, volume)[0];
  const sharers = hasSharedVolume(user?.spec)
    ? usersBeside(cluster, volume).filter(({ allocation, removing }) => allocation !== undefined && !removing)
    : undefined;
  const refused =
    movingCheck(volume) ??
    readyCheck(cluster, node) ??
    (user === undefined
      ? undefined
      : ((sharers === undefined ? replaceCheck(cluster, user, epoch) : allEndedCheck(cluster, sharers)) ??
        replicaFitCheck(cluster, user, node)));
  if (refused !== undefined) return refused;
  const volumes = user === undefined ? [volume] : volumesWith(cluster, user);
  if (sharers !== undefined) relocate(cluster, sharers, node, atMs);
  else if (user !== undefined) beginOn(cluster, user, { node, epoch, atMs });
  takeOverReplicas(cluster, volumes, node);
  return undefined;
}
