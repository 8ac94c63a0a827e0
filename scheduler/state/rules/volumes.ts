/** Commands of volumes. */

import { foreignName, isFullName } from "../../../proto/contract/full-names.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { isId, isName } from "../../../proto/contract/ids.ts";
import { featureOfVolume } from "../../../proto/contract/volumes.ts";
import { type Container, type Node, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import {
  Volume,
  type VolumeChanged,
  type VolumeCreated,
  type VolumeRemoved,
  type VolumeReplicaSet,
} from "../../../proto/gen/godwit/v1/volume.ts";
import { formatBytes } from "../../model/quantity.ts";
import { checkVolumeName, checkVolumeSettings } from "../../../proto/settings/check/volumes.ts";
import { unpromisedDisk } from "../capacity.ts";
import { type Cluster, indexVolume, nameOf } from "../cluster.ts";
import { type Demand, demandOf } from "../fit/demand.ts";
import { obstaclesOf, spotOf } from "../fit/fit.ts";
import { jointDemand } from "../fit/group-demand.ts";
import { missingFeatures } from "../host-match.ts";
import { disown } from "../ownership.ts";
import { volumeQuotaCheck } from "../quota.ts";
import { type ApplyContext, noSuchNode, type Outcome, outcomeOf, reject } from "../rejection.ts";
import { migrationOf, sharersOf, userOf, volumesBeside, volumesNeededBy } from "../sharing.ts";
import { carriedCheck, changeVolume, movingCheck } from "../volumes.ts";
import { zoneOf } from "../zones.ts";
import { sharersWaitCheck } from "./volume-sharers.ts";
import { downText, isDown } from "../power.ts";
import { oldReplicaCheck } from "../old-rules.ts";

export const noSuchVolume = (name: string): Outcome => reject("not-found", `there is no volume ${name}`);

export const diskCheck = (cluster: Cluster, node: string, moreBytes: number): Outcome => {
  const free = unpromisedDisk(cluster, node);
  return moreBytes > 0 && moreBytes > free
    ? reject(
        "exhausted",
        `node ${node} lacks ${formatBytes(moreBytes)} of disk (has ${formatBytes(Math.max(0, free))} free)`,
      )
    : undefined;
};

/** Returns why the node cannot take a new volume or replica; undefined means that it can. */
export const holderCheck = (
  cluster: Cluster,
  name: string,
  volume: Pick<Volume, "fileSystem" | "sizeBytes">,
): Outcome => {
  const node = cluster.state.nodes[name];
  if (node?.info === undefined) return noSuchNode(name);
  if (isDown(node)) return reject("refused", downText(name));
  if (node.state !== NodeState.READY) return reject("refused", `node ${name} is lost`);
  if (!node.schedulable) return reject("refused", `node ${name} is cordoned`);
  const [lack] = missingFeatures([featureOfVolume(volume)], node.info);
  return lack === undefined ? diskCheck(cluster, name, volume.sizeBytes) : reject("refused", lack);
};

/** Returns why the volume cannot be created; undefined means that it can. */
export const newVolumeCheck = (cluster: Cluster, given: Volume): Outcome => {
  const { id, importing, name, node, sizeBytes } = given;
  const project = given.project || DEFAULT_PROJECT;
  if (!isId(id)) return reject("invalid", `${id} is not a valid volume id`);
  if (!isName(project)) return reject("invalid", "invalid project name");
  const foreign = isFullName(given.name) ? foreignName("volume", given.name, project) : undefined;
  if (foreign !== undefined) return reject("invalid", foreign);
  if (cluster.state.volumes[name] !== undefined)
    return reject("exists", `there is a volume named ${name} already`);
  return (
    outcomeOf(() => checkVolumeName(name)) ??
    outcomeOf(() => checkVolumeSettings(given)) ??
    volumeQuotaCheck(cluster, project, { bytes: sizeBytes, volumes: 1 }) ??
    (node === "" && !importing ? undefined : holderCheck(cluster, node, given))
  );
};

export const volumeCreated = (
  cluster: Cluster,
  { volume: given = Volume.create() }: VolumeCreated,
  { atMs }: ApplyContext,
): Outcome => {
  const refused = newVolumeCheck(cluster, given);
  if (refused !== undefined) return refused;
  const { copies, fileSystem, id, importing, name, node, sizeBytes } = given;
  const project = given.project || DEFAULT_PROJECT;
  const volume = Volume.fromPartial({
    id,
    name,
    project,
    sizeBytes,
    copies,
    fileSystem,
    node,
    importing,
    createdAtMs: atMs,
  });
  indexVolume(cluster, (cluster.state.volumes[name] = volume), 1);
  return undefined;
};

/**
 * Returns why the volume cannot be changed; undefined means that it can.
 * @param earlier changes of other volumes that are made together with this one, and need room too
 */
export const volumeChangeCheck = (
  cluster: Cluster,
  change: VolumeChanged,
  earlier: readonly VolumeChanged[] = [],
): Outcome => {
  const volume = cluster.state.volumes[change.name];
  if (volume === undefined) return noSuchVolume(change.name);
  const { copies = volume.copies, fileSystem, sizeBytes = volume.sizeBytes } = change;
  const others = volumesBeside(cluster, volume).filter((one) => one !== volume);
  const refused =
    carriedCheck(cluster, volume) ??
    movingCheck(volume) ??
    outcomeOf(() => checkVolumeSettings({ copies, fileSystem, sizeBytes })) ??
    oldReplicaCheck(cluster, [{ ...volume, copies }, ...others]);
  if (refused !== undefined || sizeBytes <= volume.sizeBytes) return refused;
  const growthOf = (counts: (one: Volume) => boolean): number =>
    earlier.reduce((sum, { name, sizeBytes: bytes }) => {
      const one = cluster.state.volumes[name];
      return one !== undefined && bytes !== undefined && counts(one) ? sum + bytes - one.sizeBytes : sum;
    }, sizeBytes - volume.sizeBytes);
  const roomCheck = (name: string): Outcome =>
    diskCheck(
      cluster,
      name,
      growthOf(({ node, replicaNode }) => node === name || replicaNode === name),
    );
  return (
    volumeQuotaCheck(cluster, volume.project, {
      bytes: growthOf(({ project }) => project === volume.project),
    }) ??
    roomCheck(volume.node) ??
    roomCheck(copies > 1 ? volume.replicaNode : "")
  );
};

/** Makes a change that `volumeChangeCheck` has allowed. */
export const makeVolumeChange = (cluster: Cluster, change: VolumeChanged, atMs: number): void => {
  const volume = cluster.state.volumes[change.name];
  if (volume === undefined) return;
  const { copies = volume.copies, fileSystem, imported, sizeBytes = volume.sizeBytes } = change;
  changeVolume(cluster, volume, {
    copies,
    sizeBytes,
    replicaNode: copies > 1 ? volume.replicaNode : "",
    ...(imported ? { importing: false, made: true } : {}),
    ...(fileSystem === undefined ? {} : { fileSystem }),
    ...(change.rewound ? { rewoundAtMs: atMs } : {}),
  });
};

export const volumeChanged = (cluster: Cluster, change: VolumeChanged, { atMs }: ApplyContext): Outcome => {
  const refused = volumeChangeCheck(cluster, change);
  if (refused === undefined) makeVolumeChange(cluster, change, atMs);
  return refused;
};

export const volumeRemoved = (cluster: Cluster, { name }: VolumeRemoved): Outcome => {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  const user = userOf(cluster, volume);
  if (user !== undefined)
    return reject("refused", `${name} is used by ${nameOf(user)}: remove that container first`);
  const carried = carriedCheck(cluster, volume);
  if (carried !== undefined) return carried;
  indexVolume(cluster, volume, -1);
  delete cluster.state.volumes[name];
  disown(cluster, volume.project, { kind: "volume", name });
  return undefined;
};

/** Returns why the node cannot begin to keep the volume's replica; undefined means that it can. */
export const newReplicaCheck = (cluster: Cluster, volume: Volume, node: string): Outcome => {
  if (volume.copies < 2 || !volume.made || [volume.node, volume.replicaNode].includes(node))
    return reject("refused", `${volume.name} needs no replica on ${node}`);
  // While the volume's own node is away, the present replica may be all that is left of it.
  if (
    cluster.state.nodes[volume.node]?.state !== NodeState.READY ||
    migrationOf(cluster, volume) ||
    volume.move
  )
    return reject("refused", `${volume.name} cannot be copied now`);
  if (zoneOf(cluster, node) !== zoneOf(cluster, volume.node))
    return reject("refused", `node ${node} is in another zone than ${volume.name}`);
  return holderCheck(cluster, node, volume);
};

export const volumeReplicaSet = (cluster: Cluster, { name, node }: VolumeReplicaSet): Outcome => {
  const volume = cluster.state.volumes[name];
  if (volume === undefined) return noSuchVolume(name);
  const refused = newReplicaCheck(cluster, volume, node);
  if (refused === undefined) changeVolume(cluster, volume, { replicaNode: node });
  return refused;
};

/** Returns why the container and its sharers could not continue with the replicas on this node. */
export const replicaFitCheck = (cluster: Cluster, container: Container, name: string): Outcome => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const volumes = volumesNeededBy(cluster, container);
  if (volumes.length === 0 || volumes.some(({ replicaNode }) => replicaNode !== name))
    return reject("refused", `node ${name} has no replica for ${nameOf(container)}`);
  return restartCheck(cluster, container, name, node);
};

