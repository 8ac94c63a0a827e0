/**
 * An anonymous volume belongs to one path of one replica, and is named after both. This gives each VOLUME of an image
 * one, and finds the files that it must begin with when a service is renamed or scaled, or had no volume there. Pure.
 */

import { APPLICATION_VOLUME_BYTES } from "../../../proto/contract/applications.ts";
import { derivedName, isFullName, shortName } from "../../../proto/contract/full-names.ts";
import { secretFolders, targetOf } from "../../../proto/contract/secrets.ts";
import { isOwnVolume, volumeNameOf } from "../../../proto/contract/volumes.ts";
import { ApplicationVolume, EarlierFiles } from "../../../proto/gen/godwit/v1/api.ts";
import { type ServiceSpec, UpdateOrder } from "../../../proto/gen/godwit/v1/service.ts";
import { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type DeepReadonlyState, hasRun, isPlainPath, isWithin, runsInit } from "../../../scheduler/mod.ts";
import { digestOf, nameOfPath } from "../../../shared/text/path-name.ts";
import { storedImageName } from "../access/images.ts";
import type { Names } from "../access/own-names.ts";
import type { StateContainer } from "../view/container.ts";
import { formerNames, isAnonymous } from "./leftovers.ts";
import type { Wanted, Component, WantedVolume } from "./wanted.ts";

/** These paths get no volume: their files are temporary, and most images have symbolic links among them. */
const TRANSIENT = /^(\/var)?\/(run|lock)(\/|$)|^\/(dev|proc|sys)(\/|$)/;

function imagePaths(state: DeepReadonlyState, { global, likeCompose, template }: ServiceSpec): string[] {
  if (!likeCompose || global || template === undefined || template.sandbox?.system === true) return [];
  const config = state.images[storedImageName(state, template.image, [template.project])]?.config;
  if (config === undefined || runsInit(template.command, config)) return [];
  const paths = [...new Set(config.volumes.map((path) => path.replace(/\/+$/, "")))];
  const mounts = [...template.volumes, ...(template.sandbox?.tmpfs ?? [])].map(({ path }) => path);
  const taken = [...mounts, ...secretFolders(template.secrets), ...template.secrets.map(targetOf)];
  return paths
    .filter((path) => isPlainPath(path) && !TRANSIENT.test(path))
    .filter(
      (path) => ![...taken, ...paths.filter((one) => one !== path)].some((outer) => isWithin(path, outer)),
    )
    .sort();
}

function withImageVolumes(state: DeepReadonlyState, spec: ServiceSpec): ServiceSpec {
  const { template, update } = spec;
  const mounts = imagePaths(state, spec).map((path) => {
    const fits = isFullName(derivedName(spec.name, `999-${nameOfPath(path)}`));
    const name = fits ? nameOfPath(path) : digestOf(path).slice(0, 4);
    return VolumeMount.create({ name, path, sizeBytes: APPLICATION_VOLUME_BYTES });
  });
  if (template === undefined || mounts.length === 0) return spec;
  return {
    ...spec,
    template: { ...template, volumes: [...template.volumes, ...mounts] },
    // The new container cannot start first, because it needs the volume of the old one.
    update:
      update?.order === UpdateOrder.START_FIRST ? { ...update, order: UpdateOrder.UNSPECIFIED } : update,
  };
}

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
  if (spec.likeCompose !== true || before === undefined || before.removing) return;
  const replica = (number: number) => {
    const container = state.containers[names.idOf(derivedName(former, number)) ?? ""];
    return container?.service === former && !container.removing ? container : undefined;
  };
  const { image = "", project = "", volumes = [] } = spec.template ?? {};
  const ofImage = state.images[storedImageName(state, image, [project])]?.config?.volumes ?? [];
  for (const mount of volumes) {
    const { name, path } = mount;
    const isAsBefore = before.spec?.template?.volumes.some((one) => one.name === name && one.path === path);
    if (isAsBefore && former === spec.name) continue;
    const declared = wanted.volumes.find((one) => mount.shared && one.name === name);
    if (declared?.spec.filled && mount.subpath)
      for (const earlier of earlierConfigs(state, former, mount)) yield { ...declared, earlier };
    if (!isAnonymous(spec.name, mount) || declared?.spec.filled) continue;
    const count = isOwnVolume(mount) ? Math.min(spec.replicas, before.spec?.replicas ?? 0) : 1;
    for (let number = 1; number <= count; number += 1) {
      const target = volumeNameOf(
        { service: spec.name, spec: { name: derivedName(spec.name, number) } },
        mount,
      );
      const container = replica(number);
      const earlier = container && earlierFiles(state, container, mount, target);
      if (earlier === undefined || (earlier.volume === "" && !ofImage.some((one) => isWithin(one, path))))
        continue;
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

/** @param filled The client has just filled these volumes. */
export function withAnonymousVolumes(names: Names, given: Wanted, filled: readonly string[]): Wanted {
  const services = given.services.map((component): Component<ServiceSpec> => ({
    ...component,
    spec: withImageVolumes(names.state(), component.spec),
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
  return { ...wanted, volumes: [...carried, ...others] };
}
