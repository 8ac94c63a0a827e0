/** Decides whether an application may have a component. Pure. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { secretKey } from "../../../proto/contract/secrets.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { type DeepReadonlyState, isReplicaVolume, ownerOf } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Wanted } from "./wanted.ts";

type Application = Pick<Wanted, "adopt" | "name" | "project">;

/** Returns undefined if the project has no such component. The version is 0 for kinds that have none. */
export function versionOf(
  state: DeepReadonlyState,
  project: string,
  { kind, name }: ApplicationPart,
): number | undefined {
  if (kind === "config" || kind === "secret")
    return state.secrets[secretKey({ project, name, config: kind === "config" })]?.version;
  if (kind === "network" || kind === "volume")
    return state[`${kind}s`][name]?.project === project ? 0 : undefined;
  const workload = kind === "service" || kind === "job" ? state[`${kind}s`][name] : undefined;
  return projectOfSpec(workload?.spec?.template) === project ? workload?.version : undefined;
}

/** Returns true if the application adopts an existing component that has no owner. Throws if it may not own the component. */
export function isAdopted(
  state: DeepReadonlyState,
  wanted: Application,
  component: ApplicationPart,
): boolean {
  const { adopt, name, project } = wanted;
  const owner = ownerOf(state, project, component)?.name;
  if (owner === name) return false;
  if (owner !== undefined)
    throw new GodwitError(
      "refused",
      `the ${component.kind} ${component.name} belongs to the application ${owner}: give this one another name or project`,
    );
  if (versionOf(state, project, component) === undefined) return false;
  if (adopt) return true;
  throw new GodwitError(
    "refused",
    `the ${component.kind} ${component.name} exists and is not part of ${name}: give this one another name, or take it over with --adopt`,
  );
}

/** Throws if a replica would get the files that somebody else's service of this name has left behind. */
export function checkReplicaVolumes(
  state: DeepReadonlyState,
  wanted: Application,
  service: string,
  template: ContainerSpec | undefined,
): void {
  const mounts = template?.volumes.filter((mount) => isVolume(mount) && mount.shared !== true) ?? [];
  if (mounts.length === 0) return;
  const isOwn = ownerOf(state, wanted.project, { kind: "service", name: service })?.name === wanted.name;
  for (const name of Object.keys(state.volumes)) {
    if (!mounts.some((mount) => isReplicaVolume(name, service, mount.name))) continue;
    const volume = { kind: "volume", name };
    // The volumes of a service's replicas are not listed while the service is.
    if (isOwn && ownerOf(state, wanted.project, volume) === undefined) continue;
    try {
      isAdopted(state, wanted, volume);
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      throw new GodwitError(code, `${shortName(service)} would mount other data: ${message}`);
    }
  }
}

/** Throws if a service or job that is applied by itself would replace an application's, or get its replicas' files. */
export function checkUnowned(
  state: DeepReadonlyState,
  kind: "service" | "job",
  { name, template }: { readonly name: string; readonly template: ContainerSpec | undefined },
): void {
  const mounts = kind === "service" ? (template?.volumes ?? []) : [];
  const isTaken = (component: ApplicationPart): boolean =>
    component.kind === "volume"
      ? mounts.some((mount) => mount.shared !== true && isReplicaVolume(component.name, name, mount.name))
      : component.kind === kind && component.name === name;
  for (const application of Object.values(state.applications)) {
    const component =
      application.project === projectOfSpec(template) ? application.parts.find(isTaken) : undefined;
    if (component !== undefined)
      throw new GodwitError(
        "refused",
        `the ${component.kind} ${component.name} belongs to the application ${application.name}: apply that, or choose another name`,
      );
  }
}
