/**
 * A revision names the versions of its secrets and configuration files. When such a value is replaced or removed, it
 * stays in `earlierSecrets`, still sealed, for as long as a revision or a container names it. Pure.
 */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { secretKey } from "../../proto/contract/secrets.ts";
import type { Secret, SecretRef } from "../../proto/gen/godwit/v1/secret.ts";
import type { ContainerSpec, SecretMount } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "./cluster.ts";

type Mounting = { readonly project: string; readonly secrets: readonly SecretMount[] };
type Secrets<S> = { readonly [field in "secrets" | "earlierSecrets"]: Readonly<Record<string, S>> };

export const refOf = (
  { project }: Pick<Mounting, "project">,
  { config, name, version }: SecretMount,
): SecretRef => ({
  project: project || DEFAULT_PROJECT,
  ...{ config, name, version },
});
export const refsOf = (spec: Mounting | undefined): SecretRef[] =>
  spec?.secrets.map((mount) => refOf(spec, mount)) ?? [];

/** Returns the secrets that hold the routes' certificates. The proxy gets their current values; the container does not. */
export const certificatesOf = (spec: ContainerSpec | undefined): SecretRef[] =>
  spec?.routing?.routes.flatMap(({ certificateSecret: name }) =>
    name === "" ? [] : { project: spec.project || DEFAULT_PROJECT, config: false, name },
  ) ?? [];

export const versionKey = (ref: SecretRef): string => `${secretKey(ref)}@${ref.version}`;

/** Returns the version that the reference names, or the present one if it names none. */
export function secretOf<S extends Pick<Secret, "version">>(
  state: Secrets<S>,
  ref: SecretRef,
): S | undefined {
  const present = state.secrets[secretKey(ref)];
  return ref.version === undefined || ref.version === present?.version
    ? present
    : state.earlierSecrets[versionKey(ref)];
}

/** Sets the version of each secret. Where `versionOf` returns undefined, each start gets the present value. */
export const withVersions = (
  spec: ContainerSpec,
  versionOf: (ref: SecretRef) => number | undefined,
): ContainerSpec =>
  spec.secrets.length === 0
    ? spec
    : {
        ...spec,
        secrets: spec.secrets.map((mount) => ({ ...mount, version: versionOf(refOf(spec, mount)) })),
      };

/** Returns the version that a new revision gets. */
export const presentVersion = ({ state }: Cluster, ref: SecretRef): number | undefined =>
  state.secrets[secretKey(ref)]?.version;

/** A standalone container has no revision, and so no pinned secret versions, even if it was restored from a replica. */
export const withoutVersions = (spec: ContainerSpec): ContainerSpec => withVersions(spec, () => undefined);

interface Need {
  readonly ref: SecretRef;
  /** False if only a rollback by hand would need the value. */
  readonly isInUse: boolean;
}

/** Returns the versions that a project's revisions and containers name, by `versionKey`. */
export function neededVersions({ index, state }: Cluster, project: string): Map<string, Need> {
  const needs = new Map<string, Need>();
  const add = (spec: Mounting | undefined, isInUse: boolean): void => {
    for (const ref of refsOf(spec))
      if (ref.project === project && ref.version !== undefined && (isInUse || !needs.has(versionKey(ref))))
        needs.set(versionKey(ref), { ref, isInUse });
  };
  for (const service of Object.values(state.services))
    for (const { revision, template } of service.history)
      add(template, revision === service.revision || revision === service.stableRevision);
  for (const { spec } of Object.values(state.jobs)) add(spec?.template, true);
  for (const spec of index.templates.usedSpecs()) add(spec, true);
  return needs;
}

/** Drops the project's earlier values that nothing names any more. */
export function dropUnneededVersions(cluster: Cluster, project: string): void {
  const { earlierSecrets } = cluster.state;
  const keys = Object.keys(earlierSecrets).filter((key) => earlierSecrets[key]?.project === project);
  if (keys.length === 0) return;
  const needs = neededVersions(cluster, project);
  for (const key of keys) if (!needs.has(key)) delete earlierSecrets[key];
}
