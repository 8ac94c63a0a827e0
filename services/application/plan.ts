/** Compares an application with a cluster. The API decides what would change; this adds the places in the files. */

import { isChange, componentsWithout } from "../../proto/contract/applications.ts";
import { shortName } from "../../proto/contract/full-names.ts";
import { isSameImage } from "../../proto/contract/image-name.ts";
import {
  ApplicationRequest,
  PartChange,
  type PartRemark,
  type RenamedService,
} from "../../proto/gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../../proto/gen/godwit/v1/application.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import { planBuilds, type PlannedBuild } from "./build/plan-builds.ts";
import { askForPlan } from "./calls.ts";
import { CONSENT } from "./compose/options.ts";
import { placeText } from "./findings.ts";
import type { Application, DeclaredValue, Place } from "./model.ts";
import { mayPull } from "./pull.ts";
import { compareSource, type SourcePlan } from "./source/compare.ts";

export interface PlanOptions {
  /** Removes the components that the files no longer define, except volumes. */
  readonly prune?: boolean;
  /** Takes over what exists in the project and belongs to no application. */
  readonly adopt?: boolean;
  /** A local file replaces its copy in a volume even if a container has changed that copy. */
  readonly overwrite?: boolean;
  /** Missing images are pulled on this machine. Without this option they are refused. */
  readonly pull?: boolean;
  /** Which images are built on this machine. Without this option none is, and no file of a build is read. */
  readonly builds?: "all" | "changed" | "none";
  readonly noCache?: boolean;
}

export interface Refusal {
  /** A refusal of the whole application has no place. */
  readonly place: Place | undefined;
  readonly message: string;
  /** True if a safety rule or a budget forbids it, and false if something is wrong or missing. */
  readonly byRule: boolean;
}

export interface Plan {
  readonly application: Application;
  readonly options: PlanOptions;
  /** The name and the project are empty for service files. */
  readonly name: string;
  readonly project: string;
  /** The changes in the order in which they are applied. Unchanged components are listed too. */
  readonly changes: readonly PartChange[];
  /** These components conflict with a new service, so `carryOut` removes them before it makes the changes. */
  readonly firstRemovals: readonly ApplicationPart[];
  readonly renamed: readonly RenamedService[];
  /** The volumes that exist and follow a folder or a file of this machine. */
  readonly sources: readonly SourcePlan[];
  readonly builds: readonly PlannedBuild[];
  /** `prune` in down.ts removes these afterwards. */
  readonly removals: readonly ApplicationPart[];
  /** The plan cannot be carried out while there are any. */
  readonly refusals: readonly Refusal[];
  readonly notices: readonly string[];
  /** Two plans with the same basis were made of the same versions of everything that they would overwrite. */
  readonly basis: string;
  readonly version: number;
}

export interface Progress {
  readonly signal: AbortSignal;
  /** Called with a line for the user about each step that may take long, and about anything that is left undone. */
  readonly onStep?: (line: string) => void;
}

export const changesAnything = ({ changes, firstRemovals, removals }: Plan): boolean =>
  changes.some(isChange) || firstRemovals.length + removals.length > 0;

export const refusalText = ({ message, place }: Refusal): string =>
  place === undefined ? message : `${placeText(place)}: ${message}`;

const workloadsOf = ({ jobs, services }: Application) => [...jobs, ...services];

const mountsOf = ({ template }: { readonly template: ContainerSpec | undefined }, volume: string) =>
  template?.volumes.filter(({ name }) => shortName(name) === shortName(volume)) ?? [];

export function requestOf(
  application: Application,
  { adopt = false, prune = false }: PlanOptions,
  sources: readonly SourcePlan[] = [],
): ApplicationRequest {
  const { configs, jobs, name, networks, project, quota, secrets, services, volumes } = application;
  const valueOf = (config: boolean) => (one: DeclaredValue) => ({
    ...{ name: one.name, config },
    ...(one.value === "external" ? { external: true } : { value: one.value }),
  });
  return ApplicationRequest.fromPartial({
    ...{ name: name ?? "", project: project ?? "", adopt, networks: [...networks], quota: quota?.limits },
    services: services.map(({ spec }) => spec),
    jobs: jobs.map(({ spec }) => spec),
    keepsLeftovers: !prune,
    restarts: services.flatMap(({ spec }) =>
      sources.some((one) => one.restarts && mountsOf(spec, one.name).length > 0) ? spec.name : [],
    ),
    volumes: volumes.map((one) => ({ ...one, filled: one.fillFrom !== undefined })),
    values: [...configs.map(valueOf(true)), ...secrets.map(valueOf(false))],
    binds: {
      parts: [
        ...volumes.flatMap((one) => (one.bind || one.follows ? { kind: "volume", name: one.name } : [])),
        ...configs.flatMap((one) => (one.bind ? { kind: "config", name: one.name } : [])),
      ],
    },
  });
}

function placeOf(application: Application, { kind, message, name }: PartRemark): Place | undefined {
  const { configs, jobs, networks, quota, secrets, services, volumes } = application;
  if (kind === "quota") return quota?.place;
  if (kind === "service" || kind === "job") {
    const found = [...(kind === "job" ? jobs : services)].find(({ spec }) => spec.name === name);
    return message.startsWith("there is no image") ? found?.imagePlace : found?.place;
  }
  const lists: Record<string, readonly { name: string; place: Place }[]> = {
    config: configs,
    secret: secrets,
    network: networks,
    volume: volumes,
  };
  const mounting = workloadsOf(application).find(({ spec }) =>
    spec.template?.volumes.some((mount) => kind === "volume" && mount.name === name),
  );
  return (lists[kind]?.find((one) => one.name === name) ?? mounting)?.place;
}

