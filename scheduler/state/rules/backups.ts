/** Commands of container snapshots and backups. */

import { filesEpochOf } from "../../../proto/contract/backups.ts";
import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import {
  type BackupEnded,
  BackupHealth,
  type BackupHealthNoted,
  type ContainerReverted,
  type VolumeBackupEnded,
} from "../../../proto/gen/godwit/v1/backup.ts";
import { type Container, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { beginOn, replaceCheck } from "./checkpoints.ts";
import { imageOf } from "../image-of.ts";
import { type Cluster, nameOf, reindex } from "../cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { roomCheck } from "../resting.ts";
import { changeCheck } from "../isolation-rule.ts";

/** The files in a checkpoint are changes to the container's present image. */
export const imageChangeCheck = ({ index }: Cluster, container: Container): Outcome =>
  index.checkpointsOf.has(container.id)
    ? reject(
        "refused",
        `${nameOf(container)} has checkpoints, which would not fit any more: remove them first`,
      )
    : undefined;

/** The earlier image stays, because the container's kept files need it. "image prune" removes it after them. */
export const changeImage = (cluster: Cluster, container: Container, image: Image): void => {
  const spec = { ...ContainerSpec.fromPartial(container.spec ?? {}), imageDigest: image.digest };
  // Store the image under its digest, so that the container keeps it even if the container snapshot is removed.
  if (imageOf(cluster, spec) === undefined)
    cluster.state.images[image.digest] = { ...image, name: image.digest };
  reindex(cluster, container, () => {
    container.spec = cluster.index.templates.compact(spec);
  });
};

/** Returns why the container cannot go back to a container snapshot now; undefined means that it can. */
export const revertCheck = (cluster: Cluster, container: Container, epoch: number): Outcome => {
  const name = nameOf(container);
  if (container.service !== "")
    return reject("refused", `${name} belongs to a service, which decides its image: restore its volumes`);
  if (cluster.state.nodes[container.allocation?.node ?? ""]?.state !== NodeState.READY)
    return reject("refused", `${name} is on no node that is ready`);
  return (
    changeCheck(cluster, container) ??
    imageChangeCheck(cluster, container) ??
    replaceCheck(cluster, container, epoch)
  );
};

export const containerReverted = (
  cluster: Cluster,
  { checksRoom, containerId, epoch, image: imageName }: ContainerReverted,
  { atMs }: ApplyContext,
): Outcome => {
  const { containers, images } = cluster.state;
  const [container, image] = [containers[containerId], images[imageName]];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  if (image === undefined) return reject("not-found", `there is no image ${imageName}`);
  const refused =
    revertCheck(cluster, container, epoch) ?? (checksRoom ? roomCheck(cluster, containerId) : undefined);
  if (refused !== undefined) return refused;
  changeImage(cluster, container, image);
  beginOn(cluster, container, { node: container.allocation?.node ?? "", epoch, atMs });
  return undefined;
};

export const backupEnded = (
  cluster: Cluster,
  { containerId, error, series }: BackupEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  container.lastBackup = {
    endedAtMs: atMs,
    error: shorten(error, LONGEST_WORDS),
    ...(series && { series: { epoch: filesEpochOf(container) } }),
  };
  cluster.index.backedUp.add(containerId);
  return undefined;
};

export const volumeBackupEnded = (
  { state }: Cluster,
  { error, name, volumeId }: VolumeBackupEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const volume = state.volumes[name];
  if (volume?.id !== volumeId) return reject("not-found", `there is no volume ${name}`);
  volume.lastBackup = { endedAtMs: atMs, error: shorten(error, LONGEST_WORDS) };
  return undefined;
};

/** Largest number of damaged backups and files that the state lists. `backup ls` shows all of them. */
const MAX_DAMAGED = 100;

export function healthAfter(
  before: BackupHealth | undefined,
  noted: BackupHealthNoted,
  atMs: number,
): BackupHealth {
  const { cleanUpError, damage, round, verifyEverySeconds } = noted;
  const short = (words: string): string => shorten(words, LONGEST_WORDS);
  return BackupHealth.fromPartial({
    ...before,
    ...(verifyEverySeconds !== undefined && { verifyEverySeconds }),
    ...(cleanUpError !== undefined && { cleanUpError: short(cleanUpError) }),
    ...(round && { round: { ...round, endedAtMs: atMs, error: short(round.error) } }),
    ...(damage && {
      damage:
        damage.backups.length + damage.unreadable.length === 0
          ? undefined
          : {
              backups: damage.backups
                .slice(-MAX_DAMAGED)
                .map((one) => ({ ...one, reason: short(one.reason) })),
              unreadable: damage.unreadable.slice(-MAX_DAMAGED),
            },
    }),
  });
}

export const backupHealthNoted = (
  { state }: Cluster,
  noted: BackupHealthNoted,
  { atMs }: ApplyContext,
): Outcome => {
  state.backupHealth = healthAfter(state.backupHealth, noted, atMs);
  return undefined;
};
