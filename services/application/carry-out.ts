/** Brings a cluster to a plan. Only the steps that need this machine's files or network run here. */

import { partKey } from "../../proto/contract/applications.ts";
import type { ApplicationPart } from "../../proto/gen/godwit/v1/application.ts";
import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import { prune } from "./down.ts";
import { fillVolumes, Stops } from "./fill.ts";
import { type Plan, planApplication, type Progress, refusalText, requestOf } from "./plan.ts";
import { pullMissingImages } from "./pull.ts";
import { recordSource, sendEdits } from "./source/send.ts";

/** The plan has refusals. Nothing but images was added to the cluster. */
export class PlanRefused extends GodwitError {
  readonly plan: Plan;

  constructor(plan: Plan) {
    super("refused", plan.refusals.map(refusalText).join("\n"));
    this.plan = plan;
  }
}

/** Some checks need the image, so the plan is made again afterwards. */
async function withImages(api: ApiClient, plan: Plan, { onStep, signal }: Progress): Promise<Plan> {
  const { application, changes, options } = plan;
  if (!changes.some(({ kind }) => kind === "image")) return plan;
  const templates = [...application.jobs, ...application.services].flatMap(({ spec }) => spec.template ?? []);
  for (const [project, list] of Map.groupBy(templates, (one) => plan.project || one.project || undefined))
    await pullMissingImages(
      api,
      list.map(({ image }) => image),
      { project, signal, onPull: (name) => onStep?.(`pulling ${name}`) },
    );
  const again = await planApplication(api, application, { ...options, pull: false });
  if (again.refusals.length > 0) throw new PlanRefused(again);
  if (again.basis === plan.basis) return again;
  throw new GodwitError(
    "refused",
    `${plan.name || "a service"} was changed by somebody else while the images were pulled: check "godwit diff" and apply again`,
  );
}

/**
 * Makes the plan's changes, and returns when the cluster has recorded them. Roll-outs and jobs continue there. The
 * removals are left to `prune`, because the old containers may need those parts until they are replaced.
 * @returns The plan as it was carried out, with the application's new version.
 * @throws PlanRefused, or an error that says that somebody has changed the application since the plan was made.
 */
export async function carryOut(api: ApiClient, shown: Plan, progress: Progress): Promise<Plan> {
  if (shown.refusals.length > 0) throw new PlanRefused(shown);
  const plan = await withImages(api, shown, progress);
  progress.signal.throwIfAborted();
  if (plan.application.name === undefined) {
    const services = plan.application.services.map(({ spec }, at) => ({
      spec,
      expectedVersion: plan.changes[at]?.service?.version ?? 0,
    }));
    await api.call("applyServices", { services, dryRun: false });
    return plan;
  }
  const application = requestOf(plan.application, plan.options, plan.sources);
  const filled = plan.changes.flatMap(({ fill }) => fill?.name ?? []);
  const edited = plan.sources.filter(({ edits }) => edits.length > 0);
  const { basis, version } =
    filled.length + edited.length + plan.firstRemovals.length === 0
      ? plan
      : await api.call("applyApplication", { application, basis: plan.basis, claimOnly: true });
  for (const source of edited) await sendEdits(api, source, progress.signal);
  const done = await Stops.undoneOnFailure(api, progress, async (stops) => {
    await fillVolumes(api, plan, stops, progress);
    const onRemoved = (part: ApplicationPart): void => progress.onStep?.(`${partKey(part)} removed`);
    await prune(api, { ...plan, version, removals: plan.firstRemovals }, { ...progress, onRemoved });
    return await api.call("applyApplication", {
      application: { ...application, filled },
      basis,
      claimOnly: false,
    });
  });
  for (const { name, next } of plan.sources)
    if (next !== undefined) await recordSource(api, name, next, progress.onStep);
  return { ...plan, basis: done.basis, version: done.version };
}
