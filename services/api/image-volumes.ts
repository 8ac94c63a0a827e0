/** Gives each VOLUME of an image a volume, as Docker does, and refuses what would lose the data there. Pure. */

import { APPLICATION_VOLUME_BYTES } from "../../proto/contract/applications.ts";
import { derivedName, isFullName, shortName } from "../../proto/contract/full-names.ts";
import { unmountedVolumes } from "../../proto/contract/image-volumes.ts";
import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { isOwnVolume, isVolume, volumeNameOf } from "../../proto/contract/volumes.ts";
import { type JobSpec, Overlap } from "../../proto/gen/godwit/v1/job.ts";
import { type ServiceSpec, UpdateOrder } from "../../proto/gen/godwit/v1/service.ts";
import { type ContainerSpec, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import {
  type DeepReadonlyState,
  hasRun,
  imageOf,
  isPlainPath,
  isWithin,
  ownDataOf,
  runsInit,
  type Scheduler,
} from "../../scheduler/mod.ts";
import { GodwitError } from "../../shared/error.ts";
import { digestOf, nameOfPath } from "../../shared/text/path-name.ts";
import { imageNameToRun } from "./access/images.ts";
import type { StateContainer } from "./view/container.ts";

/** Returns the number of copies that the volume with this name has, or is about to get. */
export type CopiesOf = (name: string) => number | undefined;

const OR_TMPFS = "or a tmpfs if those files are temporary";

/** Lists the image's VOLUMEs that the specification leaves among the container's own files. */
function unmounted(state: DeepReadonlyState, spec: ContainerSpec): string[] {
  const image = state.images[imageNameToRun(state, spec.image, spec.project || DEFAULT_PROJECT)];
  const system = spec.sandbox?.system === true || runsInit(spec.command, image?.config);
  return unmountedVolumes({ ...spec, sandbox: { system, tmpfs: spec.sandbox?.tmpfs ?? [] } }, image);
}

/** Adds the mounts. A container with checkpoints can have none, and its checkpoints have the data. */
function withMounts(
  state: DeepReadonlyState,
  spec: ContainerSpec,
  nameOf: (path: string) => string,
  copiesOf?: CopiesOf,
): ContainerSpec {
  const paths = spec.checkpointEverySeconds > 0 ? [] : unmounted(state, spec).filter(isPlainPath);
  if (paths.length === 0) return spec;
  // A container fails over only if all its volumes have replicas.
  const isReplicated = spec.volumes
    .filter(isVolume)
    .some(
      ({ copies, name }) => Math.max(copies, copiesOf?.(name) ?? 0, state.volumes[name]?.copies ?? 0) > 1,
    );
  const settings = {
    sizeBytes: Math.max(APPLICATION_VOLUME_BYTES, spec.limits?.diskBytes ?? 0),
    copies: isReplicated ? 2 : 0,
  };
  const mounts = paths.map((path) => VolumeMount.create({ name: nameOf(path), path, ...settings }));
  return { ...spec, volumes: [...spec.volumes, ...mounts] };
}

/** Names the volume of a container or a job. The digest keeps it apart from the names that people choose. */
function volumeOfPath(owner: string, project: string, path: string): string {
  const digest = digestOf(`${project || DEFAULT_PROJECT}/${owner}:${path}`).slice(0, 6);
  const words = `${owner.split(".")[0]}-${nameOfPath(path)}`;
  const suffix = owner.replace(/^[^.]*/, "");
  // This leaves room for a number.
  const room = 63 - suffix.length - `-${digest}-99`.length;
  return `${words.slice(0, Math.max(1, room)).replace(/-+$/, "")}-${digest}${suffix}`;
}

/** Copies of such a volume, as of a clone or a restore, have its name within their own. */
const hasDigest = (volume: string): boolean => /-[0-9a-f]{6}(-\d+)*(\.|$)/.test(volume);

/**
 * A container gets the volumes that the last one of its name had, even if that was renamed, cloned or restored. It never
 * gets those of another name. With --rm, the user has asked for the data to go, so there is no volume.
 */
export function containerWithImageVolumes(
  scheduler: Pick<Scheduler, "state" | "volumes">,
  spec: ContainerSpec,
): ContainerSpec {
  if (spec.autoRemove === true || !isFullName(spec.name)) return spec;
  const state = scheduler.state();
  const project = spec.project || DEFAULT_PROJECT;
  const isUnused = (name: string): boolean => scheduler.volumes.usersOf(name).length === 0;
  return withMounts(state, spec, (path) => {
    const [last] = Object.values(state.volumes)
      .filter(({ formerUser }) => formerUser?.name === spec.name && formerUser.path === path)
      .filter((one) => (one.project || DEFAULT_PROJECT) === project && hasDigest(one.name))
      .sort((a, b) => (b.formerUser?.removedAtMs ?? 0) - (a.formerUser?.removedAtMs ?? 0));
    if (last !== undefined && isUnused(last.name)) return last.name;
    const first = volumeOfPath(spec.name, project, path);
    const nameOf = (number: number): string => (number === 1 ? first : derivedName(first, number));
    let number = 1;
    while (state.volumes[nameOf(number + 1)] !== undefined) number += 1;
    // A volume has no former user if it was restored by itself, or was left during an upgrade.
    const isFree = isUnused(nameOf(number)) && state.volumes[nameOf(number)]?.formerUser === undefined;
    return nameOf(isFree ? number : number + 1);
  });
}

/** All runs and retries of a job have the same volumes. Runs that overlap cannot, so they get none. */
export function jobWithImageVolumes(state: DeepReadonlyState, spec: JobSpec, copiesOf?: CopiesOf): JobSpec {
  const { name, overlap, template } = spec;
  if (template === undefined || overlap === Overlap.ALLOW) return spec;
  const nameOf = (path: string): string => volumeOfPath(name, template.project, path);
  return { ...spec, template: withMounts(state, template, nameOf, copiesOf) };
}

/** Hosts cannot copy the data out of a system container from before version 0.5. */
function isOlderSystem(state: DeepReadonlyState, service: string): boolean {
  const template = state.services[service]?.spec?.template;
  return template?.sandbox?.system === true && ownDataOf({ state }, template).length > 0;
}

const shortNameOfPath = (path: string): string => digestOf(path).slice(0, 4);

/** Each replica gets its own volumes. A service that can have none stays as it is. */
export function serviceWithImageVolumes(
  state: DeepReadonlyState,
  spec: ServiceSpec,
  copiesOf?: CopiesOf,
): ServiceSpec {
  const { global, likeCompose, template: given, update } = spec;
  const startsFirst = update?.order === UpdateOrder.START_FIRST;
  if (given === undefined || global || (startsFirst && !likeCompose) || isOlderSystem(state, spec.name))
    return spec;
  const nameOf = (path: string): string => {
    const name = nameOfPath(path);
    const fits = isFullName(derivedName(spec.name, `999-${name}`));
    return fits && given.volumes.every((one) => one.name !== name) ? name : shortNameOfPath(path);
  };
  const template = withMounts(state, given, nameOf, copiesOf);
  if (template === given) return spec;
  // The new container cannot start first, because it needs the volume of the old one.
  return { ...spec, template, update: startsFirst ? { ...update, order: UpdateOrder.UNSPECIFIED } : update };
}

/** Refuses an update that drops the volume of a VOLUME only because the new image does not declare that path. */
function checkVolumesStay(state: DeepReadonlyState, spec: JobSpec | ServiceSpec): void {
  const { name, template } = spec;
  const isJob = "overlap" in spec;
  const before = (isJob ? state.jobs[name] : state.services[name])?.spec?.template;
  if (before === undefined || template === undefined) return;
  const isAutomatic = (mount: Pick<VolumeMount, "name" | "path">): boolean =>
    (isJob
      ? [volumeOfPath(name, template.project, mount.path)]
      : [nameOfPath(mount.path), shortNameOfPath(mount.path)]
    ).includes(mount.name);
  const declared = unmountedVolumes({ volumes: [], secrets: [] }, imageOf({ state }, before));
  const chosen = [...template.volumes.filter((one) => !isAutomatic(one)), ...(template.sandbox?.tmpfs ?? [])];
  const dropped = before.volumes.find(
    (mount) =>
      isAutomatic(mount) &&
      declared.includes(mount.path) &&
      !template.volumes.some(({ path }) => path === mount.path) &&
      !chosen.some(({ path }) => isWithin(mount.path, path)),
  );
  if (dropped === undefined) return;
  const mount = !isJob && spec.likeCompose ? dropped.path : `${shortName(dropped.name)}:${dropped.path}`;
  throw new GodwitError(
    "refused",
    `${name} has data in ${dropped.path}, which is no VOLUME of its new image: add "${mount}" to its volumes, or mount something else there to leave the data behind`,
  );
}

/** Refuses a service or a job whose next container would begin without the data of the one before. */
export function checkDataMounted(state: DeepReadonlyState, spec: JobSpec | ServiceSpec): void {
  checkVolumesStay(state, spec);
  const { name, template } = spec;
  const [path] = template === undefined ? [] : unmounted(state, template);
  if (path === undefined) return;
  const way = !isPlainPath(path)
    ? "mount a volume at /, because none can be mounted at that path"
    : "overlap" in spec
      ? `its runs overlap, so mount a shared volume there, ${OR_TMPFS}`
      : spec.global
        ? `a global service has no volumes, so mount a folder of its hosts there, ${OR_TMPFS}`
        : isOlderSystem(state, name)
          ? `save the data with "godwit cp", and remove the service before you apply it again`
          : template?.checkpointEverySeconds
            ? `leave out its checkpoints, so that it gets a volume, or mount a tmpfs there if those files are temporary`
            : `leave out "start-first", so that it gets a volume, or mount a shared volume there, ${OR_TMPFS}`;
  throw new GodwitError(
    "refused",
    `the image of ${name} keeps data in ${path}, which each new container would lose: ${way}`,
  );
}

/**
 * Returns, by its number, the container whose data each replica is to get. Replicas without volumes take any free
 * number in a roll-out, so those beyond the wanted number fill the gaps.
 */
export function predecessorsOf(
  state: DeepReadonlyState,
  service: string,
  replicas: number,
): Map<number, StateContainer> {
  const numberOf = ({ spec }: StateContainer): number => Number(/(\d+)(\.|$)/.exec(spec?.name ?? "")?.[1]);
  const members = Object.values(state.containers)
    .filter((one) => one.service === service && !one.removing)
    .sort((a, b) => numberOf(a) - numberOf(b));
  const found = new Map(
    members.filter((one) => numberOf(one) <= replicas).map((one) => [numberOf(one), one]),
  );
  const others = members.filter((one) => numberOf(one) > replicas && !one.spec?.volumes.some(isOwnVolume));
  for (let number = 1; number <= replicas; number += 1) {
    const other = found.has(number) ? undefined : others.shift();
    if (other !== undefined) found.set(number, other);
  }
  return found;
}

/** Refuses to replace replicas that have data among their own files, unless the new volumes have been filled. */
export function checkDataCopied(state: DeepReadonlyState, { name, replicas, template }: ServiceSpec): void {
  if (ownDataOf({ state }, state.services[name]?.spec?.template).length === 0) return;
  for (const [number, { allocation, spec }] of predecessorsOf(state, name, replicas))
    for (const path of allocation !== undefined && hasRun(allocation) ? ownDataOf({ state }, spec) : []) {
      const mount = template?.volumes.find((one) => isOwnVolume(one) && isWithin(path, one.path));
      const volume =
        mount && volumeNameOf({ service: name, spec: { name: derivedName(name, number) } }, mount);
      if (volume !== undefined && state.volumes[volume]?.made !== true)
        throw new GodwitError(
          "refused",
          `${spec?.name} has data in ${path}, and its replacement would begin with the empty volume ${volume}: make ${name} a service of an application and apply that with --adopt, which copies the data; or give the data up with "godwit service rm ${name}"`,
        );
    }
}
