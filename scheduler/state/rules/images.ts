/** Commands of images, and the question which images are still needed. */

import type { ImageAdded, ImageRemoved } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { someOf } from "../../model/quantity.ts";
import { checkImage } from "../../model/spec-check.ts";
import { nameOf, type Cluster } from "../cluster.ts";
import { imageQuotaCheck } from "../quota.ts";
import { touchContainer } from "../touched.ts";
import { outcomeOf, reject, type Outcome } from "../rejection.ts";
import { imageOf } from "../image-of.ts";

const keepUnderDigest = ({ state }: Cluster, image: Image): void => {
  state.images[image.digest] = { ...image, name: image.digest };
};

/** Earlier versions dropped an image without a name together with its last container. The API does that now. */
const mayBeNeeded = ({ index, state }: Cluster, digest: string): boolean =>
  state.keepsImages === true || index.imageUsers.has(digest);

export const dropUnusedReplaced = (cluster: Cluster, digest: string): void => {
  if (!mayBeNeeded(cluster, digest)) delete cluster.state.images[digest];
};

export const imageAdded = (cluster: Cluster, { image, keepsImages }: ImageAdded): Outcome => {
  if (image === undefined) return reject("invalid", "no image given");
  const refused = outcomeOf(() => checkImage(image)) ?? imageQuotaCheck(cluster, image.project, image);
  if (refused !== undefined) return refused;
  const known = cluster.state.images[image.name];
  if (keepsImages) cluster.state.keepsImages = true;
  if (known !== undefined && known.digest !== image.digest && mayBeNeeded(cluster, known.digest))
    keepUnderDigest(cluster, known);
  cluster.state.images[image.name] = image;
  if (known?.digest === image.digest && JSON.stringify(known.layers) !== JSON.stringify(image.layers))
    touchUsers(cluster, image.digest);
  return undefined;
};

/**
 * Marks the orders of an image's users as changed: its content is the same, but its layers are stored elsewhere.
 */
const touchUsers = (cluster: Cluster, digest: string): void => {
  if (!cluster.index.imageUsers.has(digest)) return;
  for (const container of Object.values(cluster.state.containers))
    if (container.spec?.imageDigest === digest) touchContainer(cluster, container);
};

/**
 * Returns the services and containers that use the image. The same content under another name is used only by
 * those that were created from that name.
 */
const usersOf = (cluster: Cluster, image: Image): string[] => {
  if (!cluster.index.imageUsers.has(image.digest)) return [];
  const { containers, services } = cluster.state;
  const uses = (spec: ContainerSpec | undefined): boolean =>
    spec?.imageDigest === image.digest && imageOf(cluster, spec) === image;
  const names: string[] = [];
  for (const name in services)
    if (services[name]?.history.some(({ template }) => uses(template)) === true)
      names.push(`the service ${name}`);
  for (const [name, { spec }] of Object.entries(cluster.state.jobs))
    if (uses(spec?.template)) names.push(`the job ${name}`);
  if (![...cluster.index.templates.specs()].some(uses)) return names;
  for (const container of Object.values(containers)) if (uses(container.spec)) names.push(nameOf(container));
  return names;
};

export const imageRemoved = (cluster: Cluster, { keepsContent, name }: ImageRemoved): Outcome => {
  const image = cluster.state.images[name];
  if (image === undefined) return reject("not-found", `there is no image ${name}`);
  const users = usersOf(cluster, image);
  if (users.length > 0)
    return reject("refused", `image ${name} is used by ${someOf(users.toSorted())}: remove them first`);
  delete cluster.state.images[name];
  if (keepsContent) {
    cluster.state.keepsImages = true;
    keepUnderDigest(cluster, image);
  }
  return undefined;
};