function missingImage(application: Application, name: string): Refusal {
  const users = workloadsOf(application).filter(({ spec }) => spec.template?.image === name);
  const remedy = users.some(({ build }) => build !== undefined)
    ? '"godwit apply" builds it, on a machine that has its files'
    : '"godwit image pull" or "godwit image import" adds it';
  return { place: users[0]?.imagePlace, message: `there is no image ${name}: ${remedy}`, byRule: false };
}

/** Refuses what the files leave open only if it would take effect: an empty volume for a folder, or the end of routes. */
function unconfirmed({ services, volumes }: Application, changes: readonly PartChange[]): Refusal[] {
  return changes.flatMap(({ action, kind, name, service }) => {
    const volume = volumes.find((one) => kind === "volume" && one.name === shortName(name));
    if (volume?.refusal !== undefined && action === "create")
      return { place: volume.place, message: volume.refusal, byRule: true };
    const declared = services.find(({ spec }) => spec.name === shortName(name));
    const [route] = service?.before?.template?.routing?.routes ?? [];
    if (declared?.withholdsRoutes !== true || route === undefined) return [];
    const message = `${name} serves ${route.host}, and Traefik's labels count only with consent: give it with ${CONSENT}, or end the routes with the service's x-godwit: {routes: []}`;
    return { place: declared.place, message, byRule: true };
  });
}

/** Asks the API for its plan, and adds the builds and the edits of volumes to that. */
async function planChanges(api: ApiClient, application: Application, options: PlanOptions) {
  const first = await askForPlan(api, requestOf(application, options), options.pull);
  const sources: SourcePlan[] = [];
  for (const { fill, kind, name } of first.changes) {
    const { fillFrom: source, follows } =
      application.volumes.find((one) => one.name === shortName(name)) ?? {};
    if (kind !== "volume" || fill !== undefined || source === undefined || follows !== true) continue;
    const isWritten = workloadsOf(application).some(({ spec }) =>
      mountsOf(spec, name).some((one) => !one.readOnly),
    );
    sources.push(await compareSource(api, { name, source, isWritten }, options.overwrite === true));
  }
  const built = await planBuilds(api, application, first.project, options);
  const rebuiltImages = built.builds.flatMap(({ name, reason }) => (reason === undefined ? [] : name));
  const answer =
    sources.some(({ restarts }) => restarts) || rebuiltImages.length > 0
      ? await askForPlan(api, { ...requestOf(application, options, sources), rebuiltImages })
      : first;
  answer.changes.unshift(
    ...rebuiltImages.map((name) => PartChange.create({ kind: "image", name, action: "update" })),
  );
  for (const { edits, name, notice, refusal } of sources) {
    const about = { kind: "volume", name: shortName(name) };
    if (refusal !== undefined) answer.refusals.push({ ...about, message: refusal, code: "refused" });
    if (notice !== undefined) answer.notices.push({ ...about, message: notice, code: "" });
    const change = answer.changes.find((one) => one.kind === "volume" && one.name === name);
    if (change !== undefined && edits.length > 0) change.action = "update";
  }
  return { answer, sources, built };
}

/**
 * Says what `carryOut` would do, and changes nothing.
 * @throws The API's error if it refuses the whole call. Refusals of components are returned.
 */
export async function planApplication(
  api: ApiClient,
  application: Application,
  options: PlanOptions = {},
): Promise<Plan> {
  const { prune = false, pull = false } = options;
  if (application.name === undefined && (prune || options.adopt === true))
    throw new GodwitError(
      "invalid",
      `--${prune ? "prune" : "adopt"} needs an application, and service files belong to none`,
    );
  const { answer, built, sources } = await planChanges(api, application, options);
  const { basis, changes, inTheWay, leftovers, name, project, renamed, version } = answer;
  const firstRemovals = inTheWay.filter((one) => prune || renamed.some(({ from }) => from === one.name));
  const { builds } = built;
  const unpullable = changes
    .filter((one) => one.kind === "image" && !(pull && mayPull(one.name)))
    .filter(
      (one) => built.refusals.length === 0 && !builds.some((build) => isSameImage(build.name, one.name)),
    );
  const refusals: Refusal[] = [
    ...answer.refusals.map((one) => ({
      place: placeOf(application, one),
      message: one.message,
      byRule: one.code === "refused" || one.code === "exhausted",
    })),
    ...unconfirmed(application, changes),
    ...built.refusals,
    ...unpullable.map((image) => missingImage(application, image.name)),
  ];
  const removals = componentsWithout(prune ? leftovers : [], inTheWay).filter(
    ({ kind }) => kind !== "volume",
  );
  const stays = (component: ApplicationPart): string => {
    const remedy = component.kind === "volume" ? `"godwit volume rm ${component.name}"` : "--prune";
    return `the ${component.kind} ${component.name} is no longer in the files, and stays: ${remedy} removes it`;
  };
  const notices = [
    ...built.notices,
    ...answer.notices.map(({ message }) => message),
    ...componentsWithout(leftovers, [...firstRemovals, ...removals]).map(stays),
  ];
  return {
    ...{ application, options, name, project, basis, version },
    ...{ changes, firstRemovals, removals, renamed, sources, builds, refusals, notices },
  };
}
