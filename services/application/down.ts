/** Removes components of an application: those that have left its files, or all. */

import { setTimeout as delay } from "node:timers/promises";
import { componentKey, componentsWithout, isBind } from "../../proto/contract/applications.ts";
import { projectsWith } from "../../proto/contract/rights.ts";
import type {
  ApplicationInfo,
  ApplicationPart,
  ApplicationPartInfo,
} from "../../proto/gen/godwit/v1/application.ts";
import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import type { Application } from "./model.ts";
import type { Plan, Progress } from "./plan.ts";

const LOOK_EVERY_MS = 500;

export interface RemovalOptions extends Progress {
  /** Returns after the first call. Components that stopping containers still use then stay until the next removal. */
  readonly detach?: boolean;
  /** Called for each component that has been removed. */
  readonly onRemoved?: (component: ApplicationPart) => void;
}

export interface Removal {
  /** The components that remain, each with the reason. */
  readonly left: readonly ApplicationPartInfo[];
  readonly notices: readonly string[];
}

async function remove(
  api: ApiClient,
  { name, project, version }: Pick<ApplicationInfo, "name" | "project" | "version">,
  all: readonly ApplicationPart[],
  { detach = false, down, onRemoved, onStep, signal }: RemovalOptions & { readonly down: boolean },
): Promise<Removal> {
  const notices: string[] = [];
  const said = new Set<string>();
  let [parts, expectedVersion] = [all.map(({ kind, name }) => ({ kind, name })), version];
  for (;;) {
    const answer = await api.call("pruneApplication", { name, project, expectedVersion, parts, down });
    const { left } = answer;
    notices.push(...answer.notices);
    for (const component of componentsWithout(parts, left)) onRemoved?.(component);
    const going = left.filter(({ state }) => state !== "in-use");
    if (detach || going.length === 0) return { left, notices };
    for (const component of going) {
      const line = `removing the ${componentKey(component)}${component.message && `: ${component.message}`}`;
      if (!said.has(line)) onStep?.(line);
      said.add(line);
    }
    [parts, expectedVersion] = [left, answer.version];
    await delay(LOOK_EVERY_MS, undefined, { signal });
  }
}

/** @param plan The result of `carryOut`. */
export async function prune(
  api: ApiClient,
  plan: Pick<Plan, "name" | "project" | "removals" | "version">,
  options: RemovalOptions,
): Promise<Removal> {
  if (plan.removals.length === 0) return { left: [], notices: [] };
  return await remove(api, plan, plan.removals, { ...options, down: false });
}

/** Finds the application that these files were applied as. */
export async function findApplication(
  api: ApiClient,
  { name, project }: Application,
): Promise<ApplicationInfo> {
  if (name === undefined)
    throw new GodwitError("invalid", `service files belong to no application: use "godwit service rm"`);
  const own = project === undefined ? projectsWith((await api.call("whoAmI", {})).grants, "run") : [project];
  return await api.call("inspectApplication", { name, project: (own.length === 1 && own[0]) || name });
}

/**
 * Lists what `takeDown` removes, apart from the volumes of replicas. Mounted files and folders always stay.
 * @throws If volumes are to go, and the cluster does not know which of them those are.
 */
export function doomedOf(application: ApplicationInfo, volumes: boolean): ApplicationPartInfo[] {
  const { binds, name, parts } = application;
  if (volumes && binds === undefined && parts.some(({ kind }) => kind === "volume"))
    throw new GodwitError(
      "refused",
      `${name} was applied by an earlier version, so it is not known which volumes hold mounted folders: apply it again first, or leave out --volumes and use "godwit volume rm"`,
    );
  return parts.filter((one) => one.kind !== "volume" || (volumes && !isBind(application, one)));
}

/** Removes all that the application owns, whatever its files say now. The volumes stay unless `volumes` is set. */
export async function takeDown(
  api: ApiClient,
  application: ApplicationInfo,
  options: RemovalOptions & { readonly volumes?: boolean },
): Promise<Removal> {
  const others = doomedOf(application, options.volumes === true).filter(({ kind }) => kind !== "volume");
  const first = await remove(api, application, others, { ...options, down: true });
  if (options.volumes !== true || first.left.length > 0) return first;
  // The volumes of replicas are listed only now that their services are gone.
  const { applications } = await api.call("listApplications", {});
  const rest = applications.find(
    (one) => one.name === application.name && one.project === application.project,
  );
  if (rest === undefined) return first;
  if (rest.state !== "down")
    throw new GodwitError("refused", `somebody has just applied ${rest.name} again, so its volumes stay`);
  return await remove(api, rest, componentsWithout(rest.parts, rest.binds?.parts ?? []), {
    ...options,
    down: true,
  });
}
