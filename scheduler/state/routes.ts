/** Lists the routes of all services and containers. Pure. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import type { Route } from "../../proto/gen/godwit/v1/spec.ts";
import { withoutPrefix } from "../../shared/net/ipv4.ts";
import { someOf } from "../model/quantity.ts";
import { routeKey } from "../../proto/contract/routes.ts";
import type { DeepReadonlyState } from "../public.ts";

export interface ServedRoute extends Route {
  readonly project: string;
  /** The service or container that has the route. */
  readonly name: string;
  readonly isService: boolean;
  /** The address of that service or container, without a prefix length. */
  readonly address: string;
}

export interface DeclaredRoute extends ServedRoute {
  /** Says why the proxy must not serve the route; empty if it may. */
  readonly problem: string;
}

export const holderText = ({ isService, name }: Pick<ServedRoute, "isService" | "name">): string =>
  isService ? `the service ${name}` : name;

/** Returns why the project may not use the host name; undefined means that it may. */
export function domainFault(state: DeepReadonlyState, project: string, host: string): string | undefined {
  const domains = state.projects[project]?.domains?.list;
  return domains === undefined || domains.some((domain) => `.${host}`.endsWith(`.${domain}`))
    ? undefined
    : `${host} is outside the domains of the project ${project} (${someOf(domains)})`;
}

const NO_ADDRESS = "its service has no address yet, and gets one when a change replaces its containers";

/**
 * Returns all routes, sorted by host and path. A route that goes from one service to another is held by both between
 * two steps of an apply, or after the first has rolled back by itself. The newer revision has it then.
 * @param ids includes all containers that have routes
 */
export function declaredRoutesOf(
  state: DeepReadonlyState,
  ids: Iterable<string> = Object.keys(state.containers),
): DeclaredRoute[] {
  const holders = [];
  for (const { address = "", history, removing, revision, spec } of Object.values(state.services)) {
    if (removing || spec?.template?.routing === undefined) continue;
    const sinceMs = history.find((one) => one.revision === revision)?.atMs ?? 0;
    holders.push({ name: spec.name, isService: true, address, spec: spec.template, sinceMs });
  }
  for (const id of ids) {
    const container = state.containers[id];
    if (container?.spec?.routing === undefined || container.removing || container.service !== "") continue;
    const { address, spec } = container;
    holders.push({ name: spec.name, isService: false, address: withoutPrefix(address), spec, sinceMs: 0 });
  }
  const taken = new Map<string, string>();
  return holders
    .sort((a, b) => b.sinceMs - a.sinceMs || (holderText(a) < holderText(b) ? -1 : 1))
    .flatMap(({ address, isService, name, spec }) =>
      (spec.routing?.routes ?? []).map((route) => {
        const [key, project] = [routeKey(route), spec.project || DEFAULT_PROJECT];
        const problem =
          domainFault(state, project, route.host) ?? taken.get(key) ?? (address ? "" : NO_ADDRESS);
        if (problem === "") taken.set(key, `${holderText({ isService, name })} has the same route`);
        return { ...route, address, isService, name, project, problem };
      }),
    )
    .sort((a, b) => Number(routeKey(a) > routeKey(b)) - Number(routeKey(a) < routeKey(b)));
}