/** Returns what the container and its sharers need of a node that has their volumes. */
export const restartDemand = (cluster: Cluster, container: Container): Demand => {
  const coldDemand = (one: Container): Demand => demandOf(cluster, one, { mode: MigrationMode.COLD });
  const sharers = sharersOf(cluster, container).filter(({ removing }) => !removing);
  return { ...jointDemand(coldDemand(container), sharers.map(coldDemand)), volumes: [] };
};

/** Returns why the container and its sharers could not start on a node that has their volumes. */
export const restartCheck = (cluster: Cluster, container: Container, name: string, node: Node): Outcome => {
  const [obstacle] = obstaclesOf(restartDemand(cluster, container), spotOf(cluster, name, node));
  return obstacle === undefined ? undefined : reject(obstacle.code, obstacle.message);
};

/** Returns why a container that has lost its node cannot continue with the replicas on this one. */
export const takeOverCheck = (cluster: Cluster, container: Container, name: string): Outcome => {
  const [volume] = volumesNeededBy(cluster, container);
  return volume !== undefined && cluster.state.nodes[volume.node]?.state === NodeState.READY
    ? reject("refused", `${volume.name} is on ${volume.node}, which is not lost`)
    : (replicaFitCheck(cluster, container, name) ?? sharersWaitCheck(cluster, container));
};

/**
 * Promotes the replicas on this node to volumes; one that was never used begins empty there. The files on their former
 * node are out of date from now on.
 */
export const takeOverReplicas = (cluster: Cluster, volumes: readonly Volume[], node: string): void => {
  for (const volume of volumes)
    changeVolume(cluster, volume, {
      node,
      replicaNode: "",
      generation: volume.generation + 1,
    });
};
