/** Says which application owns what. Records are replaced and never changed, so that a dry run can share them. */

import { applicationKey, componentKey, componentsWithout } from "../../proto/contract/applications.ts";
import { projectInName, shortName } from "../../proto/contract/full-names.ts";
import type { ApplicationPart, ApplicationRecord } from "../../proto/gen/godwit/v1/application.ts";
import type { Cluster } from "./cluster.ts";

interface Owner {
  readonly project: string;
  readonly parts: readonly Readonly<ApplicationPart>[];
}

export const ownerOf = <T extends Owner>(
  { applications }: { readonly applications: Readonly<Record<string, T>> },
  project: string | undefined,
  { kind, name }: ApplicationPart,
): T | undefined =>
  Object.values(applications).find(
    (one) => one.project === project && one.parts.some((one) => one.kind === kind && one.name === name),
  );

/** For example, "db-1-data.shop" is a volume of a replica of "db.shop", for the mount "data". */
export function isReplicaVolume(volume: string, service: string, mount: string): boolean {
  const prefix = `${shortName(service)}-`;
  if (!volume.startsWith(prefix) || projectInName(volume) !== projectInName(service)) return false;
  return /^[1-9][0-9]*-(.+)$/.exec(shortName(volume).slice(prefix.length))?.[1] === mount;
}

/** Stores the record without the binds that it no longer owns, or deletes it if it has no components. */
export function storeApplication({ state }: Pick<Cluster, "state">, record: ApplicationRecord): void {
  const bound = new Set(record.binds?.parts.map(componentKey));
  const binds = record.binds && { parts: record.parts.filter((one) => bound.has(componentKey(one))) };
  if (record.parts.length === 0) delete state.applications[applicationKey(record)];
  else state.applications[applicationKey(record)] = { ...record, ...(binds && { binds }) };
}

/**
 * Call this when something is removed that an application may own. The volumes of a service's replicas outlive the
 * service, so they become components of their own: no other application's service of that name may get them.
 * @param mounts the mounts that a removed service has had
 */
export function disown(
  { state }: Pick<Cluster, "state">,
  project: string | undefined,
  component: ApplicationPart,
  mounts: readonly { readonly name: string }[] = [],
): void {
  const owner = ownerOf(state, project, component);
  if (owner === undefined) return;
  const heirs = (mounts.length > 0 ? Object.keys(state.volumes) : [])
    .filter((name) => state.volumes[name]?.project === project)
    .filter((name) => mounts.some((mount) => isReplicaVolume(name, component.name, mount.name)))
    .sort()
    .map((name) => ({ kind: "volume", name }))
    .filter((volume) => ownerOf(state, project, volume) === undefined);
  storeApplication(
    { state },
    { ...owner, parts: [...componentsWithout(owner.parts, [component]), ...heirs] },
  );
}
