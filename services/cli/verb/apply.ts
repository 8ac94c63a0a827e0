/** `apply` and `diff`: bring the cluster to what files describe, or show the differences. */

import { carryOut, PlanRefused } from "../../application/carry-out.ts";
import { planDocument, planLines } from "../../application/describe-plan.ts";
import { prune } from "../../application/down.ts";
import { describeFindings } from "../../application/findings.ts";
import type { ReadOptions } from "../../application/input.ts";
import type { Application } from "../../application/model.ts";
import { changesAnything, type Plan, planApplication, refusalText } from "../../application/plan.ts";
import { readApplication } from "../../application/read.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { remarkOnLimits } from "../limit-notices.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { addressLines } from "../../../proto/settings/declared/routes.ts";
import { removeComponents } from "./remove-components.ts";
import { untilApplied } from "./until-applied.ts";
import { connectApi } from "../../local/connect.ts";

interface FileOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly reading: ReadOptions;
  readonly prune: boolean;
  readonly adopt: boolean;
  readonly overwrite: boolean;
  /** These stand for --build, --no-build and --no-cache. */
  readonly build?: boolean;
  readonly cache?: boolean;
}
export interface ApplyOptions extends FileOptions {
  readonly dryRun: boolean;
  readonly detach: boolean;
  readonly timeoutMs: number;
}

export async function diff(paths: readonly string[], options: FileOptions): Promise<void> {
  const application = await load(paths, options.reading);
  using api = await connectApi(options.api);
  const plan = await planned(api, application, options);
  show(plan, options.output);
  if (changesAnything(plan)) throw new ExitWith(EXIT.changes);
}

export async function apply(paths: readonly string[], options: ApplyOptions): Promise<void> {
  const application = await load(paths, options.reading);
  using api = await connectApi(options.api);
  const shown = await planned(api, application, options);
  const isJson = options.output === "json";
  if (!isJson || options.dryRun) show(shown, options.output);
  if (options.dryRun) return;
  const plan = await waitInterruptibly(
    () => "interrupted; apply again to finish",
    (signal) => carryOut(api, shown, { signal, onStep: remark }),
  ).catch((error: unknown) => {
    throw error instanceof PlanRefused ? refusal(error.plan) : error;
  });
  const changed = plan.changes.filter(({ action }) => action !== "none");
  await remarkOnLimits(api, ...changed.map(({ job, service }) => (service ?? job)?.after?.template?.limits));
  if (!options.detach) await untilApplied(api, plan, options);
  else if (isJson) printJson(planDocument(plan));
  await removeComponents(options, "apply --prune", (removal) => prune(api, plan, removal));
  if (!changesAnything(plan) && !isJson && !options.detach) say("nothing to change");
  for (const { name, service } of isJson ? [] : plan.changes)
    for (const line of addressLines(name, service?.after?.template?.routing)) say(line);
}

function show(plan: Plan, format: OutputFormat): void {
  if (format === "json") printJson(planDocument(plan));
  else for (const line of planLines(plan)) say(line);
}

/** Reads the files. If they have errors, prints them with their positions on standard error and throws. */
async function load(paths: readonly string[], options: ReadOptions): Promise<Application> {
  const { application, mistakes } = await readApplication(paths, options);
  for (const line of describeFindings(application.remarks)) remark(line);
  if (
    mistakes.length === 0 &&
    application.name === undefined &&
    (options.project ?? options.name) !== undefined
  )
    throw new ExitWith(
      EXIT.usage,
      "service files belong to no application, so they take no name or project from flags: set container.project",
    );
  if (mistakes.length === 0) return application;
  remark(describeFindings(mistakes).join("\n"));
  const [file, other] = new Set(mistakes.map(({ place }) => place.file));
  const count = mistakes.length === 1 ? "an error" : `${mistakes.length} errors`;
  throw new ExitWith(
    EXIT.usage,
    `${other === undefined ? `${file} has` : "the files have"} ${count}; nothing was changed`,
  );
}

/** A single refusal becomes the error's message; several are printed. The first decides the exit code. */
function refusal({ refusals }: Plan): ExitWith {
  const [first, second] = refusals;
  const exitCode = first?.byRule === true ? EXIT.refused : EXIT.failed;
  if (first !== undefined && second === undefined) return new ExitWith(exitCode, refusalText(first));
  for (const one of refusals) remark(refusalText(one));
  return new ExitWith(exitCode, `the cluster refuses ${refusals.length} things; nothing was changed`);
}

async function planned(api: ApiClient, application: Application, options: FileOptions): Promise<Plan> {
  const noCache = options.cache === false;
  const builds = options.build === false ? "none" : options.build === true || noCache ? "all" : "changed";
  const plan = await planApplication(api, application, { ...options, pull: true, builds, noCache });
  if (plan.refusals.length > 0) throw refusal(plan);
  for (const notice of plan.notices) remark(`notice: ${notice}`);
  return plan;
}
