/** Limits on what the containers, volumes and images of a project may use together. Pure functions. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import { RATES } from "../../proto/contract/rates.ts";
import type { Project } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, Image } from "../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, formatCpus } from "../model/quantity.ts";
import type { Cluster } from "./cluster.ts";
import { NO_USE, type ProjectUse } from "./placement-index.ts";
import { reject, type Outcome } from "./rejection.ts";

export const projectUse = (cluster: Cluster, project: string): Readonly<ProjectUse> =>
  cluster.index.placement.projects.get(project) ?? NO_USE;

const MEASURES = [
  { of: "memoryBytes", text: formatBytes, what: "memory", flag: "--memory" },
  { of: "cpuMillis", text: formatCpus, what: "cpu", flag: "--cpus" },
  { of: "diskBytes", text: formatBytes, what: "disk", flag: "--disk" },
  ...RATES.map((rate) => ({
    ...rate,
    text: rate.isBytes ? (bytes: number) => `${formatBytes(bytes)}/s` : String,
  })),
] as const;

interface Growth {
  /** Names the measure in the message. */
  readonly what: string;
  readonly used: number;
  readonly more: number;
  readonly most: number | undefined;
}

/** A project that is beyond a limit already may still do everything that adds nothing. */
const isBeyond = ({ more, most = 0, used }: Growth): boolean => most > 0 && more > 0 && used + more > most;

const bytesCheck = (project: string, growth: Growth): Outcome =>
  isBeyond(growth)
    ? reject(
        "exhausted",
        `project ${project} uses ${formatBytes(growth.used)} of at most ${formatBytes(growth.most ?? 0)} of ${growth.what}, so there is no room for ${formatBytes(growth.more)} more: raise the limit with "godwit project set ${project}"`,
      )
    : undefined;

const countCheck = (project: string, growth: Growth): Outcome =>
  isBeyond(growth)
    ? reject(
        "exhausted",
        `project ${project} has ${growth.used} of at most ${growth.most} ${growth.what}${growth.more > 1 ? `, and needs ${growth.more} more` : ""}: remove some, or raise the limit with "godwit project set ${project}"`,
      )
    : undefined;

/**
 * Returns why the project's volumes cannot grow by this much; undefined means that they can.
 * @param more `diskBytes` is the disk limit of a container that is created together with the volumes
 */
export const volumeQuotaCheck = (
  cluster: Cluster,
  project: string,
  { bytes, diskBytes = 0, volumes = 0 }: { bytes: number; diskBytes?: number | undefined; volumes?: number },
): Outcome => {
  const [use, limits] = [projectUse(cluster, project), cluster.state.projects[project]];
  return (
    bytesCheck(project, {
      what: "disk",
      used: use.diskBytes,
      more: bytes + diskBytes,
      most: limits?.diskBytes,
    }) ??
    countCheck(project, { what: "volumes", used: use.volumes, more: volumes, most: limits?.volumes }) ??
    bytesCheck(project, { what: "volumes", used: use.volumeBytes, more: bytes, most: limits?.volumeBytes })
  );
};

/** An image that is being imported has no layers until they are checked. */
export type CountedImage = Pick<Image, "layers" | "name"> & Partial<Pick<Image, "digest">>;

/**
 * Returns a function that measures the images of one project. An image that has lost its name counts only with its
 * bytes. Each layer counts once, uncompressed, and not at all if an image without a project has it too.
 */
export const imageMeter = (all: readonly Image[]) => {
  const layersOf = (images: readonly CountedImage[]): Map<string, number> =>
    new Map(
      images.flatMap(({ layers }) => layers.map(({ object, sizeBytes }) => [object, sizeBytes] as const)),
    );
  const shared = layersOf(all.filter(({ project }) => project === undefined));
  return (own: readonly CountedImage[]): { images: number; imageBytes: number } => ({
    images: new Set(own.filter(({ digest, name }) => name !== digest).map(({ name }) => name)).size,
    imageBytes: [...layersOf(own)].reduce(
      (sum, [object, bytes]) => sum + (shared.has(object) ? 0 : bytes),
      0,
    ),
  });
};

/**
 * Returns why the project cannot have this image; undefined means that it can.
 * @param arriving the project's other images that are being imported
 */
export const imageQuotaCheck = (
  { index, state }: Cluster,
  project: string | undefined,
  image: CountedImage,
  arriving: readonly CountedImage[] = [],
): Outcome => {
  const limits = project === undefined ? undefined : state.projects[project];
  if (project === undefined || !(limits?.images || limits?.imageBytes)) return undefined;
  const all = Object.values(state.images);
  const measure = imageMeter(all);
  const own: CountedImage[] = [...all.filter((one) => one.project === project), ...arriving];
  // The image that has this name now stays as long as something uses it.
  const replaced = state.images[image.name];
  const staying = index.imageUsers.has(replaced?.digest ?? "") ? own : own.filter((one) => one !== replaced);
  const [before, after] = [measure(own), measure([...staying, image])];
  const growth = (of: keyof typeof before, what: string): Growth => ({
    what,
    used: before[of],
    more: after[of] - before[of],
    most: limits[of],
  });
  return (
    countCheck(project, growth("images", "images and snapshots")) ??
    bytesCheck(project, growth("imageBytes", "images"))
  );
};

/**
 * Returns why the project cannot have one more container like this; undefined means that it can.
 * @param replaced the spec that the container has had so far, if it exists already
 */
export const quotaCheck = (cluster: Cluster, spec: ContainerSpec, replaced?: ContainerSpec): Outcome => {
  const name = spec.project || DEFAULT_PROJECT;
  const limits: Project | undefined = cluster.state.projects[name];
  if (limits === undefined) return undefined;
  const use = projectUse(cluster, name);
  const raise = `remove some of its containers, or raise the limit with "godwit project set ${name}"`;
  if (replaced === undefined && limits.containers > 0 && use.containers >= limits.containers)
    return reject(
      "exhausted",
      `project ${name} has ${use.containers} of at most ${limits.containers} containers: ${raise}`,
    );
  for (const { of, text, what, flag } of MEASURES) {
    const [used = 0, most = 0] = [use[of], limits[of]];
    if (most === 0) continue;
    // A root volume's size is its container's disk limit, and is already counted with the project's volumes.
    if (of === "diskBytes" && hasRootVolume(spec)) continue;
    const wanted = spec.limits?.[of] ?? 0;
    const more = wanted - (replaced?.limits?.[of] ?? 0);
    if (wanted === 0 && (replaced === undefined || more < 0))
      return reject(
        "refused",
        `project ${name} has a ${what} limit, so its containers need one too: add ${flag}`,
      );
    if (more > 0 && used + more > most)
      return reject(
        "exhausted",
        `project ${name} uses ${text(used)} of at most ${text(most)} of ${what}, so there is no room for ${text(more)} more: ${raise}`,
      );
  }
  return undefined;
};
