/** Checks and applies services, for the call ApplyServices and for applications. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { ApplyServicesRequest, ApplyServicesResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { type Operable, ownDataOf } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { charge } from "../access/call-meter.ts";
import { fullName } from "../access/own-names.ts";
import { demand, projectFor } from "../access/scope.ts";
import { authorizeSpec } from "../access/specs.ts";
import { checkUnowned } from "../components/ownership.ts";
import { checkDataCopied, checkDataMounted, serviceWithImageVolumes } from "../image-volumes.ts";
import { serviceChange } from "../view/service.ts";
import type { VolumeService } from "./volumes.ts";

/** The scheduler makes and removes replicas after the call. This many of them count as one call against the project's rate. */
export const REPLICAS_A_CALL = 50;

/** @param owner An application gives this, and has then checked that the services are its own. */
export async function applyServices(
  scheduler: Operable,
  volumes: Pick<VolumeService, "checkSize">,
  { dryRun, services }: ApplyServicesRequest,
  owner?: { readonly restarts: readonly string[]; readonly siblings: readonly string[] },
): Promise<ApplyServicesResponse> {
  if (services.length === 0) throw new GodwitError("invalid", "the request contains no service");
  if (services.length > MAX_SERVICES_APPLIED)
    throw new GodwitError(
      "invalid",
      `${services.length} services are too many for one request; send at most ${MAX_SERVICES_APPLIED}`,
    );
  const given = services.map(({ expectedVersion, spec }) => {
    if (spec === undefined) throw new GodwitError("invalid", "the request has a service without a spec");
    return {
      spec: authorize(scheduler, spec),
      restarts: owner?.restarts.includes(spec.name) ?? false,
      siblings: owner?.siblings ?? [],
      ...(expectedVersion === undefined ? {} : { expectedVersion }),
    };
  });
  const state = scheduler.state();
  // An application has added the volumes of its images, and copied the data into them.
  const applications =
    owner === undefined
      ? given.map((one) => ({ ...one, spec: withImageVolumes(scheduler, one.spec) }))
      : given;
  const planned = scheduler.services.plan(applications);
  if (owner === undefined) for (const { spec } of applications) checkUnowned(state, "service", spec);
  for (const { action, after, how } of planned) {
    if (action !== "create" && !how.includes("rolling")) continue;
    checkDataMounted(state, after);
    if (owner === undefined) checkDataCopied(state, after);
  }
  for (const { name, sizeBytes } of planned.flatMap(({ volumes }) => volumes))
    await volumes.checkSize(name, sizeBytes);
  if (dryRun) return { services: planned.map(serviceChange) };
  const specs = applications.map(({ spec }) => spec);
  const plans = await charged(scheduler, specs, () => scheduler.services.apply(applications));
  return { services: plans.map(serviceChange) };
}

/** A service from before version 0.5 gets the volumes of its image only when its containers are replaced anyway. */
function withImageVolumes(scheduler: Operable, spec: ServiceSpec): ServiceSpec {
  const state = scheduler.state();
  const before = state.services[spec.name]?.spec?.template;
  const isKept = ownDataOf({ state }, before).length > 0 && !scheduler.services.replaces(spec);
  return isKept ? spec : serviceWithImageVolumes(state, spec);
}

/** Charges the caller's project for the replicas that a successful change adds or removes. */
export async function charged<T>(
  scheduler: Operable,
  wanted: readonly Pick<ServiceSpec, "name" | "replicas">[],
  change: () => Promise<T>,
): Promise<T> {
  const { services } = scheduler.state();
  const changed = wanted.map(({ name, replicas }) =>
    Math.abs(replicas - (services[name]?.spec?.replicas ?? 0)),
  );
  const result = await change();
  for (const replicas of changed) charge(replicas / REPLICAS_A_CALL);
  return result;
}

/** Returns the specification with full names, if the caller may apply it. */
function authorize(scheduler: Operable, { template, ...spec }: ServiceSpec): ServiceSpec {
  const name = fullName(
    scheduler,
    "service",
    spec.name,
    projectFor(template?.project ?? "", "run", spec.name),
  );
  const before = scheduler.state().services[name]?.spec?.template;
  const was = projectOfSpec(before);
  if (was !== undefined) demand(was);
  const after = template && authorizeSpec(scheduler, template, { name, before });
  const project = projectOfSpec(after) ?? was;
  if (was !== undefined && project !== was)
    throw new GodwitError(
      "refused",
      `the service ${name} belongs to the project ${was}: call this one ${shortName(name)}.${project}, or remove the other first`,
    );
  return { ...spec, name, template: after };
}
