/**
 * A host name belongs to one project, for as long as one of its containers or services names it. Within the project,
 * each path leads to one of them. Pure.
 */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { routeKey } from "../../proto/contract/routes.ts";
import { type Cluster, templatesOf } from "./cluster.ts";
import type { Publisher } from "./port-claims.ts";
import { type Outcome, reject } from "./rejection.ts";
import { declaredRoutesOf, domainFault, holderText } from "./routes.ts";
import { certificatesOf, secretOf } from "./secret-versions.ts";

/** All projects share the proxy's configuration and its account at the certificate authority. */
const MAX_HOSTS_OF_PROJECT = 1_000;

/** The spec that a container or service is about to get. */
export interface Claimant extends Publisher {
  readonly spec: ContainerSpec | undefined;
}

const routesIn = (spec: ContainerSpec | undefined) => spec?.routing?.routes ?? [];
const projectIn = (spec: ContainerSpec | undefined): string => spec?.project || DEFAULT_PROJECT;
const presentSpec = ({ state }: Cluster, { id, kind }: Publisher): ContainerSpec | undefined =>
  kind === "service" ? state.services[id]?.spec?.template : state.containers[id]?.spec;

/** Returns the project of each host name. A service also keeps the names to which a failed roll-out would return. */
function ownersOf({ index, state }: Cluster): Map<string, string> {
  const specs = [
    ...Object.values(state.services).flatMap(templatesOf),
    ...Array.from(index.routed, (id) => state.containers[id]?.spec),
  ];
  return new Map(specs.flatMap((spec) => routesIn(spec).map(({ host }) => [host, projectIn(spec)])));
}

/** Returns why the claimants cannot have their host names and certificates; undefined means that they can. */
export function hostsCheck(cluster: Cluster, claimants: readonly Claimant[]): Outcome {
  const routed = claimants.filter(({ spec }) => spec?.routing !== undefined);
  if (routed.length === 0) return undefined;
  const { state } = cluster;
  const owners = ownersOf(cluster);
  for (const claimant of routed) {
    const { id, kind, spec } = claimant;
    const project = projectIn(spec);
    if (kind === "container" && id === state.ingress?.containerId)
      return reject("refused", "the proxy itself cannot have routes");
    for (const { host } of routesIn(spec)) {
      // An existing route whose host name an admin has since forbidden does not block other changes.
      const isKept = routesIn(presentSpec(cluster, claimant)).some((one) => one.host === host);
      const fault = isKept ? undefined : domainFault(state, project, host);
      if (fault !== undefined)
        return reject("refused", `${fault}: an admin sets them with "godwit project set"`);
      const owner = owners.get(host) ?? project;
      if (owner !== project)
        return reject("refused", `${host} belongs to the project ${owner}: use another host name`);
      owners.set(host, project);
    }
    if ([...owners.values()].filter((one) => one === project).length > MAX_HOSTS_OF_PROJECT)
      return reject("exhausted", `a project can have routes for at most ${MAX_HOSTS_OF_PROJECT} host names`);
    const missing = certificatesOf(spec).find((ref) => secretOf(state, ref) === undefined);
    if (missing !== undefined)
      return reject(
        "not-found",
        `the project ${project} has no secret ${missing.name} for a route's certificate: "godwit secret ls" lists them`,
      );
  }
  return undefined;
}

/**
 * Refuses a host and path that another container or service has. The claimants may exchange routes among themselves.
 * @param yielding further services whose present routes do not count
 */
export function pathsCheck(
  cluster: Cluster,
  claimants: readonly Claimant[],
  yielding: readonly string[] = [],
): Outcome {
  if (claimants.every(({ spec }) => spec?.routing === undefined)) return undefined;
  const textOf = (one: Claimant): string =>
    one.kind === "service"
      ? holderText({ isService: true, name: one.id })
      : (presentSpec(cluster, one)?.name ?? "");
  const own = new Set(claimants.map(textOf));
  const holders = new Map(
    declaredRoutesOf(cluster.state, cluster.index.routed)
      .filter((one) => !own.has(holderText(one)) && !(one.isService && yielding.includes(one.name)))
      .map((one) => [routeKey(one), holderText(one)]),
  );
  for (const claimant of claimants)
    for (const route of routesIn(claimant.spec)) {
      const holder = holders.get(routeKey(route));
      if (holder !== undefined)
        return reject(
          "refused",
          `${holder} has the route ${route.host}${route.path} already: remove it there, or add a path`,
        );
      holders.set(routeKey(route), textOf(claimant));
    }
  return undefined;
}

export const routesCheck = (cluster: Cluster, claimant: Claimant): Outcome =>
  hostsCheck(cluster, [claimant]) ?? pathsCheck(cluster, [claimant]);

/** Says why routes of this spec will not be served. */
export function routeNotices({ state }: Cluster, spec: ContainerSpec | undefined): string[] {
  if (routesIn(spec).length === 0) return [];
  if (!state.ingress?.containerId)
    return spec?.routing?.fromLabels
      ? [`its Traefik labels become routes if it is applied after "godwit ingress on"`]
      : [`its routes are not served while the ingress is off: "godwit ingress on" starts it`];
  const faults = routesIn(spec).flatMap(({ host }) => domainFault(state, projectIn(spec), host) ?? []);
  return Array.from(new Set(faults), (fault) => `${fault}, so it is not served`);
}
