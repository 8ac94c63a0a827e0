/** Checks the specification of a service. */

import { MAX_SERVICE_NAME } from "../../proto/contract/limits.ts";
import { isOwnVolume, isVolume } from "../../proto/contract/volumes.ts";
import { OnFailure, ServiceSpec, UpdateOrder, type UpdatePolicy } from "../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { budgetOf } from "./service-policy.ts";
import { invalid, quoted } from "../../proto/settings/invalid.ts";
import { checkDependencies } from "./job-check.ts";
import { checkSpec } from "./spec-check.ts";
import { checkLabelKey } from "../../proto/settings/declared/names.ts";

const MAX_REPLICAS = 10_000;
const MAX_SPREAD_RULES = 8;
const DAY_MS = 86_400_000;

const checkUpdate = (update: UpdatePolicy): void => {
  for (const [what, ms] of [
    ["pause", update.pauseMs],
    ["monitor", update.monitorMs],
    ["timeout", update.timeoutMs],
  ] as const)
    if (!Number.isSafeInteger(ms) || ms < 0 || ms > DAY_MS)
      throw invalid(`the update's ${what} of ${ms} ms is not between 0 and a day`);
  if (!Number.isSafeInteger(update.batch) || update.batch < 0 || update.batch > MAX_REPLICAS)
    throw invalid(`the update's batch of ${update.batch} is not between 1 and ${MAX_REPLICAS}`);
};

const checkVolumes = (name: string, { volumes }: ContainerSpec, update: UpdatePolicy | undefined): void => {
  for (const mount of volumes.filter(({ shared }) => !shared)) {
    if (isOwnVolume(mount) && mount.sizeBytes === 0)
      throw invalid(
        `each replica of ${name} gets a volume of its own, so ${mount.name} needs a size: add ":size=10g"`,
      );
    if (mount.name.includes("."))
      throw invalid(
        `each replica of ${name} gets a volume of its own, so ${mount.name} cannot name a project`,
      );
    if (isOwnVolume(mount) && update?.order === UpdateOrder.START_FIRST)
      throw invalid(`a new replica of ${name} takes over the volume of an old one, so it cannot start first`);
  }
};

/**
 * Checks everything that can be checked without the cluster's state.
 * @throws GodwitError `invalid` with what is wrong
 */
export const checkServiceSpec = (spec: ServiceSpec): void => {
  const { disruption, name, replicas, spread, template, update } = spec;
  if (template === undefined) throw invalid(`the service ${quoted(name)} has no container template`);
  if (template.name !== "")
    throw invalid(`the template of ${name} must not have a name: Godwit names the containers`);
  if (template.node !== "")
    throw invalid(`the template of ${name} is pinned to a node: use a constraint instead`);
  if (template.autoRemove === true || template.sandbox?.attached === true)
    throw invalid(`the template of ${name} has --rm or --attach, which are only for single containers`);
  if (name.length > MAX_SERVICE_NAME)
    throw invalid(`the service name ${quoted(name)} is longer than ${MAX_SERVICE_NAME} characters`);
  checkSpec(ContainerSpec.fromPartial({ ...template, name }));
  if (!Number.isSafeInteger(replicas) || replicas < 0 || replicas > MAX_REPLICAS)
    throw invalid(`${name} cannot have ${replicas} replicas: use 0 to ${MAX_REPLICAS}`);
  if (spread.length > MAX_SPREAD_RULES)
    throw invalid(`${name} has more than ${MAX_SPREAD_RULES} spread rules`);
  for (const { label } of spread) if (label !== "") checkLabelKey(label);
  if (update !== undefined) checkUpdate(update);
  checkVolumes(name, template, update);
  if (spec.global && (template.volumes.some(isVolume) || update?.order === UpdateOrder.START_FIRST))
    throw invalid(`${name} has one container on each node, so it can neither have volumes nor start first`);
  checkDependencies(name, spec.after);
  const { limit } = disruption ?? {};
  if (limit?.$case === "maxUnavailablePercent" && limit.value > 100)
    throw invalid(`maxUnavailable of ${name} is ${limit.value} %: use at most 100 %`);
  if (limit?.$case === "maxUnavailable" && limit.value > MAX_REPLICAS)
    throw invalid(`maxUnavailable of ${name} is ${limit.value}: use at most ${MAX_REPLICAS}`);
  if (budgetOf(spec) === 0 && replicas > 0 && update?.order !== UpdateOrder.START_FIRST)
    throw invalid(
      `${name} allows no replica to be unavailable, so it could never be updated: start the new replicas first ("order: start-first"), or allow one to be unavailable ("maxUnavailable: 1")`,
    );
  if (update?.onFailure !== undefined && !Object.values(OnFailure).includes(update.onFailure))
    throw invalid(`${name} has an unknown policy for failed updates`);
};
