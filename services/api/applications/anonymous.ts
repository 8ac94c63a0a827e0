/**
 * An anonymous volume belongs to one path of one replica, and is named after both. This adds those of the images'
 * VOLUMEs to an application, and finds the files that it must begin with when a service is renamed or scaled, or had no volume there. Pure.
 */

import { derivedName, shortName } from "../../../proto/contract/full-names.ts";
import { isOwnVolume, volumeNameOf } from "../../../proto/contract/volumes.ts";
import { ApplicationVolume, EarlierFiles } from "../../../proto/gen/godwit/v1/api.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type DeepReadonlyState, hasRun, isWithin, ownDataOf } from "../../../scheduler/mod.ts";
import { imageNameToRun } from "../access/images.ts";
import type { Names } from "../access/own-names.ts";
import {
  type CopiesOf,
  jobWithImageVolumes,
  predecessorsOf,
  serviceWithImageVolumes,
} from "../image-volumes.ts";
import type { StateContainer } from "../view/container.ts";
import { formerNames, isAnonymous } from "../components/leftovers.ts";
import type { Wanted, Component, WantedVolume } from "../components/wanted.ts";

/** Finds the container's files that must be copied into the volume `target`. Returns undefined if there is nothing to copy. */
function earlierFiles(
  state: DeepReadonlyState,
  container: StateContainer,
  { path }: VolumeMount,
  target: string,
): EarlierFiles | undefined {
  const { allocation, createdAtMs, service, spec } = container;
  if (spec === undefined || allocation === undefined) return undefined;
  const found = EarlierFiles.create({ container: spec.name, path, node: allocation.node });
  const own = spec.volumes.find((one) => one.path === path && isAnonymous(service, one));
  if (own !== undefined) {
    const volume = volumeNameOf(container, own);
    return volume === target || state.volumes[volume]?.made !== true ? undefined : { ...found, volume };
  }
  if ([...spec.volumes, ...(spec.sandbox?.tmpfs ?? [])].some((one) => isWithin(path, one.path)))
    return undefined;
  if (!hasRun(allocation)) return undefined;
  // After a rollback to a revision without the volume, the container has begun without the data.
  return createdAtMs > (state.volumes[target]?.createdAtMs ?? Infinity) ? undefined : found;
}

/** Lists the service's containers that may have written to a config at the place of this mount. */
function earlierConfigs(
  state: DeepReadonlyState,
  service: string,
  { name, path }: VolumeMount,
): EarlierFiles[] {
  const all = Object.values(state.containers);
  const members = all.filter((one) => one.service === service && !one.removing);
  const volume = state.volumes[name];
  // A volume is filled again only if an apply has broken off before anything could mount it.
  if (volume !== undefined && !volume.importing) {
    const specs = [
      ...all.map(({ spec }) => spec),
      ...Object.values(state.jobs).map(({ spec }) => spec?.template),
      ...Object.values(state.services).flatMap(({ history }) => history.map(({ template }) => template)),
    ];
    const wasMounted = specs.some((spec) => spec?.volumes.some((one) => one.name === name));
    if (wasMounted || members.some(({ createdAtMs }) => createdAtMs > volume.createdAtMs)) return [];
  }
  return members
    .flatMap(({ allocation, spec }) => {
      const config = spec?.secrets.find(
        (one) => one.config && one.bound && !one.readOnly && one.path === path,
      );
      return spec && config && allocation
        ? EarlierFiles.create({ container: spec.name, path, config: config.name, node: allocation.node })
        : [];
    })
    .sort((a, b) => (a.container < b.container ? -1 : 1));
}

