/** Commands of secrets and configuration files. Their values are sealed, and mean nothing to the scheduler. */

import { isName } from "../../../proto/contract/ids.ts";
import { checkSecretName, kindOf, secretKey } from "../../../proto/contract/secrets.ts";
import type { Secret, SecretRef, SecretRemoved, SecretSet } from "../../../proto/gen/godwit/v1/secret.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, someOf } from "../../model/quantity.ts";
import { type Cluster, nameOf } from "../cluster.ts";
import { disown } from "../ownership.ts";
import { type ApplyContext, type Outcome, outcomeOf, reject } from "../rejection.ts";
import {
  certificatesOf,
  dropUnneededVersions,
  neededVersions,
  refsOf,
  secretOf,
  versionKey,
} from "../secret-versions.ts";

/** Secrets are limited, because every scheduler keeps all of them in memory. */
const PROJECT_BYTES = 8 * 2 ** 20;
const MAX_OF_PROJECT = 1_000;

const missing = (ref: SecretRef): Outcome =>
  reject(
    "not-found",
    `the project ${ref.project} has no ${kindOf(ref)} ${ref.name}: "godwit ${kindOf(ref)} ls" lists them`,
  );

/** Returns why a container cannot have the files that it names; undefined means that it can. */
export const secretsCheck = ({ state }: Cluster, spec: ContainerSpec | undefined): Outcome => {
  const unknown = refsOf(spec).find((ref) => secretOf(state, ref) === undefined);
  if (unknown?.version === undefined) return unknown && missing(unknown);
  return reject(
    "not-found",
    `version ${unknown.version} of the ${kindOf(unknown)} ${unknown.name} is no longer kept: apply the service with the value that it needs`,
  );
};

/** Returns the number that the next value gets. A number that a revision names is never given out again. */
export const nextVersion = (cluster: Cluster, ref: SecretRef): number => {
  const { earlierSecrets, secrets } = cluster.state;
  const named = Array.from(neededVersions(cluster, ref.project).values(), (need) => need.ref);
  const all = [...named, ...Object.values(earlierSecrets)].filter((one) => secretKey(one) === secretKey(ref));
  return (
    all.reduce((most, { version = 0 }) => Math.max(most, version), secrets[secretKey(ref)]?.version ?? 0) + 1
  );
};

const fits = (all: readonly Secret[]): boolean =>
  all.length <= MAX_OF_PROJECT && all.reduce((sum, one) => sum + one.sealed.length, 0) <= PROJECT_BYTES;

export const secretSet = (
  cluster: Cluster,
  { earlier, secret }: SecretSet,
  { atMs }: ApplyContext,
): Outcome => {
  if (secret === undefined || !isName(secret.project)) return reject("invalid", "invalid project name");
  const invalid = outcomeOf(() => checkSecretName(secret));
  if (invalid !== undefined) return invalid;
  const { earlierSecrets, secrets } = cluster.state;
  const isOwn = ({ project }: Secret): boolean => project === secret.project;
  const replaced = earlier === true ? undefined : secrets[secretKey(secret)];
  const needs = neededVersions(cluster, secret.project);
  const former = [...Object.values(earlierSecrets).filter(isOwn), ...(replaced ? [replaced] : [])];
  const inUse = former.filter((one) => needs.get(versionKey(one))?.isInUse === true);
  const firm = [secret, ...Object.values(secrets).filter((one) => isOwn(one) && one !== replaced), ...inUse];
  if (!fits(firm))
    return reject(
      "exhausted",
      `a project can have ${MAX_OF_PROJECT} secrets and configs with ${formatBytes(PROJECT_BYTES)} in all${inUse.length === 0 ? "" : ", and earlier versions that its services use count too"}: remove some`,
    );
  // Decoded bytes are a view of the whole log entry, which must not stay in memory.
  const sealed = Buffer.from(secret.sealed);
  const added = { ...secret, sealed, version: nextVersion(cluster, secret), setAtMs: atMs };
  if (replaced !== undefined) earlierSecrets[versionKey(replaced)] = replaced;
  // To make room, evict the values that only old revisions need, the oldest first.
  const spare = former
    .filter((one) => needs.get(versionKey(one))?.isInUse === false)
    .sort((a, b) => b.setAtMs - a.setAtMs || (versionKey(a) < versionKey(b) ? 1 : -1));
  while (!fits([...firm, ...spare])) delete earlierSecrets[versionKey(spare.pop() ?? secret)];
  if (earlier === true) earlierSecrets[versionKey(added)] = added;
  else {
    secrets[secretKey(secret)] = added;
    dropUnneededVersions(cluster, secret.project);
  }
  return undefined;
};

export const secretRemoved = (cluster: Cluster, { secret }: SecretRemoved): Outcome => {
  const { index, state } = cluster;
  if (secret === undefined) return reject("invalid", "no secret given");
  const key = secretKey(secret);
  const known = state.secrets[key];
  if (known === undefined) return missing(secret);
  const uses = (spec: ContainerSpec | undefined): boolean =>
    [...refsOf(spec), ...certificatesOf(spec)].some((ref) => secretKey(ref) === key);
  const containers = [...index.templates.specs()].some(uses) ? Object.values(state.containers) : [];
  const users = [
    ...Object.values(state.services).flatMap(({ spec }) =>
      uses(spec?.template) ? `the service ${spec?.name}` : [],
    ),
    ...Object.values(state.jobs).flatMap(({ spec }) => (uses(spec?.template) ? `the job ${spec?.name}` : [])),
    ...containers.filter(({ spec }) => uses(spec)).map(nameOf),
  ];
  if (users.length > 0)
    return reject("refused", `the ${kindOf(secret)} ${secret.name} is used by ${someOf(users.toSorted())}`);
  delete state.secrets[key];
  disown({ state }, secret.project, { kind: kindOf(secret), name: secret.name });
  state.earlierSecrets[versionKey(known)] = known;
  dropUnneededVersions(cluster, secret.project);
  return undefined;
};
