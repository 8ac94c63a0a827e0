/** Commands of kept files: files of a replaced copy that a node keeps for some days. */

import type { KeepSet, KeptCopyRestored } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { changeImage, imageChangeCheck } from "./backups.ts";
import { beginOn, replaceCheck } from "./checkpoints.ts";
import { imageOf } from "../image-of.ts";
import type { Cluster } from "../cluster.ts";
import { targetCheck } from "../move-check.ts";
import { reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { roomCheck } from "../resting.ts";
import { volumesOf } from "../sharing.ts";
import { changeCheck } from "../isolation-rule.ts";

const DEFAULT_SECONDS = 7 * 86_400;
const LONGEST_SECONDS = 3_650 * 86_400;

export const keepSeconds = ({ state }: { readonly state: { readonly keepSeconds: number } }): number =>
  state.keepSeconds || DEFAULT_SECONDS;

export const keepSet = (cluster: Cluster, { seconds }: KeepSet): Outcome => {
  if (seconds > LONGEST_SECONDS) return reject("invalid", "files can be kept for at most ten years");
  cluster.state.keepSeconds = seconds;
  return undefined;
};

export const keptCopyRestored = (
  cluster: Cluster,
  { checksRoom, containerId, copy, epoch, imageDigest, node }: KeptCopyRestored,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const elsewhere = volumesOf(cluster, container).find((volume) => volume.node !== node);
  if (elsewhere !== undefined)
    return reject(
      "refused",
      `these files are on ${node}, and the container's volume ${elsewhere.name} is not`,
    );
  const image =
    imageDigest === undefined
      ? undefined
      : imageOf(cluster, { image: container.spec?.image ?? "", imageDigest });
  if (imageDigest !== undefined && image === undefined)
    return reject("not-found", `the image of these files, ${imageDigest}, was removed`);
  const isThere = container.allocation?.node === node;
  const refused =
    changeCheck(cluster, container) ??
    replaceCheck(cluster, container, epoch) ??
    (image === undefined ? undefined : imageChangeCheck(cluster, container)) ??
    (checksRoom ? roomCheck(cluster, containerId, node) : undefined) ??
    (isThere ? undefined : targetCheck(cluster, container, node, MigrationMode.COLD));
  if (refused !== undefined) return refused;
  if (image !== undefined) changeImage(cluster, container, image);
  container.keptOrigin = { copy, epoch };
  beginOn(cluster, container, { node, epoch, atMs });
  return undefined;
};