function* carriedOver(
  names: Names,
  wanted: Wanted,
  spec: ServiceSpec,
  former: string,
): Generator<WantedVolume> {
  const state = names.state();
  const before = state.services[former];
  if (before === undefined || before.removing) return;
  const { image = "", project = "", volumes = [] } = spec.template ?? {};
  const ofImage = state.images[imageNameToRun(state, image, project)]?.config?.volumes ?? [];
  for (const mount of volumes) {
    const { name, path } = mount;
    const isAsBefore = before.spec?.template?.volumes.some((one) => one.name === name && one.path === path);
    if (isAsBefore && former === spec.name) continue;
    const declared = wanted.volumes.find((one) => mount.shared && one.name === name);
    if (spec.likeCompose && declared?.spec.filled && mount.subpath)
      for (const earlier of earlierConfigs(state, former, mount)) yield { ...declared, earlier };
    if (!isAnonymous(spec.name, mount) || declared?.spec.filled) continue;
    const count = isOwnVolume(mount) ? Math.min(spec.replicas, before.spec?.replicas ?? 0) : 1;
    for (const [number, container] of predecessorsOf(state, former, count)) {
      const target = volumeNameOf(
        { service: spec.name, spec: { name: derivedName(spec.name, number) } },
        mount,
      );
      const earlier = earlierFiles(state, container, mount, target);
      if (earlier === undefined) continue;
      const data = [...(spec.likeCompose ? ofImage : []), ...ownDataOf({ state }, container.spec)];
      const holdsData = data.some((one) => isWithin(one, path));
      // In Godwit's own files, another name means another volume. A volume at "/" has the layout of a layer.
      if (earlier.volume === "" ? !holdsData || path === "/" : !spec.likeCompose) continue;
      const [given, old] = [declared?.spec ?? mount, state.volumes[earlier.volume]];
      const settings = ApplicationVolume.create({
        ...{ name: target, filled: true, fileSystem: given.fileSystem ?? old?.fileSystem },
        ...{
          sizeBytes: Math.max(given.sizeBytes, old?.sizeBytes ?? 0),
          copies: given.copies || (old?.copies ?? 0),
        },
      });
      yield {
        kind: "volume",
        name: target,
        given: shortName(target),
        external: false,
        spec: settings,
        earlier,
      };
    }
  }
}

/** The application owns the volumes of its jobs' images, so that `down --volumes` finds them. They are mounted by `applyJobs`. */
function volumesOfJobs(state: DeepReadonlyState, { jobs }: Wanted, copiesOf: CopiesOf): WantedVolume[] {
  return jobs.flatMap(({ spec }) =>
    (jobWithImageVolumes(state, spec, copiesOf).template?.volumes ?? [])
      .slice(spec.template?.volumes.length)
      .map(({ copies, name, sizeBytes }) => ({
        ...{ kind: "volume", name, given: shortName(name), external: false },
        spec: ApplicationVolume.create({ name, sizeBytes, copies }),
      })),
  );
}

/** @param filled The client has just filled these volumes. */
export function withAnonymousVolumes(names: Names, given: Wanted, filled: readonly string[]): Wanted {
  const copiesOf: CopiesOf = (name) => given.volumes.find((one) => one.name === name)?.spec.copies;
  const services = given.services.map((component): Component<ServiceSpec> => ({
    ...component,
    spec: serviceWithImageVolumes(names.state(), component.spec, copiesOf),
  }));
  const wanted = { ...given, services };
  const former = formerNames(names.state(), wanted);
  const found = services
    .flatMap(({ name, spec }) => [...carriedOver(names, wanted, spec, former.get(name) ?? name)])
    .filter(({ name }) => !filled.includes(name));
  const carried = [...Map.groupBy(found, ({ name }) => name).values()].flatMap(([first, ...rest]) =>
    first ? { ...first, otherConfigs: rest.flatMap(({ earlier }) => (earlier?.config ? earlier : [])) } : [],
  );
  const others = given.volumes.filter(({ name }) => !carried.some((one) => one.name === name));
  return { ...wanted, volumes: [...carried, ...others, ...volumesOfJobs(names.state(), given, copiesOf)] };
}
