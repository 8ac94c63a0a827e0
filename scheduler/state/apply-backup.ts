/** Commands of containers' snapshots and backups. */

import { LONGEST_WORDS, shorten } from "../../proto/contract/shorten.ts";
import type { BackupEnded, ContainerReverted } from "../../proto/gen/godwit/v1/backup.ts";
import { type Container, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { beginOn, replaceCheck } from "./apply-checkpoint.ts";
import { dropUnusedReplaced } from "./apply-image.ts";
import { type Cluster, nameOf, reindex } from "./cluster.ts";
import { type ApplyContext, type Outcome, reject } from "./rejection.ts";

/** Returns why the container cannot go back to a snapshot now; undefined means that it can. */
export const revertCheck = (cluster: Cluster, container: Container, epoch: number): Outcome => {
  const name = nameOf(container);
  if (container.service !== "")
    return reject("refused", `${name} belongs to a service, which decides its image: restore its volumes`);
  if (cluster.state.nodes[container.allocation?.node ?? ""]?.state !== NodeState.READY)
    return reject("refused", `${name} is on no node that is ready`);
  // The files in a checkpoint are changes to the present image.
  if (cluster.index.checkpointsOf.has(container.id))
    return reject("refused", `${name} has checkpoints, which would not fit any more: remove them first`);
  return replaceCheck(cluster, container, epoch);
};

export const containerReverted = (
  cluster: Cluster,
  { containerId, epoch, image: imageName }: ContainerReverted,
  { atMs }: ApplyContext,
): Outcome => {
  const { containers, images } = cluster.state;
  const [container, image] = [containers[containerId], images[imageName]];
  if (container?.spec === undefined) return reject("not-found", `there is no container ${containerId}`);
  if (image === undefined) return reject("not-found", `there is no image ${imageName}`);
  const refused = revertCheck(cluster, container, epoch);
  if (refused !== undefined) return refused;
  const { spec } = container;
  // Under its digest, the image stays for as long as the container needs it, also if the snapshot is removed.
  images[image.digest] = { ...image, name: image.digest };
  reindex(cluster, container, () => {
    container.spec = cluster.index.templates.compact({
      ...ContainerSpec.fromPartial(spec),
      imageDigest: image.digest,
    });
  });
  dropUnusedReplaced(cluster, spec.imageDigest);
  beginOn(cluster, container, { node: container.allocation?.node ?? "", epoch, atMs });
  return undefined;
};

export const backupEnded = (
  cluster: Cluster,
  { containerId, error }: BackupEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  container.lastBackup = { endedAtMs: atMs, error: shorten(error, LONGEST_WORDS) };
  return undefined;
};
