/**
 * Asks the API to plan and to apply a request. One without a name comes from service files, and is translated to
 * ApplyServices, which every released API has. Planning and carrying out are otherwise the same for all files.
 */

import { MAX_REQUEST_BYTES } from "../../proto/contract/request-size.ts";
import {
  ApplicationPlan,
  ApplicationRequest,
  PartChange,
  type ServiceChange,
} from "../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import { GRPC, isCallFailure, isUnreachable } from "../client/call-failure.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import { mayPull, missingImages } from "./pull.ts";

export async function askForPlan(
  api: ApiClient,
  request: ApplicationRequest,
  pull = false,
): Promise<ApplicationPlan> {
  if (request.name === "") return await planServices(api, request, pull);
  const { length } = ApplicationRequest.encode(request).finish();
  // Leave room for the additional fields of the ApplyApplication request.
  const most = MAX_REQUEST_BYTES - 1_024;
  if (length <= most) return await api.call("planApplication", request);
  throw new GodwitError(
    "invalid",
    `the application takes ${formatBytes(length)} of at most ${formatBytes(most)}: put large configs into a volume, or make them external`,
  );
}

/** The API refuses the request if anything that it would overwrite has changed since the plan was made. */
export async function applyRequest(
  api: ApiClient,
  application: ApplicationRequest,
  { basis, changes }: { readonly basis: string; readonly changes: readonly PartChange[] },
): Promise<Pick<ApplicationPlan, "basis" | "version">> {
  if (application.name !== "")
    return await api.call("applyApplication", { application, basis, claimOnly: false });
  const services = application.services.map((spec, at) => ({
    spec,
    expectedVersion: changes[at]?.service?.version ?? 0,
  }));
  await api.call("applyServices", { services, dryRun: false });
  return { basis, version: 0 };
}

async function planServices(api: ApiClient, { services }: ApplicationRequest, pull: boolean) {
  const assumedImages = new Set<string>();
  const dryRun = async (some: typeof services): Promise<ServiceChange[]> => {
    const list = some.map((spec) => ({ spec, expectedVersion: undefined }));
    const request = { services: list, dryRun: true, assumed: { images: [...assumedImages] } };
    return (await api.call("applyServices", request)).services;
  };
  // Images are listed only after a refusal, which saves those calls when all images are present.
  const assumeMissingImages = async (error: unknown): Promise<ServiceChange[]> => {
    if (!pull || !isCallFailure(error) || isUnreachable(error)) throw error;
    for (const [project, list] of Map.groupBy(services, (spec) => spec.template?.project)) {
      const names = list.map((spec) => spec.template?.image ?? "").filter(mayPull);
      for (const name of await missingImages(api, names, project)) assumedImages.add(name);
    }
    if (assumedImages.size === 0) throw error;
    return await dryRun(services);
  };
  const plan = ApplicationPlan.create();
  const refuse = (name: string, error: unknown): void => {
    if (!isCallFailure(error) || isUnreachable(error) || error.code === GRPC.unauthenticated) throw error;
    const isRule = error.code === GRPC.failedPrecondition || error.code === GRPC.resourceExhausted;
    plan.refusals.push({
      kind: "service",
      name,
      message: error.details,
      code: isRule ? "refused" : "invalid",
    });
  };
  try {
    const changes = await dryRun(services).catch(assumeMissingImages);
    plan.changes = [
      ...[...assumedImages].map((name) => PartChange.create({ kind: "image", name, action: "create" })),
      ...changes.map((service) => ({ ...PartChange.create({ ...service, kind: "service" }), service })),
    ];
    plan.notices = changes.flatMap(({ name, notices }) =>
      notices.map((message) => ({ kind: "service", name, message, code: "" })),
    );
    plan.basis = changes.map(({ name, version }) => `${name}@${version}`).join();
  } catch (error) {
    if (!isCallFailure(error) || isUnreachable(error)) throw error;
    for (const one of services) await dryRun([one]).catch((own: unknown) => refuse(one.name, own));
    if (plan.refusals.length === 0) refuse("", error);
  }
  return plan;
}
