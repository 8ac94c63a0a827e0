/** Says what a backup of a cluster's definitions contains, and which of several backups count. Pure. */

import { applicationKey, componentKey } from "../../../../proto/contract/applications.ts";
import { derivedName, shortName } from "../../../../proto/contract/full-names.ts";
import { secretKey } from "../../../../proto/contract/secrets.ts";
import { isVolume, volumeNameOf } from "../../../../proto/contract/volumes.ts";
import type { ApplicationPart } from "../../../../proto/gen/godwit/v1/application.ts";
import { Definitions, type DefinitionsInfo } from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { Job } from "../../../../proto/gen/godwit/v1/job.ts";
import type { Project, Service } from "../../../../proto/gen/godwit/v1/log.ts";
import { Network } from "../../../../proto/gen/godwit/v1/network.ts";
import { type DeepReadonlyState, imageOf, refsOf, versionKey } from "../../../../scheduler/mod.ts";

const byKey = (parts: readonly ApplicationPart[]): ApplicationPart[] =>
  parts.toSorted((a, b) => (componentKey(a) < componentKey(b) ? -1 : 1));

export const FORMAT_VERSION = 1;

/** Returns "web.shop" for "web-2.shop", and undefined for a name that no replica can have. */
export function serviceInName(container: string): string | undefined {
  const [, service, number = ""] = /^(.+)-([1-9][0-9]*)$/.exec(shortName(container)) ?? [];
  return service && container.replace(`${service}-${number}`, service);
}

/** Returns the names that a new service gives to its containers. */
export function replicaNames(service: string, count: number, isTaken: (name: string) => boolean): string[] {
  const names: string[] = [];
  for (let number = 1; names.length < count; number += 1)
    if (!isTaken(derivedName(service, number))) names.push(derivedName(service, number));
  return names;
}

/** Clears the fields that the cluster assigns itself, because `next` changes with every new member. */
export const definedNetwork = (network: DeepReadonlyState["networks"][string]): Network =>
  Network.fromPartial({ ...(network as Network), number: 0, next: 0, createdAtMs: 0 });

const inOrder = <T>(byName: Readonly<Record<string, T>>): T[] =>
  Object.entries(byName)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, value]) => value);

/** Equal definitions give an equal result. Its secrets are still sealed with the cluster's own key. */
export function definitionsOf(state: DeepReadonlyState): Definitions {
  const services = (inOrder(state.services) as Service[]).filter(({ removing }) => !removing);
  const members = Map.groupBy(Object.values(state.containers), ({ service }) => service);
  const singles = (members.get("") ?? []).map(({ spec }) => spec?.name ?? "");
  const namesakes = Map.groupBy(singles, serviceInName);
  const volumeIdsOf = (service: string): string[] =>
    (members.get(service) ?? []).flatMap((container) =>
      (container.spec?.volumes ?? [])
        .filter(isVolume)
        .flatMap((mount) => state.volumes[volumeNameOf(container, mount)]?.id ?? []),
    );
  const inUse = new Set(services.flatMap(({ spec }) => refsOf(spec?.template).map(versionKey)));
  return Definitions.fromPartial({
    formatVersion: FORMAT_VERSION,
    projects: inOrder(state.projects) as Project[],
    ingress: state.ingress?.settings,
    protections: [...(state.protections?.list ?? [])],
    applications: inOrder(state.applications).map(({ binds, down, name, parts, project }) => ({
      ...{ name, project, down },
      parts: byKey(parts),
      binds: binds && { parts: byKey(binds.parts) },
    })),
    networks: inOrder(state.networks).map(definedNetwork),
    secrets: inOrder(state.secrets).map((secret) => ({ ...secret, version: 0, setAtMs: 0 })),
    earlierSecrets: inOrder(state.earlierSecrets).filter((secret) => inUse.has(versionKey(secret))),
    jobs: (inOrder(state.jobs) as Job[])
      .filter(({ removing }) => !removing)
      .map(({ followsCron, revision, spec, succeededRevision, suspended }) => ({
        spec,
        followsCron,
        imageProject: spec?.template && imageOf({ state }, spec.template)?.project,
        standing: { succeeded: succeededRevision === revision, suspended },
      })),
    services: services.map(({ spec }) => ({
      spec,
      imageProject: spec?.template && imageOf({ state }, spec.template)?.project,
      namesakes: namesakes.get(spec?.name)?.sort() ?? [],
      volumeIds: volumeIdsOf(spec?.name ?? "").sort(),
    })),
  });
}

export type Counts = Pick<
  DefinitionsInfo,
  "projects" | "networks" | "configs" | "secrets" | "services" | "jobs"
>;

export const countsOf = ({ jobs, networks, projects, secrets, services }: Definitions): Counts => ({
  projects: projects.length,
  networks: networks.length,
  configs: secrets.filter(({ config }) => config).length,
  secrets: secrets.filter(({ config }) => !config).length,
  services: services.length,
  jobs: jobs.length,
});

/**
 * Groups the backups by cluster, each with the newest first. An earlier group wins where two have the same name.
 * Definitions made in a hurry after a disaster must not hide the lost cluster's. So clusters that this one has not taken over
 * come first, and its own backups from before a takeover come last. Otherwise the newer backup comes first.
 */
export function byPrecedence<T extends Pick<DefinitionsInfo, "series" | "own" | "takenAtMs">>(
  stored: readonly T[],
  { takenOver = [], takenOverAtMs = 0 }: { takenOver?: readonly string[]; takenOverAtMs?: number } = {},
): T[][] {
  const rankOf = ({ own, series, takenAtMs }: T): number =>
    own ? 1 + Number(takenAtMs < takenOverAtMs) : Number(takenOver.includes(series));
  const sorted = stored.toSorted((a, b) => rankOf(a) - rankOf(b) || b.takenAtMs - a.takenAtMs);
  return [...Map.groupBy(sorted, ({ series }) => series).values()];
}

type Kind = Exclude<keyof Definitions, "formatVersion" | "earlierSecrets" | "ingress">;
export type Merged<S> = {
  readonly [K in Kind]: {
    readonly name: string;
    readonly saved: Definitions[K][number];
    readonly source: S;
  }[];
};

/** Takes each definition from the first source that has one of its name. */
export function merged<S extends { readonly definitions: Definitions }>(sources: readonly S[]): Merged<S> {
  function firsts<T>(listOf: (all: Definitions) => T[], nameOf: (one: T) => string) {
    const all = sources.flatMap((source) =>
      listOf(source.definitions).map((saved) => ({ name: nameOf(saved), saved, source })),
    );
    return [...Map.groupBy(all, ({ name }) => name).values()].flatMap((same) => same.slice(0, 1));
  }
  const nameOf = ({ name }: { name: string }): string => name;
  return {
    projects: firsts((all) => all.projects, nameOf),
    protections: firsts(
      (all) => all.protections,
      ({ project }) => project || "(all)",
    ),
    applications: firsts((all) => all.applications, applicationKey),
    networks: firsts((all) => all.networks, nameOf),
    secrets: firsts((all) => all.secrets, secretKey),
    jobs: firsts(
      (all) => all.jobs,
      ({ spec }) => spec?.name ?? "",
    ),
    services: firsts(
      (all) => all.services,
      ({ spec }) => spec?.name ?? "",
    ),
  };
}
