/** Applies a plan to the cluster. Only the steps that need this machine's files or network run here. */

import { componentKey } from "../../proto/contract/applications.ts";
import { isSameImage } from "../../proto/contract/image-name.ts";
import type { ApplicationPart } from "../../proto/gen/godwit/v1/application.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import type { PlannedBuild } from "./build/plan-builds.ts";
import { applyRequest } from "./calls.ts";
import { prune } from "./down.ts";
import { configInRegistry } from "./fetch-image.ts";
import { fillVolumes, Stops } from "./fill.ts";
import { type Plan, planApplication, type Progress, refusalText, requestOf } from "./plan.ts";
import { isOnLoopback, pullMissingImages } from "./pull.ts";
import { recordSource, sendEdits } from "./source/send.ts";

/** The plan has refusals. Nothing but images was added to the cluster. */
export class PlanRefused extends GodwitError {
  readonly plan: Plan;

  constructor(plan: Plan) {
    super("refused", plan.refusals.map(refusalText).join("\n"));
    this.plan = plan;
  }
}

/** As in Compose, the image is built if its registry does not supply it, whatever the reason. */
async function mustBuild({ name, pullsFirst }: PlannedBuild, { onStep, signal }: Progress): Promise<boolean> {
  if (!pullsFirst) return true;
  try {
    await configInRegistry(name, { insecure: isOnLoopback(name), signal });
    return false;
  } catch (error) {
    signal.throwIfAborted();
    onStep?.(`${name} has to be built: ${messageOf(error)}`);
    return true;
  }
}

/** Builds run first, so that a failed build leaves the cluster unchanged. */
async function addImages(api: ApiClient, plan: Plan, progress: Progress): Promise<void> {
  const [{ application, options }, { onStep, signal }] = [plan, progress];
  const builds: PlannedBuild[] = [];
  for (const one of plan.builds) if (await mustBuild(one, progress)) builds.push(one);
  const templates = [...application.jobs, ...application.services]
    .flatMap(({ spec }) => spec.template ?? [])
    .filter(({ image }) => !builds.some(({ name }) => isSameImage(name, image)));
  async function pull(): Promise<void> {
    for (const [project, list] of Map.groupBy(templates, (one) => plan.project || one.project || undefined))
      await pullMissingImages(
        api,
        list.map(({ image }) => image),
        { project, signal, onPull: (name) => onStep?.(`pulling ${name}`) },
      );
  }
  if (builds.length === 0) return await pull();
  const { buildImages } = await import("./build/build-images.ts");
  const images = await buildImages(api, builds, {
    ...progress,
    noCache: options.noCache,
    beforeImport: pull,
  });
  for (const { name, notices } of images)
    for (const notice of notices) onStep?.(`notice: ${name}: ${notice}`);
}

/** Some checks need the image, so the plan is made again afterwards. */
async function withImages(api: ApiClient, plan: Plan, progress: Progress): Promise<Plan> {
  const { application, changes, options } = plan;
  if (!changes.some(({ kind }) => kind === "image")) return plan;
  await addImages(api, plan, progress);
  const again = await planApplication(api, application, { ...options, pull: false, builds: "none" });
  if (again.refusals.length > 0) throw new PlanRefused(again);
  if (again.basis === plan.basis) return again;
  throw new GodwitError(
    "refused",
    `${plan.name || "a service"} was changed by somebody else while the images were ${plan.builds.length > 0 ? "built" : "pulled"}: check "godwit diff" and apply again`,
  );
}

/**
 * Makes the plan's changes, and returns when the cluster has recorded them. Roll-outs and jobs continue there. The
 * removals are left to `prune`, because the old containers may need those components until they are replaced.
 * @returns The plan as it was carried out, with the application's new version.
 * @throws PlanRefused, or an error that says that somebody has changed the application since the plan was made.
 */
export async function carryOut(api: ApiClient, shown: Plan, progress: Progress): Promise<Plan> {
  if (shown.refusals.length > 0) throw new PlanRefused(shown);
  const plan = await withImages(api, shown, progress);
  progress.signal.throwIfAborted();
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
    const onRemoved = (component: ApplicationPart): void =>
      progress.onStep?.(`${componentKey(component)} removed`);
    await prune(api, { ...plan, version, removals: plan.firstRemovals }, { ...progress, onRemoved });
    return await applyRequest(api, { ...application, filled }, { ...plan, basis });
  });
  for (const { name, next } of plan.sources)
    if (next !== undefined) await recordSource(api, name, next, progress.onStep);
  return { ...plan, basis: done.basis, version: done.version };
}
