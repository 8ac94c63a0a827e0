/**
 * Compares a browser's files with the cluster, and applies them, with that browser's token. The readers get only the
 * texts and variables that it has sent, and no image is pulled, so a file reaches nothing but the API.
 */

import { hash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import { componentKey, componentsWithout } from "../../proto/contract/applications.ts";
import { projectsWith } from "../../proto/contract/rights.ts";
import { GodwitError } from "../../shared/error.ts";
import { carryOut } from "../application/carry-out.ts";
import { parseEnvFile } from "../application/compose/env-file.ts";
import { Report, TooLarge } from "../application/compose/report.ts";
import type { Variables } from "../yaml/source.ts";
import { planLines } from "../application/describe-plan.ts";
import { prune } from "../application/down.ts";
import { describeFindings } from "../application/findings.ts";
import { cleanText } from "../application/input.ts";
import { EMPTY_APPLICATION, type Reading } from "../application/model.ts";
import { changesAnything, type Plan, planApplication, refusalText } from "../application/plan.ts";
import { readApplicationTexts } from "../application/read.ts";
import type { ApiClient } from "../client/api-client.ts";
import type { FilesAnswer, FilesRequest } from "./protocol.ts";

const LOOK_EVERY_MS = 1_000;
/** The timeout for pruning, including the wait for the roll-out. */
const PRUNE_MS = 15 * 60_000;
const UNDER_WAY = new Set(["rolling-out", "rolling-back", "waiting", "starting"]);
const FAILED = new Set(["paused", "rolled-back", "failed"]);

function checked(request: unknown): FilesRequest {
  const {
    adopt,
    confirmed = "",
    files,
    name,
    profiles,
    project,
    prune,
    variables,
    waived,
  } = Object(request) as Record<string, unknown>;
  const areTexts = (list: unknown): boolean =>
    Array.isArray(list) && list.every((one) => typeof one === "string");
  const ofFiles =
    Array.isArray(files) &&
    files.flatMap((file?: Record<string, unknown>) => [file?.["name"], file?.["text"]]);
  if (
    ![ofFiles, profiles, waived, [confirmed, name, project, variables]].every(areTexts) ||
    [adopt, prune].some((flag) => typeof flag !== "boolean")
  )
    throw new GodwitError("invalid", "this is not a request with files");
  if ((request as FilesRequest).files.every(({ text }) => text.trim() === ""))
    throw new GodwitError("invalid", "paste or choose a file first");
  return request as FilesRequest;
}

async function read({ files, name, profiles, project, variables, waived }: FilesRequest): Promise<Reading> {
  const report = new Report([]);
  const environment: Variables = new Map();
  try {
    parseEnvFile({ name: "variables", text: cleanText(variables) }, () => undefined, environment, report);
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
  }
  if (report.mistakes.length > 0) return { application: EMPTY_APPLICATION, mistakes: report.mistakes };
  const { application, mistakes } = await readApplicationTexts(files, {
    name: name || undefined,
    project: project || undefined,
    environment: Object.fromEntries(environment),
    compose: { profiles: profiles.length > 0 ? profiles : undefined, waived },
  });
  return { application: { ...application, remarks: [...report.remarks, ...application.remarks] }, mistakes };
}

/** Prunes only after a successful roll-out, because the old containers may need the dropped components. Returns remarks. */
async function pruneAfterRollOut(api: ApiClient, plan: Plan, signal: AbortSignal): Promise<string[]> {
  for (;;) {
    const { parts } = await api.call("inspectApplication", { name: plan.name, project: plan.project });
    const staying = componentsWithout(parts, plan.removals);
    const failed = staying.find(({ state }) => FAILED.has(state));
    if (failed !== undefined)
      return [
        `nothing was removed, because the ${componentKey(failed)} is ${failed.state}: ${failed.message}`,
      ];
    if (!staying.some(({ state }) => UNDER_WAY.has(state))) break;
    await delay(LOOK_EVERY_MS, undefined, { signal });
  }
  const { left, notices } = await prune(api, plan, { signal });
  return [...notices, ...left.map((one) => `the ${componentKey(one)} stays: ${one.message}`)];
}

/** @param given what the browser has sent as a `FilesRequest` */
export async function* answersToFiles(
  api: ApiClient,
  given: unknown,
  signal: AbortSignal,
): AsyncGenerator<FilesAnswer> {
  const { confirmed, ...request } = checked(given);
  // The API checks each change. This check only keeps viewers from using the server's time for reading files.
  const { grants, name } = await api.call("whoAmI", {});
  if (projectsWith(grants, "run").length === 0)
    throw new GodwitError("denied", `${name} lacks the right "run"`);

  const { application, mistakes } = await read(request);
  const refused = {
    outcome: "refused",
    remarks: describeFindings(application.remarks),
    diff: [],
    digest: "",
  } as const;
  if (mistakes.length > 0) return yield { ...refused, mistakes: describeFindings(mistakes) };
  const plan = await planApplication(api, application, {
    adopt: request.adopt,
    prune: request.prune,
    pull: false,
  });
  if (plan.refusals.length > 0) return yield { ...refused, mistakes: plan.refusals.map(refusalText) };

  const diff = planLines(plan);
  const digest = hash("sha256", JSON.stringify([request, plan.basis, diff]));
  const shown = { mistakes: [], remarks: [...refused.remarks, ...plan.notices], diff, digest };
  if (!changesAnything(plan)) return yield { ...shown, outcome: "unchanged" };
  if (confirmed !== digest)
    return yield { ...shown, outcome: confirmed === undefined ? "planned" : "outdated" };
  const done = await carryOut(api, plan, { signal });
  if (plan.removals.length === 0) return yield { ...shown, outcome: "applied" };

  yield { ...shown, outcome: "pruning" };
  const patience = AbortSignal.timeout(PRUNE_MS);
  const remarks = await pruneAfterRollOut(api, done, AbortSignal.any([signal, patience])).catch(
    (error: unknown) => {
      if (!patience.aborted) throw error;
      return ["the removals were given up after 15 minutes: show the diff again to see what is left"];
    },
  );
  yield { ...shown, outcome: "applied", remarks: [...remarks, ...shown.remarks] };
}
