/** Commands of secrets and configuration files. Their values are sealed, and mean nothing to the scheduler. */

import { isName } from "../../../proto/contract/ids.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { checkSecretName, kindOf, secretKey } from "../../../proto/contract/secrets.ts";
import type { SecretRef, SecretRemoved, SecretSet } from "../../../proto/gen/godwit/v1/secret.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, someOf } from "../../model/quantity.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { disown } from "../../state/ownership.ts";
import { type ApplyContext, type Outcome, outcomeOf, reject } from "../../state/rejection.ts";

/** Secrets are limited, because every scheduler keeps all of them in memory. */
const PROJECT_BYTES = 8 * 2 ** 20;
const MAX_OF_PROJECT = 1_000;

const refsOf = (spec: ContainerSpec | undefined): SecretRef[] =>
  (spec?.secrets ?? []).map(({ config, name }) => ({
    config,
    name,
    project: spec?.project || DEFAULT_PROJECT,
  }));

const missing = (ref: SecretRef): Outcome =>
  reject(
    "not-found",
    `the project ${ref.project} has no ${kindOf(ref)} ${ref.name}: "godwit ${kindOf(ref)} ls" lists them`,
  );

/** Returns why a container cannot have the files that it names; undefined means that it can. */
export const secretsCheck = ({ state }: Cluster, spec: ContainerSpec | undefined): Outcome => {
  const unknown = refsOf(spec).find((ref) => state.secrets[secretKey(ref)] === undefined);
  return unknown && missing(unknown);
};

export const secretSet = ({ state }: Cluster, { secret }: SecretSet, { atMs }: ApplyContext): Outcome => {
  if (secret === undefined || !isName(secret.project)) return reject("invalid", "invalid project name");
  const invalid = outcomeOf(() => checkSecretName(secret));
  if (invalid !== undefined) return invalid;
  const known = state.secrets[secretKey(secret)];
  const others = Object.values(state.secrets).filter(
    (one) => one.project === secret.project && one !== known,
  );
  const bytes = others.reduce((sum, one) => sum + one.sealed.length, secret.sealed.length);
  if (others.length >= MAX_OF_PROJECT || bytes > PROJECT_BYTES)
    return reject(
      "exhausted",
      `a project can have ${MAX_OF_PROJECT} secrets and configs with ${formatBytes(PROJECT_BYTES)} in all: remove some`,
    );
  // Decoded bytes are a view of the whole log entry, which must not stay in memory.
  const sealed = Buffer.from(secret.sealed);
  state.secrets[secretKey(secret)] = { ...secret, sealed, version: (known?.version ?? 0) + 1, setAtMs: atMs };
  return undefined;
};

export const secretRemoved = ({ index, state }: Cluster, { secret }: SecretRemoved): Outcome => {
  if (secret === undefined) return reject("invalid", "no secret given");
  const key = secretKey(secret);
  if (state.secrets[key] === undefined) return missing(secret);
  const uses = (spec: ContainerSpec | undefined): boolean =>
    refsOf(spec).some((ref) => secretKey(ref) === key);
  const containers = [...index.templates.specs()].some(uses) ? Object.values(state.containers) : [];
  const users = [
    ...Object.values(state.services).flatMap(({ spec }) =>
      uses(spec?.template) ? `the service ${spec?.name}` : [],
    ),
    ...containers.filter(({ spec }) => uses(spec)).map(nameOf),
  ];
  if (users.length > 0)
    return reject("refused", `the ${kindOf(secret)} ${secret.name} is used by ${someOf(users.toSorted())}`);
  delete state.secrets[key];
  disown({ state }, secret.project, { kind: kindOf(secret), name: secret.name });
  return undefined;
};
